import { isPodAvailable, isPodReady, isPodTerminal } from '@trireme/rules/pods';
import type { Pod } from '@trireme/schema/types/core/v1';
import { eventAction } from '../actions.ts';
import type { Action } from '../controller.ts';
import { type DaemonFacts, isUpdated } from './daemon-facts.ts';
import type { Placement } from './daemon-pod.ts';
import { compareDaemonPods } from './daemon-pod.ts';

export interface PodChanges {
  /** The names of the nodes that need a pod. */
  readonly create: readonly string[];
  readonly delete: readonly Pod[];
  readonly events?: readonly Action[];
}

/** Creates and deletes pods so that each eligible node has one, of any revision. `isDue`: a failed pod's backoff is over. */
export function placePods(facts: DaemonFacts, isDue: (failed: Pod) => boolean): PodChanges {
  const changes = [...facts.placements].map(([name, placement]) => changesOn(name, placement, facts, isDue));
  // Delete unscheduled pods whose target node no longer exists: pod garbage collection removes only scheduled pods.
  const orphaned = [...facts.podsByNode]
    .filter(([name]) => !facts.placements.has(name))
    .flatMap(([, pods]) => pods.filter((pod) => !pod.spec.nodeName && !isTerminating(pod)));
  return {
    create: changes.flatMap(({ create }) => create),
    delete: [...changes.flatMap((change) => change.delete), ...orphaned],
    events: changes.flatMap(({ events = [] }) => events),
  };
}

function changesOn(
  name: string,
  placement: Placement,
  facts: DaemonFacts,
  isDue: (failed: Pod) => boolean,
): PodChanges {
  const present = facts.podsByNode.get(name) ?? [];
  const remaining = present.filter((pod) => !isTerminating(pod));
  if (placement === 'leave') return { create: [], delete: remaining };
  const running = remaining.filter((pod) => !isPodTerminal(pod)).toSorted(compareDaemonPods);
  const ended = remaining.filter((pod) => isPodTerminal(pod) && (pod.status?.phase === 'Succeeded' || isDue(pod)));
  // Without a surge, the old pod must be gone before a new one starts: both may need the same port of the node.
  const blocking = facts.maxSurge > 0 ? running : present;
  return {
    create: placement === 'run' && blocking.length === 0 ? [name] : [],
    delete: [...ended, ...surplusPods(running, facts)],
    events: ended.map((pod) => endedEvent(pod, name, facts)),
  };
}

function isTerminating({ metadata }: Pod): boolean {
  return metadata.deletionTimestamp !== undefined;
}

/** One pod stays on a node. During an update with surge, an old pod stays too while it is ready and the new one is not. */
function surplusPods(running: readonly Pod[], facts: DaemonFacts): readonly Pod[] {
  if (facts.maxSurge === 0) return running.slice(1);
  const updated = running.find((pod) => isUpdated(pod, facts));
  const outdated = running.filter((pod) => !isUpdated(pod, facts));
  // After two updates in a row a node has two old pods. Keep the ready one.
  const old = outdated.find(isPodReady) ?? outdated[0];
  const { minReadySeconds = 0 } = facts.set.spec;
  const isReplaced = updated && old && (!isPodReady(old) || isPodAvailable(updated, minReadySeconds, facts.nowMs));
  return running.filter((pod) => pod !== updated && (pod !== old || isReplaced));
}

function endedEvent({ metadata, status }: Pod, nodeName: string, { set }: DaemonFacts): Action {
  const text = (phase: string): string =>
    `Found ${phase} daemon pod ${metadata.namespace}/${metadata.name} on node ${nodeName}, will try to`;
  return status?.phase === 'Failed'
    ? eventAction(set, 'Warning', 'FailedDaemonPod', `${text('failed')} kill it`)
    : eventAction(set, 'Normal', 'SucceededDaemonPod', `${text('succeeded')} delete it`);
}
