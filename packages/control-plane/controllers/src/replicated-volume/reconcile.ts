import { controllerOf } from '@trireme/api-machinery';
import { isNodeReady } from '@trireme/rules/nodes';
import { isPodActive } from '@trireme/rules/pods';
import {
  isReplicated,
  nextSerial,
  nodesWithGoodCopy,
  type Replicas,
  replicasOf,
  replicatedDriver,
  withReplicas,
} from '@trireme/rules/volumes';
import {
  csidrivers,
  nodes,
  persistentvolumeclaims,
  persistentvolumes,
  pods,
  replicasets,
  statefulsets,
  storageclasses,
} from '@trireme/schema/resources';
import type { PersistentVolume, Pod } from '@trireme/schema/types/core/v1';
import { deleteAction, eventAction, inOrder, updateAction } from '../actions.ts';
import { volumesOf } from '../attach-detach/attachments.ts';
import { type Action, type Controller, nothing, type Plan, type View, watchFacts, watchOf } from '../controller.ts';
import { ownerOf } from '../failover/wants-failover.ts';
import { reclaim } from '../local-path/reclaim.ts';
import { awaitsVolume, provisionAll } from './provision.ts';

/** No volume can have this name. */
const claimsKey = '(claims)';

/**
 * Creates and deletes the volumes of the class `replicated`, and takes pods away from outdated copies. All else in a volume's record
 * is decided when a node reports: see `decideReplicas`. Keys are volumes.
 */
export function createReplicatedVolumeController(): Controller {
  const allVolumes = (view: View) =>
    view
      .list(persistentvolumes)
      .filter(isReplicated)
      .map(({ metadata }) => metadata.name);
  return {
    name: 'replicated-volume',
    reads: [
      persistentvolumeclaims,
      persistentvolumes,
      storageclasses,
      csidrivers,
      nodes,
      pods,
      replicasets,
      statefulsets,
    ],
    watches: [
      watchOf(persistentvolumeclaims, (claim) => (awaitsVolume(claim) ? [claimsKey] : [])),
      watchOf(csidrivers, ({ metadata }) => (metadata.name === replicatedDriver ? [claimsKey] : [])),
      watchOf(persistentvolumes, (volume, _, old) =>
        isReplicated(volume) ? [volume.metadata.name, ...(old ? [] : [claimsKey])] : [],
      ),
      watchFacts(nodes, isNodeReady, (_, view) => allVolumes(view)),
      watchOf(pods, (pod, view, old) => (old?.spec.nodeName === pod.spec.nodeName ? [] : volumesOf(pod, view))),
    ],
    reconcile(key, view, nowMs) {
      if (key === claimsKey) return provisionAll(view, nowMs);
      const volume = view.get(persistentvolumes, key);
      const record = volume && replicasOf(volume);
      if (!volume || !record) return nothing;
      const { labels } = volume.metadata;
      // The servers find the volume by this label.
      if (labels?.[replicatedDriver] === undefined) {
        const metadata = { ...volume.metadata, labels: { ...labels, [replicatedDriver]: 'true' } };
        return { actions: [updateAction(persistentvolumes, { ...volume, metadata })] };
      }
      const { actions } = reclaim(volume, (finish) => deleteCopies(volume, record, { view, nowMs }, finish));
      return { actions: [...actions, ...evictions(volume, record, view)] };
    },
  };
}

/** Retires all copies, and waits until their nodes have deleted them. The data of a deleted Node stays on its machine. */
function deleteCopies(
  volume: PersistentVolume,
  record: Replicas,
  { view, nowMs }: { readonly view: View; readonly nowMs: number },
  finish: readonly Action[],
): Plan {
  const { copies, retired } = record;
  if (copies.length === 0) return retired.some(({ node }) => view.get(nodes, node)) ? nothing : { actions: finish };
  const next = { ...record, serial: nextSerial(record, nowMs), copies: [], retired: [...retired, ...copies] };
  return { actions: [updateAction(persistentvolumes, withReplicas(volume, next))] };
}

/** A pod on a silent node is left to the failover, and a pod that no controller would create again to its owner. */
function evictions(volume: PersistentVolume, { confirmedBy, copies }: Replicas, view: View): readonly Action[] {
  const { name } = volume.metadata;
  const good = nodesWithGoodCopy(volume);
  // A node tries a failed disk again only when no pod has it mounted.
  const failed = copies.find(({ state }) => state?.condition === 'Failed' && state.isPrimary)?.node;
  const isReady = (nodeName: string): boolean => {
    const node = view.get(nodes, nodeName);
    return node !== undefined && isNodeReady(node);
  };
  const namespace = volume.spec.claimRef?.namespace;
  if (confirmedBy || !namespace || !good.some(isReady)) return [];
  return view.list(pods, namespace).flatMap((pod) => {
    const { nodeName } = pod.spec;
    if (!nodeName || (good.includes(nodeName) && nodeName !== failed) || !isReady(nodeName) || !isPodActive(pod))
      return [];
    if (!controllerOf(pod) || !volumesOf(pod, view).includes(name)) return [];
    // Its template names this node, so the next pod would be here too.
    if (isPinned(pod, view)) return [];
    const message = `Deleted pod ${pod.metadata.name}: node ${nodeName} has no good copy of the volume ${name}`;
    return inOrder([deleteAction(pods, pod), eventAction(pod, 'Warning', 'CopyOutdated', message)]);
  });
}

function isPinned(pod: Pod, view: View): boolean {
  const owner = ownerOf(replicasets, pod, view) ?? ownerOf(statefulsets, pod, view);
  return Boolean(owner?.spec.template?.spec?.nodeName);
}
