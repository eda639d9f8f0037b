import { isPodAvailable } from '@trireme/rules/pods';
import type { Pod } from '@trireme/schema/types/core/v1';
import { type DaemonFacts, isUpdated } from './daemon-facts.ts';
import type { PodChanges } from './place-pods.ts';

interface NodePods {
  readonly name: string;
  readonly updated: Pod | undefined;
  readonly old: Pod | undefined;
}

/** Replaces pods of older templates within the limits of the update strategy. Assumes that `placePods` has nothing to do. */
export function rollingUpdate(facts: DaemonFacts): PodChanges {
  const staying = [...facts.podsByNode].filter(([name]) => facts.placements.get(name) !== 'leave');
  const nodes = staying.map(([name, pods]): NodePods => {
    const remaining = pods.filter(({ metadata }) => !metadata.deletionTimestamp);
    return {
      name,
      updated: remaining.find((pod) => isUpdated(pod, facts)),
      old: remaining.find((pod) => !isUpdated(pod, facts)),
    };
  });
  return facts.maxSurge > 0 ? surge(nodes, facts) : replace(nodes, facts);
}

/** Deletes old pods. The next plans create the new ones. */
function replace(nodes: readonly NodePods[], facts: DaemonFacts): PodChanges {
  const outdated = nodes.flatMap(({ updated, old }) => (old && !updated ? [old] : []));
  const available = outdated.filter((pod) => isAvailable(pod, facts));
  const broken = outdated.filter((pod) => !isAvailable(pod, facts));
  const unavailable = nodes.filter(({ updated, old }) => !isAvailable(updated ?? old, facts)).length;
  return {
    create: [],
    // Broken pods use up the limit but need no room in it, so that a corrected template replaces them all at once.
    delete: [...broken, ...available.slice(0, Math.max(facts.maxUnavailable - unavailable, 0))],
  };
}

/** Creates new pods beside old ones. `placePods` deletes the old pod once the new one is available. */
function surge(nodes: readonly NodePods[], facts: DaemonFacts): PodChanges {
  const starting = nodes.filter(({ updated, old }) => updated && old && !isAvailable(updated, facts));
  const outdated = nodes.filter(({ name, updated, old }) => old && !updated && facts.placements.get(name) === 'run');
  const available = outdated.filter(({ old }) => isAvailable(old, facts));
  const broken = outdated.filter(({ old }) => !isAvailable(old, facts));
  const chosen = [...broken, ...available.slice(0, Math.max(facts.maxSurge - starting.length, 0))];
  return { create: chosen.map(({ name }) => name), delete: irreplaceablePods(nodes, facts) };
}

/** Old pods on nodes that get no new pod. An available one is deleted only while the set has more of those than it wants. */
function irreplaceablePods(nodes: readonly NodePods[], facts: DaemonFacts): readonly Pod[] {
  const { placements } = facts;
  const pods = nodes.flatMap(({ name, updated, old }) =>
    old && !updated && placements.get(name) === 'keep' ? [old] : [],
  );
  const desired = [...placements.values()].filter((placement) => placement === 'run').length;
  const spare = nodes.filter(({ updated, old }) => isAvailable(old ?? updated, facts)).length - desired;
  return [
    ...pods.filter((pod) => !isAvailable(pod, facts)),
    ...pods.filter((pod) => isAvailable(pod, facts)).slice(0, Math.max(spare, 0)),
  ];
}

function isAvailable(pod: Pod | undefined, { set, nowMs }: DaemonFacts): boolean {
  return pod !== undefined && isPodAvailable(pod, set.spec.minReadySeconds ?? 0, nowMs);
}
