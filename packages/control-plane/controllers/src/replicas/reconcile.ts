import { controllerOf, parseTime, semanticEqual, splitObjectKey } from '@trireme/api-machinery';
import { backoffMs } from '@trireme/base';
import { containerStatusesOf, isPodActive, isPodAvailable } from '@trireme/rules/pods';
import { pods } from '@trireme/schema/resources';
import type { Pod } from '@trireme/schema/types/core/v1';
import { after, updateStatusAction } from '../actions.ts';
import { type Action, type Controller, type Failure, nothing, type Plan, type View, watchSelf } from '../controller.ts';
import { availabilityRequeueMs } from '../workload/availability.ts';
import { claim, claimFirst } from '../workload/claim.ts';
import { rankForDeletion } from '../workload/deletion-rank.ts';
import { createPod, deletePod, podFailureEvents, podFromTemplate } from '../workload/pods.ts';
import { watchOwned } from '../workload/watch-owned.ts';
import type { ReplicaKind, ReplicaOwner } from './replica-kind.ts';
import { replicaStatus } from './status.ts';

/** So many rejections can be chance, such as a race between the scheduler and a static pod. */
const freeRejections = 10;
const windowMs = 600_000;
const limits = { initialMs: 2000, maxMs: 60_000 };

/**
 * The time until an owner may create pods again. A kubelet can reject each new pod at once, for example if the template names a
 * full node. Without a delay, the owner would replace these pods in a hot loop.
 */
function rejectionBackoffMs(owned: readonly Pod[], nowMs: number): number {
  const createdMs = owned
    .filter((pod) => pod.status?.phase === 'Failed' && !containerStatusesOf(pod).some(({ containerID }) => containerID))
    .map(({ metadata }) => parseTime(metadata.creationTimestamp) ?? 0)
    .filter((atMs) => nowMs - atMs < windowMs);
  if (createdMs.length <= freeRejections) return 0;
  const lastMs = createdMs.reduce((a, b) => Math.max(a, b));
  return Math.max(0, lastMs + backoffMs(createdMs.length - freeRejections, limits) - nowMs);
}

/** Limits the pods that one plan creates or deletes, so that a typo in `replicas` does not flood the cluster. */
const maxPodChanges = 500;

/** Keeps as many pods as each object of the kind asks for. */
export function createReplicaController<Owner extends ReplicaOwner>(
  name: string,
  kind: ReplicaKind<Owner>,
): Controller {
  return {
    name,
    reads: [kind.ref, pods],
    watches: [watchSelf(kind.ref), watchOwned(kind, pods)],
    reconcile: (key, view, nowMs) => reconcileReplicas(kind, key, view, nowMs),
  };
}

function reconcileReplicas<Owner extends ReplicaOwner>(
  kind: ReplicaKind<Owner>,
  key: string,
  view: View,
  nowMs: number,
): Plan {
  const { name, namespace } = splitObjectKey(key);
  const owner = view.get(kind.ref, name, namespace);
  if (!owner) return nothing;
  const { owned, actions } = claim(kind, owner, pods, view);
  const statusActions = (failures: readonly Failure[]): readonly Action[] => {
    const reported = kind.withStatus(owner, replicaStatus(owner, owned, failures, nowMs));
    return semanticEqual(reported, owner) ? [] : [updateStatusAction(kind.ref, reported)];
  };
  const wanted = owner.metadata.deletionTimestamp ? [] : podChanges(kind, owner, owned, view, nowMs);
  const waitMs = wanted[0]?.type === 'create' ? rejectionBackoffMs(owned, nowMs) : 0;
  const changes = waitMs > 0 ? [] : wanted;
  const availabilityMs = availabilityRequeueMs(owned, owner.spec.minReadySeconds ?? 0, nowMs);
  return claimFirst(actions, {
    actions: [...changes, ...after(changes, statusActions([]))],
    requeueAfterMs: waitMs > 0 ? Math.min(waitMs, availabilityMs ?? waitMs) : availabilityMs,
    onFailure: (failures) => [...podFailureEvents(owner, failures), ...statusActions(failures)],
  });
}

function podChanges<Owner extends ReplicaOwner>(
  kind: ReplicaKind<Owner>,
  owner: Owner,
  owned: readonly Pod[],
  view: View,
  nowMs: number,
): readonly Action[] {
  const active = owned.filter(isPodActive);
  const missing = (owner.spec.replicas ?? 1) - active.length;
  if (missing > 0) {
    const plain = podFromTemplate(kind, owner, owner.spec.template);
    const pod = kind.preparePod?.(plain, owner, view) ?? plain;
    return Array.from({ length: Math.min(missing, maxPodChanges) }, () => createPod(owner, pod));
  }
  if (missing === 0) return [];
  const neighbours = neighboursByNode(kind, owner, view);
  const ranked = rankForDeletion(
    active.map((pod) => ({
      pod,
      neighbours: neighbours.get(pod.spec.nodeName ?? '') ?? 0,
      isAvailable: isPodAvailable(pod, owner.spec.minReadySeconds ?? 0, nowMs),
    })),
    nowMs,
  );
  return ranked.slice(0, Math.min(-missing, maxPodChanges)).map((pod) => deletePod(owner, pod));
}

/**
 * Active pods on each node, of this owner and of all others with the same controller: the replica sets of one Deployment are
 * versions of one application.
 */
function neighboursByNode<Owner extends ReplicaOwner>(
  { ref }: ReplicaKind<Owner>,
  owner: Owner,
  view: View,
): ReadonlyMap<string, number> {
  const controller = controllerOf(owner);
  const owners = controller ? view.controlledBy(ref, controller.uid) : [owner];
  const counts = new Map<string, number>();
  for (const pod of owners.flatMap(({ metadata }) => view.controlledBy(pods, metadata.uid ?? ''))) {
    const node = pod.spec.nodeName ?? '';
    if (isPodActive(pod)) counts.set(node, (counts.get(node) ?? 0) + 1);
  }
  return counts;
}
