import { objectKey, splitObjectKey } from '@trireme/api-machinery';
import {
  fencingAnnotation,
  fencingMarkOf,
  fencingOf,
  fencingTimes,
  isNodeReady,
  nodeLeaseNamespace,
  withFencing,
} from '@trireme/rules/nodes';
import { isReplicated, isUsableOn } from '@trireme/rules/volumes';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import {
  deployments,
  leases,
  nodes,
  persistentvolumeclaims,
  persistentvolumes,
  pods,
  replicasets,
  statefulsets,
} from '@trireme/schema/resources';
import type { Lease } from '@trireme/schema/types/coordination/v1';
import type { Node, PersistentVolume, Pod } from '@trireme/schema/types/core/v1';
import { eventAction, inOrder, unchangedTargetOf, updateAction } from '../actions.ts';
import { volumesOf } from '../attach-detach/attachments.ts';
import { type Action, type Controller, nothing, type Plan, type View, watchOf } from '../controller.ts';
import { failoverAnnotation, ownerOf, wantsFailover } from './wants-failover.ts';

/** The delay until nodes and volumes are checked again for a pod of a silent node. On other nodes, each renewal causes a check. */
const recheckMs = 5000;

const workloadRefs: readonly ResourceRef<ApiObject>[] = [statefulsets, deployments];

/**
 * Deletes the pods of workloads with failover from nodes that have certainly killed them, so that their sets create them again.
 * It marks such pods for their kubelets, waits until a Lease has expired, revokes the pod in that Lease, and deletes the pod. Each
 * write is guarded by the version that was read, so a stale view causes only conflicts. Keys are pods.
 */
export function createFailoverController(): Controller {
  /** By pod: when its node's last renewal was first seen. A new leader starts without this, so it only waits longer. */
  const seen = new Map<string, { readonly renewal: string; readonly atMs: number }>();
  /** The node of each pod that has the mark or should have it. */
  const followed = new Map<string, string>();

  const silenceMs = (key: string, lease: Lease, monotonicMs: number): number => {
    const renewal = `${lease.metadata.uid} ${lease.spec.renewTime}`;
    const known = seen.get(key);
    if (known?.renewal === renewal) return monotonicMs - known.atMs;
    seen.set(key, { renewal, atMs: monotonicMs });
    return 0;
  };

  return {
    name: 'failover',
    reads: [...workloadRefs, replicasets, pods, nodes, leases, persistentvolumeclaims, persistentvolumes],
    watches: [
      watchOf(pods, (pod, view) => (fencingMarkOf(pod) || failoverWorkloadOf(pod, view) ? [objectKey(pod)] : [])),
      ...workloadRefs.map((ref) =>
        watchOf(ref, (workload, view, old) =>
          old && choiceOf(old) === choiceOf(workload) ? [] : podsOf(workload, view).map(objectKey),
        ),
      ),
      watchOf(leases, ({ metadata }) =>
        metadata.namespace === nodeLeaseNamespace
          ? [...followed].filter(([, node]) => node === metadata.name).map(([key]) => key)
          : [],
      ),
      // The view can show a pod on its node before it shows the pod's volume.
      watchOf(persistentvolumes, (volume, view) => {
        const namespace = isReplicated(volume) && volume.spec.claimRef?.namespace;
        const all = namespace ? view.list(pods, namespace) : [];
        return all.filter((pod) => volumesOf(pod, view).includes(volume.metadata.name)).map(objectKey);
      }),
    ],
    reconcile(key, view, nowMs, monotonicMs = nowMs) {
      const { name, namespace } = splitObjectKey(key);
      const pod = view.get(pods, name, namespace);
      if (!pod || !fencingMarkOf(pod)) seen.delete(key);
      followed.delete(key);
      if (!pod?.spec.nodeName) return nothing;
      if (fencingMarkOf(pod) || failoverWorkloadOf(pod, view)) followed.set(key, pod.spec.nodeName);
      const marking = markActions(pod, view);
      const lease = view.get(leases, pod.spec.nodeName, nodeLeaseNamespace);
      if (marking.length > 0 || !lease || !fencingMarkOf(pod)) return { actions: marking };
      return failOver(pod, lease, view, silenceMs(key, lease, monotonicMs));
    },
  };
}

function podsOf(workload: ApiObject, view: View): readonly Pod[] {
  const owners = [workload, ...view.controlledBy(replicasets, workload.metadata.uid ?? '')];
  return owners.flatMap(({ metadata }) => view.controlledBy(pods, metadata.uid ?? ''));
}

function failoverWorkloadOf(pod: Pod, view: View): ApiObject | undefined {
  // A ReplicaSet keeps its copy of an annotation that its Deployment has lost, so only the Deployment counts.
  const replicaSet = ownerOf(replicasets, pod, view);
  const workload = replicaSet ? ownerOf(deployments, replicaSet, view) : ownerOf(statefulsets, pod, view);
  if (!workload || wantsFailover(workload)) return workload;
  return choiceOf(workload) !== 'false' && persistentVolumesOf(pod, view).some(isReplicated) ? workload : undefined;
}

const choiceOf = ({ metadata }: ApiObject): string | undefined => metadata.annotations?.[failoverAnnotation];

function persistentVolumesOf(pod: Pod, view: View): readonly PersistentVolume[] {
  return volumesOf(pod, view).flatMap((name) => view.get(persistentvolumes, name) ?? []);
}

/** A pod that cannot move loses its mark, because stopping it would gain nothing. */
function markActions(pod: Pod, view: View): readonly Action[] {
  const workload = failoverWorkloadOf(pod, view);
  // A replicated volume can get its second good copy at any moment, and keeps its pod running without the Lease.
  const isWanted = workload !== undefined && otherNodesFor(pod, view, isReplicated).length > 0;
  if (pod.metadata.deletionTimestamp || isWanted === (fencingMarkOf(pod) !== undefined)) return [];
  const patch = { metadata: { annotations: { [fencingAnnotation]: isWanted ? 'added' : null } } };
  const message = `Pod ${pod.metadata.name} stays on node ${pod.spec.nodeName}: no other node can take over its volumes`;
  return inOrder([
    { type: 'patch', ref: pods, target: unchangedTargetOf(pod), patch },
    ...(workload && !isWanted ? [eventAction(workload, 'Warning', 'NoFailover', message)] : []),
  ]);
}

function failOver(pod: Pod, lease: Lease, view: View, silenceMs: number): Plan {
  const { uid = '', name, deletionGracePeriodSeconds } = pod.metadata;
  const fencing = fencingOf(lease);
  // The node kills a listed pod. It has not started an unlisted pod that always had the mark.
  const isFenced = fencing && (fencing.pods.includes(uid) || fencingMarkOf(pod) === 'always');
  if (!isFenced || deletionGracePeriodSeconds === 0) return nothing;
  const message = `Deleted pod ${name}: node ${lease.metadata.name} did not renew its lease for ${fencingTimes.revokeMs / 1000} s`;
  const deletion: readonly Action[] = [
    { type: 'delete', ref: pods, target: unchangedTargetOf(pod), gracePeriodSeconds: 0 },
    eventAction(failoverWorkloadOf(pod, view) ?? pod, 'Warning', 'Failover', message),
  ];
  if (fencing.revoked.some((each) => each.uid === uid)) return { actions: inOrder(deletion) };
  if (silenceMs < fencingTimes.revokeMs)
    return { actions: [], requeueAfterMs: Math.ceil(fencingTimes.revokeMs - silenceMs) };
  const node = view.get(nodes, lease.metadata.name);
  // The scheduler would choose a node again that still counts as ready.
  const canMove = !(node && isNodeReady(node)) && otherNodesFor(pod, view).some(isNodeReady);
  if (!canMove) return { actions: [], requeueAfterMs: recheckMs };
  const revoked = [...fencing.revoked, { uid, volumes: volumesOf(pod, view) }];
  return { actions: inOrder([updateAction(leases, withFencing(lease, { ...fencing, revoked })), ...deletion]) };
}

/**
 * The other nodes that can take over the volumes of a pod. Only volumes of CSI drivers and NFS move: directories are on one machine,
 * and nothing takes an iSCSI disk from a node that still has it mounted.
 */
function otherNodesFor(pod: Pod, view: View, isIgnored?: (volume: PersistentVolume) => boolean): readonly Node[] {
  const volumes = persistentVolumesOf(pod, view).filter((volume) => !isIgnored?.(volume));
  if (volumes.some(({ spec }) => !spec.csi && !spec.nfs) || pod.spec.volumes?.some(({ iscsi }) => iscsi)) return [];
  return view
    .list(nodes)
    .filter((node) => node.metadata.name !== pod.spec.nodeName && volumes.every((volume) => isUsableOn(volume, node)));
}
