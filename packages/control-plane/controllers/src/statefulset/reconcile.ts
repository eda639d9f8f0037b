import { objectKey, semanticEqual, splitObjectKey } from '@trireme/api-machinery';
import { isPodAvailable, isPodReady } from '@trireme/rules/pods';
import { controllerrevisions, persistentvolumeclaims, pods, statefulsets } from '@trireme/schema/resources';
import type { StatefulSetStatus } from '@trireme/schema/types/apps/v1';
import type { Pod } from '@trireme/schema/types/core/v1';
import { after, updateStatusAction } from '../actions.ts';
import { type Action, type Controller, nothing, type Plan, type View, watchOf, watchSelf } from '../controller.ts';
import { availabilityRequeueMs } from '../workload/availability.ts';
import { claim, claimFirst } from '../workload/claim.ts';
import { expiredRevisions, revisionCreation, revisionHistory } from '../workload/revisions.ts';
import { watchOwned } from '../workload/watch-owned.ts';
import { claimOrdinalOf } from './claim-names.ts';
import { failureEvents } from './events.ts';
import { ordinalOf, revisionOf, statefulSetKind } from './identity.ts';
import { correctIdentities, managePods } from './manage-pods.ts';
import { retentionChanges } from './retention.ts';
import { partitionPods, type SetFacts } from './set-facts.ts';

/** Keeps pods with stable names and volumes for each StatefulSet. */
export function createStatefulSetController(): Controller {
  return {
    name: 'statefulset',
    reads: [statefulsets, pods, controllerrevisions, persistentvolumeclaims],
    watches: [
      watchSelf(statefulsets),
      watchOwned(statefulSetKind, pods),
      watchOwned(statefulSetKind, controllerrevisions),
      // A pod can wait until its former claim is gone.
      watchOf(persistentvolumeclaims, ({ metadata }, view) =>
        view
          .list(statefulsets, metadata.namespace)
          .filter((set) => claimOrdinalOf(set, metadata.name) !== undefined)
          .map(objectKey),
      ),
    ],
    reconcile: reconcileStatefulSet,
  };
}

function reconcileStatefulSet(key: string, view: View, nowMs: number): Plan {
  const { name, namespace } = splitObjectKey(key);
  const set = view.get(statefulsets, name, namespace);
  if (!set) return nothing;
  const claimed = claim(statefulSetKind, set, pods, view);
  const revisions = claim(statefulSetKind, set, controllerrevisions, view);
  // Only pods with a name of the set can be its replicas.
  const ownership = claimed.actions.filter(
    (action) => action.type === 'patch' && ordinalOf(set, action.target.name) !== undefined,
  );

  const { template, revisionHistoryLimit = 10, minReadySeconds = 0 } = set.spec;
  const { collisionCount, currentRevision } = set.status ?? {};
  const options = { template, collisionCount, hashLabel: 'controller.kubernetes.io/hash' };
  const history = revisionHistory(statefulSetKind, set, revisions.owned, view, options);
  const updated = history.current;
  const current = history.former.find(({ metadata }) => metadata.name === currentRevision) ?? updated;
  const facts: SetFacts = { set, view, current, updated, ...partitionPods(set, claimed.owned), nowMs };

  const status = statefulSetStatus(facts, claimed.owned, history.collisionCount);
  const report = (observedGeneration = status.observedGeneration): readonly Action[] => {
    const reported = { ...set, status: { ...status, observedGeneration } };
    return semanticEqual(reported, set) ? [] : [updateStatusAction(statefulsets, reported)];
  };
  if (set.metadata.deletionTimestamp) return { actions: report() };
  const inUse = new Set([current.metadata.name, ...claimed.owned.map(revisionOf)]);
  const retention = retentionChanges(facts);
  // Users delete a set once it has observed the policy Retain, so that is reported only when the claims are safe.
  const saving = retention.filter(({ savesClaim }) => savesClaim).map(({ action }) => action);
  return claimFirst([...ownership, ...revisions.actions], {
    actions: [
      ...retention.map(({ action }) => action),
      ...history.actions,
      ...managePods(facts, { revision: revisionCreation(history), retention }),
      ...correctIdentities(facts),
      ...expiredRevisions(history, inUse, revisionHistoryLimit),
      ...after(saving, report()),
    ],
    requeueAfterMs: availabilityRequeueMs(claimed.owned, minReadySeconds, nowMs),
    onFailure: (failures) => [
      ...failureEvents(set, failures),
      ...(failures.some(({ action }) => saving.includes(action)) ? report(set.status?.observedGeneration ?? 0) : []),
    ],
  });
}

function statefulSetStatus(
  { set, current, updated, nowMs }: SetFacts,
  pods: readonly Pod[],
  collisionCount = 0,
): StatefulSetStatus {
  const { replicas = 1, minReadySeconds = 0, updateStrategy } = set.spec;
  const ready = pods.filter((pod) => pod.status?.phase === 'Running' && isPodReady(pod));
  const countOf = (revision: string): number =>
    pods.filter((pod) => !pod.metadata.deletionTimestamp && revisionOf(pod) === revision).length;
  const updatedReplicas = countOf(updated.metadata.name);
  const isComplete =
    updateStrategy?.type !== 'OnDelete' &&
    [updatedReplicas, ready.length, pods.length].every((count) => count === replicas);
  const currentRevision = (isComplete ? updated : current).metadata.name;
  return {
    observedGeneration: set.metadata.generation,
    replicas: pods.length,
    readyReplicas: ready.length || undefined,
    availableReplicas: ready.filter((pod) => isPodAvailable(pod, minReadySeconds, nowMs)).length,
    currentReplicas: countOf(currentRevision) || undefined,
    updatedReplicas: updatedReplicas || undefined,
    currentRevision,
    updateRevision: updated.metadata.name,
    collisionCount,
  };
}
