import { isPodAvailable, isPodReady } from '@trireme/rules/pods';
import type { DaemonSetStatus } from '@trireme/schema/types/apps/v1';
import { type DaemonFacts, isUpdated } from './daemon-facts.ts';
import { compareDaemonPods } from './daemon-pod.ts';

/** The status of the set. Of several pods on a node, the oldest counts. */
export function daemonSetStatus(facts: DaemonFacts, collisionCount: number | undefined): DaemonSetStatus {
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
