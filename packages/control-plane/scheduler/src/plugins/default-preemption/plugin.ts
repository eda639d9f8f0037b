import { fieldErrors, getCondition } from '@trireme/api-machinery';
import { remember } from '@trireme/base';
import { poddisruptionbudgets, pods } from '@trireme/schema/resources';
import { integer, record } from '@trireme/schema/terms';
import type { Pod, PodCondition } from '@trireme/schema/types/core/v1';
import type { Action } from '../../framework/action.ts';
import { refusalMessage } from '../../framework/explain.ts';
import type { NodeInfo } from '../../framework/node-info.ts';
import {
  type Candidate,
  definePlugin,
  type NodeRefusal,
  type PostFilter,
  type Refusal,
  type Trial,
} from '../../framework/plugin.ts';
import { definePluginFactory } from '../../framework/plugin-factory.ts';
import { findNode, type Snapshot } from '../../framework/snapshot.ts';
import { createVictimSearch, priorityOf, startOf } from './find-victims.ts';

/** Makes every priority positive, so that more victims always weigh more. */
const priorityOffset = 2 ** 31;

/**
 * The better node first: fewer victims that a budget protects, a less important first victim, a smaller sum of priorities,
 * fewer victims, and then the most important victims that run for a shorter time.
 */
function compareCandidates(a: Candidate, b: Candidate): number {
  const [costsA, costsB] = [costsOf(a), costsOf(b)];
  for (const [at, cost] of costsA.entries()) {
    const other = costsB[at] ?? 0;
    if (cost !== other) return cost < other ? -1 : 1;
  }
  return 0;
}

const costsOf = remember(({ victims, violations }: Candidate): readonly number[] => {
  const priorities = victims.map(priorityOf);
  const highest = Math.max(...priorities);
  const firstStart = Math.min(...victims.filter((pod) => priorityOf(pod) === highest).map(startOf));
  const sum = priorities.reduce((total, priority) => total + priority + priorityOffset, 0);
  return [violations, highest, sum, victims.length, -firstStart];
});

/** The reason in the condition DisruptionTarget of victims. */
export const preemptionReason = 'PreemptionByScheduler';

/** Fewer candidates than the larger of both are compared only in small clusters, or if no other node helps. */
interface PreemptionArgs {
  readonly minCandidateNodesPercentage?: number;
  readonly minCandidateNodesAbsolute?: number;
}

/** Makes room for a pod by evicting pods of lower priority from one node, as few and as unimportant ones as possible. */
export const defaultPreemption = definePluginFactory<PreemptionArgs>({
  name: 'DefaultPreemption',
  argsSchema: record({ minCandidateNodesPercentage: integer(0, 100), minCandidateNodesAbsolute: integer(0) }),
  checkArgs({ minCandidateNodesPercentage = 10, minCandidateNodesAbsolute = 100 }, path) {
    if (minCandidateNodesPercentage + minCandidateNodesAbsolute > 0) return [];
    const at = path.child('minCandidateNodesPercentage');
    return [fieldErrors.invalid(at, 0, 'cannot be zero at the same time as minCandidateNodesAbsolute')];
  },
  create: ({ minCandidateNodesPercentage = 10, minCandidateNodesAbsolute = 100 }) =>
    definePlugin({
      name: 'DefaultPreemption',
      reads: [poddisruptionbudgets],
      postFilter(pod, snapshot, refusals, tryOn) {
        const obstacle = obstacleOf(pod, snapshot, refusals);
        if (obstacle) return { message: `preemption: ${obstacle}`, actions: [] };
        const share = (snapshot.nodes.length * minCandidateNodesPercentage) / 100;
        const enough = Math.max(minCandidateNodesAbsolute, share);
        const { candidates, unsuitable } = findCandidates(pod, snapshot, refusals, tryOn, enough);
        const choose = (left: readonly Candidate[]): PostFilter => {
          const best = left.length > 0 && left.reduce((a, b) => (compareCandidates(b, a) < 0 ? b : a));
          if (best) return preemptionOn(best, pod, snapshot);
          const message = `preemption: ${refusalMessage(refusals.length, unsuitable)}`;
          return { message, actions: [], nominatedNode: '' };
        };
        return { ...choose(candidates), options: { candidates, choose } };
      },
    }),
});

/** Why the pod may not preempt now. */
function obstacleOf(pod: Pod, snapshot: Snapshot, refusals: readonly NodeRefusal[]): string | undefined {
  if (pod.spec.preemptionPolicy === 'Never') return 'not eligible due to preemptionPolicy=Never.';
  const nominated = findNode(snapshot, pod.status?.nominatedNodeName ?? '');
  if (!nominated || refusals.some(({ node, unresolvable }) => node === nominated.name && unresolvable))
    return undefined;
  const isLeaving = nominated.pods.some((other) => priorityOf(other) < priorityOf(pod) && isPreempted(other));
  return isLeaving ? 'not eligible due to a terminating pod on the nominated node.' : undefined;
}

function isPreempted({ metadata, status }: Pod): boolean {
  const condition = getCondition<PodCondition>(status?.conditions, 'DisruptionTarget');
  return (
    metadata.deletionTimestamp !== undefined && condition?.status === 'True' && condition.reason === preemptionReason
  );
}

const notHelpful: Refusal = { reasons: ['Preemption is not helpful for scheduling'], unresolvable: true };

function findCandidates(
  pod: Pod,
  snapshot: Snapshot,
  refusals: readonly NodeRefusal[],
  tryOn: (node: NodeInfo) => Trial,
  enough: number,
): { readonly candidates: readonly Candidate[]; readonly unsuitable: readonly Refusal[] } {
  const search = createVictimSearch(pod, snapshot);
  const candidates: Candidate[] = [];
  const unsuitable: Refusal[] = [];
  for (const refusal of refusals) {
    const node = refusal.unresolvable ? undefined : findNode(snapshot, refusal.node);
    const found = node ? search(tryOn(node)) : notHelpful;
    if ('reasons' in found) unsuitable.push(found);
    else candidates.push(found);
    if (candidates.length >= enough && candidates.some(({ violations }) => violations === 0)) break;
  }
  return { candidates, unsuitable };
}

function preemptionOn({ node, victims }: Candidate, pod: Pod, { nominated }: Snapshot): PostFilter {
  const displaced = (nominated.get(node) ?? []).filter((other) => priorityOf(other) < priorityOf(pod));
  const actions = displaced.map(({ metadata: { name, namespace, uid } }): Action => {
    const patch = { status: { nominatedNodeName: null } };
    return { type: 'patch', ref: pods, target: { name, namespace, uid }, patch, subresource: 'status' };
  });
  return { message: '', actions, victims, nominatedNode: node };
}
