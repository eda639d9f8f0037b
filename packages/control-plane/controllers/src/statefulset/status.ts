import { isPodAvailable, isPodReady } from '@trireme/rules/pods';
import type { StatefulSetStatus } from '@trireme/schema/types/apps/v1';
import type { Pod } from '@trireme/schema/types/core/v1';
import { revisionOf } from './identity.ts';
import type { SetFacts } from './set-facts.ts';

export function statefulSetStatus(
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
