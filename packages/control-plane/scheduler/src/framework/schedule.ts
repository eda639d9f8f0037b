import { invariant, remember } from '@trireme/base';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { ExtenderConfiguration } from '../config/configuration.ts';
import type { Action } from './action.ts';
import { preFilterMessage, refusalMessage } from './explain.ts';
import { type Asking, filterByExtenders, preemptByExtenders, scoreByExtenders } from './extenders.ts';
import { createHopelessTrial, type Filtered, filterNodes, type Prepared, preFilter, trialsOf } from './filter.ts';
import type { NodeInfo } from './node-info.ts';
import type { NodeRefusal, Plugin, Trial } from './plugin.ts';
import type { Profile } from './profile.ts';
import type { ReservedObject } from './reserved-objects.ts';
import { bestNode, type NodeScore, rankNodes, type ScoreTable, scoreNodes } from './score-nodes.ts';
import { type Search, searchPlan } from './search-plan.ts';
import { findNode, type Snapshot } from './snapshot.ts';

export type Decision = Placed | Unschedulable;

export interface Placed {
  readonly type: 'placed';
  readonly node: string;
  /** Every suitable node, best first. */
  readonly scores: readonly NodeScore[];
  readonly refusals: readonly NodeRefusal[];
  readonly reserved: readonly ReservedObject[];
}

export interface Unschedulable {
  readonly type: 'unschedulable';
  readonly message: string;
  readonly refusals: readonly NodeRefusal[];
  /** These and the eviction of `victims` make room for the pod on `nominatedNode`. */
  readonly actions: readonly Action[];
  readonly victims?: readonly Pod[] | undefined;
  /** '' withdraws an earlier nomination. */
  readonly nominatedNode?: string | undefined;
}

/** Everything besides the cluster that a decision depends on. */
export interface Rules extends Pick<Profile, 'plugins' | 'percentageOfNodesToScore'> {
  readonly extenders?: readonly ExtenderConfiguration[];
  /** False skips PostFilter. */
  readonly mayPreempt?: boolean;
}

/**
 * Chooses a node for the pod, from PreFilter to Reserve. Pure: `tieBreak` in [0, 1) chooses among the best nodes with equal
 * scores.
 */
export function schedule(pod: Pod, snapshot: Snapshot, plugins: readonly Plugin[], tieBreak: number): Decision {
  const step = decide(pod, snapshot, { plugins }, tieBreak).next();
  invariant(step.done === true, 'only extenders are asked');
  return step.value;
}

/** As `schedule`, with extenders: the caller sends each call that the generator yields, and continues with the answer. */
export function* decide(pod: Pod, snapshot: Snapshot, rules: Rules, random: number): Asking<Decision> {
  const { nodes } = snapshot;
  const { plugins, extenders = [] } = rules;
  if (nodes.length === 0) return unschedulable(refusalMessage(0, []), []);
  const prepared = preFilter(pod, snapshot, plugins);
  if ('refusal' in prepared) {
    const { refusal } = prepared;
    const refusals = nodes.map(({ name }) => ({ ...refusal, node: name }));
    const tryOn = (node: NodeInfo): Trial => createHopelessTrial(node, refusal);
    const result = yield* postFilter(pod, snapshot, rules, refusals, tryOn);
    return { ...result, message: preFilterMessage(nodes.length, refusal.reasons, result.message) };
  }
  const { wanted, start, tieBreak } = searchPlan(nodes.length, rules.percentageOfNodesToScore, random);
  const found = findSuitable(pod, snapshot, prepared, { wanted, start });
  const accepted = yield* filterByExtenders(pod, found.suitable, extenders);
  const { suitable } = accepted;
  const refusals = accepted.refusals.length > 0 ? [...found.refusals, ...accepted.refusals] : found.refusals;
  if (suitable.length === 0) {
    const result = yield* postFilter(pod, snapshot, rules, refusals, trialsOf(pod, prepared, snapshot));
    return { ...result, message: refusalMessage(nodes.length, refusals, result.message) };
  }
  const extra = yield* scoreByExtenders(pod, suitable, extenders);
  const table = scoreNodes(pod, { suitable, positions: found.positions }, snapshot, prepared.stages, extra);
  const chosen = bestNode(table, tieBreak);
  invariant(chosen !== undefined, 'the scores of all plugins are numbers');
  const reserved = reserve(pod, chosen, snapshot, plugins);
  if ('reasons' in reserved) return unschedulable(refusalMessage(1, [reserved]), [reserved]);
  const placed = { type: 'placed', node: chosen.name, refusals, reserved };
  return Object.defineProperties(placed, { [scoreTable]: { value: table }, scores: lazyScores }) as Placed;
}

const scoreTable = Symbol('score table');
const rankOnce = remember(rankNodes);
/**
 * The ranking costs more than the decision, and a binding does not need it. All decisions share one getter, because V8
 * keeps each getter, and all that it refers to, until a collection of the whole heap.
 */
const lazyScores = {
  enumerable: true,
  get(this: { readonly [scoreTable]: ScoreTable }) {
    return rankOnce(this[scoreTable]);
  },
};

/** The node where room was made for the pod, if it suits, else other suitable nodes. */
function findSuitable(pod: Pod, snapshot: Snapshot, prepared: Prepared, search: Search): Filtered {
  const nominated = findNode(snapshot, pod.status?.nominatedNodeName ?? '');
  const first = nominated && filterNodes(pod, [nominated], snapshot, prepared);
  return first && first.suitable.length > 0 ? first : filterNodes(pod, snapshot.nodes, snapshot, prepared, search);
}

function* postFilter(
  pod: Pod,
  snapshot: Snapshot,
  { plugins, extenders = [], mayPreempt = true }: Rules,
  refusals: readonly NodeRefusal[],
  tryOn: (node: NodeInfo) => Trial,
): Asking<Unschedulable> {
  for (const plugin of mayPreempt ? plugins : []) {
    const answer = plugin.postFilter?.(pod, snapshot, refusals, tryOn);
    if (!answer) continue;
    const { options, ...own } = answer;
    if (!options || !extenders.some(({ preemptVerb }) => preemptVerb)) {
      return { ...unschedulable(own.message, refusals), ...own };
    }
    const { options: _, ...chosen } = options.choose(yield* preemptByExtenders(pod, options.candidates, extenders));
    return { ...unschedulable(chosen.message, refusals), ...chosen };
  }
  return unschedulable('', refusals);
}

function unschedulable(message: string, refusals: readonly NodeRefusal[]): Unschedulable {
  return { type: 'unschedulable', message, refusals, actions: [] };
}

function reserve(
  pod: Pod,
  node: NodeInfo,
  snapshot: Snapshot,
  plugins: readonly Plugin[],
): readonly ReservedObject[] | NodeRefusal {
  const reserved: ReservedObject[] = [];
  for (const plugin of plugins) {
    const result = plugin.reserve?.(pod, node, snapshot);
    if (!result) continue;
    if ('refusal' in result) return { ...result.refusal, node: node.name, plugin: plugin.name };
    reserved.push(...result.objects);
  }
  return reserved;
}
