import { objectKey, semanticEqual, splitObjectKey } from '@trireme/api-machinery';
import { isPodAvailable, isPodReady } from '@trireme/rules/pods';
import { controllerrevisions, daemonsets, nodes, pods } from '@trireme/schema/resources';
import type { DaemonSetStatus } from '@trireme/schema/types/apps/v1';
import type { Pod } from '@trireme/schema/types/core/v1';
import { after, updateStatusAction } from '../actions.ts';
import { type Action, type Controller, nothing, type Plan, type View, watchOf, watchSelf } from '../controller.ts';
import { availabilityRequeueMs } from '../workload/availability.ts';
import { claim, claimFirst } from '../workload/claim.ts';
import { createPod, deletePod, podFailureEvents } from '../workload/pods.ts';
import { expiredRevisions, type RevisionHistory, revisionCreation, revisionHistory } from '../workload/revisions.ts';
import { watchOwned } from '../workload/watch-owned.ts';
import { type DaemonFacts, daemonFacts, isUpdated } from './daemon-facts.ts';
import {
  compareDaemonPods,
  daemonPod,
  daemonSetKind,
  hashLabel,
  nodeNameOf,
  placementOf,
  withNode,
} from './daemon-pod.ts';
import { createFailureBackoff, type FailureBackoff } from './failure-backoff.ts';
import { placePods } from './place-pods.ts';
import { rollingUpdate } from './rolling-update.ts';

/** Limits the pods that one plan creates, and those that it deletes. */
const maxPodChanges = 250;

/** Runs one pod of each DaemonSet on every node that fits its template. */
export function createDaemonSetController(): Controller {
  const backoff = createFailureBackoff();
  return {
    name: 'daemonset',
    reads: [daemonsets, pods, nodes, controllerrevisions],
    watches: [
      watchSelf(daemonsets),
      watchOwned(daemonSetKind, pods),
      watchOwned(daemonSetKind, controllerrevisions),
      watchOf(nodes, (node, view, old) =>
        view
          .list(daemonsets)
          .filter((set) => {
            const placementOn = placementOf(set);
            return !old || placementOn(node) !== placementOn(old);
          })
          .map(objectKey),
      ),
    ],
    reconcile: (key, view, nowMs) => reconcileDaemonSet(key, view, nowMs, backoff),
  };
}

function reconcileDaemonSet(key: string, view: View, nowMs: number, backoff: FailureBackoff): Plan {
  const { name, namespace } = splitObjectKey(key);
  const set = view.get(daemonsets, name, namespace);
  if (!set) backoff.forget(key);
  if (!set || set.metadata.deletionTimestamp) return nothing;
  const claimed = claim(daemonSetKind, set, pods, view);
  const revisions = claim(daemonSetKind, set, controllerrevisions, view);

  const { template } = set.spec;
  const options = { template, collisionCount: set.status?.collisionCount, hashLabel };
  const history = revisionHistory(daemonSetKind, set, revisions.owned, view, options);
  const hash = history.current.metadata.labels?.[hashLabel] ?? '';
  const facts = daemonFacts(set, view.list(nodes), claimed.owned, hash, nowMs);
  const waitsMs: number[] = [];
  const isDue = (pod: Pod): boolean => {
    const failure = { setKey: key, generation: set.metadata.generation, nodeName: nodeNameOf(pod) ?? '' };
    const waitMs = backoff.waitMs({ ...failure, podUid: pod.metadata.uid }, nowMs);
    if (waitMs > 0) waitsMs.push(waitMs);
    return waitMs === 0;
  };
  const status = { ...set, status: daemonSetStatus(facts, history.collisionCount) };
  const statusActions = semanticEqual(status, set) ? [] : [updateStatusAction(daemonsets, status)];
  const changes = podActions(facts, history, isDue);
  const availabilityMs = availabilityRequeueMs(claimed.owned, set.spec.minReadySeconds ?? 0, nowMs);
  const requeueAfterMs = Math.min(...waitsMs, availabilityMs ?? Number.POSITIVE_INFINITY);
  return claimFirst([...claimed.actions, ...revisions.actions], {
    actions: [...history.actions, ...changes, ...surplusRevisions(facts, history), ...statusActions],
    requeueAfterMs: Number.isFinite(requeueAfterMs) ? requeueAfterMs : undefined,
    onFailure: (failures) => podFailureEvents(set, failures),
  });
}

function podActions(facts: DaemonFacts, history: RevisionHistory, isDue: (failed: Pod) => boolean): readonly Action[] {
  const { set, hash, placements } = facts;
  const placed = placePods(facts, isDue);
  // An update waits until each node has its pod, but not for the pods of nodes that the set leaves.
  const isSettled =
    placed.create.length === 0 && placed.delete.every((pod) => placements.get(nodeNameOf(pod) ?? '') === 'leave');
  const update =
    isSettled && set.spec.updateStrategy?.type !== 'OnDelete' ? rollingUpdate(facts) : { create: [], delete: [] };
  const pod = daemonPod(set);
  const labelled = { ...pod, metadata: { ...pod.metadata, labels: { ...pod.metadata.labels, [hashLabel]: hash } } };
  const nodeNames = [...placed.create, ...update.create].slice(0, maxPodChanges);
  const creations = nodeNames.map((nodeName) => createPod(set, withNode(labelled, nodeName)));
  const deletionsOf = (surplus: readonly Pod[]) => surplus.slice(0, maxPodChanges).map((each) => deletePod(set, each));
  return [
    ...(placed.events ?? []),
    ...after(revisionCreation(history), [...creations, ...deletionsOf(update.delete)]),
    ...deletionsOf(placed.delete),
  ];
}

/** The history limit counts revisions in use as well, but they are never deleted. */
function surplusRevisions({ set, podsByNode }: DaemonFacts, history: RevisionHistory): readonly Action[] {
  const hashes = new Set([...podsByNode.values()].flat().map(({ metadata }) => metadata.labels?.[hashLabel]));
  const used = history.former.filter(({ metadata }) => hashes.has(metadata.labels?.[hashLabel]));
  const limit = Math.max((set.spec.revisionHistoryLimit ?? 10) - used.length, 0);
  return expiredRevisions(history, new Set(used.map(({ metadata }) => metadata.name)), limit);
}

/** The status of the set. Of several pods on a node, the oldest counts. */
function daemonSetStatus(facts: DaemonFacts, collisionCount: number | undefined): DaemonSetStatus {
  const { set, placements, podsByNode, nowMs } = facts;
  const firstPods = (placed: boolean) =>
    [...placements]
      .filter(([, placement]) => (placement === 'run') === placed)
      .flatMap(([name]) => podsByNode.get(name)?.toSorted(compareDaemonPods).slice(0, 1) ?? []);
  const scheduled = firstPods(true);
  const desired = [...placements.values()].filter((placement) => placement === 'run').length;
  const { minReadySeconds = 0 } = set.spec;
  const available = scheduled.filter((pod) => isPodAvailable(pod, minReadySeconds, nowMs)).length;
  return {
    ...set.status,
    currentNumberScheduled: scheduled.length,
    numberMisscheduled: firstPods(false).length,
    desiredNumberScheduled: desired,
    numberReady: scheduled.filter(isPodReady).length,
    observedGeneration: set.metadata.generation,
    updatedNumberScheduled: scheduled.filter((pod) => isUpdated(pod, facts)).length || undefined,
    numberAvailable: available || undefined,
    numberUnavailable: desired - available || undefined,
    collisionCount,
  };
}
