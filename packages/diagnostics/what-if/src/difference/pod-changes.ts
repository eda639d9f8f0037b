import { controllerOf, getCondition } from '@trireme/api-machinery';
import { containerStatusesOf, isPodTerminal } from '@trireme/rules/pods';
import { pods } from '@trireme/schema/resources';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { Difference, PodChange, PodPlace } from '../outcome.ts';
import type { PodState } from '../pod-state.ts';
import { type ClusterSnapshot, objectsOf } from '../snapshot.ts';
import { type ClusterIndex, indexCluster, labelOf } from './cluster-index.ts';

interface Seen {
  readonly pod: Pod;
  readonly state: PodState;
  readonly workload: string;
}

/** A pod before and after the change. At least one side is set. */
interface Pair {
  readonly workload: string;
  readonly old: Seen | undefined;
  readonly next: Seen | undefined;
}

export function podChanges(before: ClusterSnapshot, after: ClusterSnapshot): Pick<Difference, 'pods' | 'stillPending'> {
  const index = indexCluster(after);
  const [olds, nexts] = [seenPods(before, indexCluster(before)), seenPods(after, index)];
  const pairs = [...new Map([...olds, ...nexts])].map(
    ([uid, { workload }]): Pair => ({ workload, old: olds.get(uid), next: nexts.get(uid) }),
  );
  const groups = Map.groupBy(pairs.filter(hasChanged), ({ workload }) => workload);
  return {
    pods: [...groups.keys()]
      .sort()
      .flatMap((workload) => joinReplacements(groups.get(workload) ?? []))
      .map((pair) => changeOf(pair, index)),
    stillPending: pairs.flatMap(({ old, next }) =>
      old?.state === 'pending' && next?.state === 'pending'
        ? { object: labelOf(next.pod), reason: problemOf(next, index) ?? '' }
        : [],
    ),
  };
}

function seenPods(
  snapshot: ClusterSnapshot,
  { stateOf, workloadOf }: ClusterIndex,
): ReadonlyMap<string | undefined, Seen> {
  return new Map(
    objectsOf(snapshot, pods).map((pod) => [pod.metadata.uid, { pod, state: stateOf(pod), workload: workloadOf(pod) }]),
  );
}

function hasChanged({ old, next }: Pair): boolean {
  if (old && isPodTerminal(old.pod)) return false;
  if (!old || !next || old.state !== next.state) return true;
  const restarts = ({ pod }: Seen): number =>
    containerStatusesOf(pod).reduce((sum, { restartCount }) => sum + restartCount, 0);
  // A pod that crashes restarts with or without the change.
  return next.state === 'ready' && restarts(next) > restarts(old);
}

/** Joins the pods that a workload has lost with its new ones: first those with the same name, then those on the same node. */
function joinReplacements(pairs: readonly Pair[]): readonly Pair[] {
  const joined = new Set(pairs);
  const ended = new Set(
    pairs.filter(({ old, next }) => old && (!next || ['lost', 'failed', 'terminating'].includes(next.state))),
  );
  const likenesses: readonly ((pod: Pod) => string | undefined)[] = [
    ({ metadata }) => metadata.name,
    ({ spec }) => spec.nodeName,
    // The pods of these kinds have a name or a node of their own, so no other pod replaces them.
    (pod) => (['StatefulSet', 'DaemonSet'].includes(controllerOf(pod)?.kind ?? '') ? pod.metadata.uid : ''),
  ];
  for (const likeness of likenesses) {
    const fresh = Map.groupBy(
      [...joined].filter(({ old }) => !old),
      ({ next }) => next && likeness(next.pod),
    );
    for (const pair of ended) {
      const replacement = pair.old && fresh.get(likeness(pair.old.pod))?.pop();
      if (!replacement) continue;
      ended.delete(pair);
      joined.delete(pair);
      joined.delete(replacement);
      joined.add({ ...pair, next: replacement.next });
    }
  }
  return [...joined];
}

function changeOf(pair: Pair, index: ClusterIndex): PodChange {
  const { workload, old, next } = pair;
  const reasons = [
    old && index.eventOf(old.pod, 'Preempted') && 'preempted by a pod with a higher priority',
    old && !next && !controllerOf(old.pod) && 'no controller creates it again',
    next && problemOf(next, index),
  ];
  return {
    effect: effectOf(pair),
    workload,
    before: old && placeOf(old),
    after: next && placeOf(next),
    reason: reasons.filter(Boolean).join('; ') || undefined,
  };
}

function effectOf({ old, next }: Pair): PodChange['effect'] {
  if (!next) return 'stops';
  if (next.state !== 'ready') return next.state;
  if (old?.state !== 'ready') return 'starts';
  return old.pod.spec.nodeName === next.pod.spec.nodeName ? 'restarts' : 'moves';
}

function placeOf({ pod, state }: Seen): PodPlace {
  return { name: pod.metadata.name, node: pod.spec.nodeName, state };
}

function problemOf({ pod, state }: Seen, index: ClusterIndex): string | undefined {
  const { conditions, message } = pod.status ?? {};
  if (state === 'pending') return getCondition(conditions, 'PodScheduled')?.message?.replace(/ preemption: .*/, '');
  if (state === 'failed') return message;
  if (state === 'lost' && controllerOf(pod)?.kind === 'StatefulSet')
    return 'its StatefulSet waits until the node is back or deleted';
  // The scheduler sets this condition when it binds a pod.
  if (state === 'lost' && !getCondition(conditions, 'PodScheduled'))
    return `its template has the nodeName ${pod.spec.nodeName}, and no such node answers`;
  if (state !== 'unready') return undefined;
  const [ofContainer] = containerStatusesOf(pod)
    .filter(({ ready }) => !ready)
    .flatMap(({ name, state: now, lastState }) => {
      const exit = now?.running ? undefined : (now?.terminated ?? lastState?.terminated);
      return exit ? `container ${name} exits with code ${exit.exitCode}` : (now?.waiting?.message ?? []);
    });
  return ofContainer ?? index.eventOf(pod, 'FailedMount') ?? getCondition(conditions, 'Ready')?.message;
}
