import { type FieldError, type FieldPath, fieldErrors } from '@trireme/api-machinery';
import { choice, integer, listOf, record, text } from '@trireme/schema/terms';
import type { NodeInfo } from '../../framework/node-info.ts';
import type { Amounts } from '../../framework/resources.ts';
import { assumedAmounts } from '../../framework/resources.ts';
import { maxScore } from '../../framework/scores.ts';

export interface WeightedResource {
  readonly name: string;
  readonly weight?: number;
}

interface ShapePoint {
  /** Percent of the capacity. */
  readonly utilization: number;
  /** 0 to 10. */
  readonly score: number;
}

/** How NodeResourcesFit prefers nodes. */
export interface ScoringStrategy {
  readonly type?: 'LeastAllocated' | 'MostAllocated' | 'RequestedToCapacityRatio';
  readonly resources?: readonly WeightedResource[];
  readonly requestedToCapacityRatio?: { readonly shape?: readonly ShapePoint[] };
}

export const cpuAndMemory: readonly WeightedResource[] = [{ name: 'cpu' }, { name: 'memory' }];
const shape = { ...listOf(record({ utilization: integer(0, 100), score: integer(0, 10) })), minItems: 1 };
export const strategySchema = record({
  type: choice('LeastAllocated', 'MostAllocated', 'RequestedToCapacityRatio'),
  resources: listOf(record({ name: text, weight: integer(0, 100) }, ['name'])),
  requestedToCapacityRatio: record({ shape }, ['shape']),
});

export function strategyErrors(strategy: ScoringStrategy, path: FieldPath): readonly FieldError[] {
  const { type, requestedToCapacityRatio: ratio } = strategy;
  const at = path.child('requestedToCapacityRatio');
  if (type !== 'RequestedToCapacityRatio') {
    return ratio ? [fieldErrors.forbidden(at, 'must be nil when type is not RequestedToCapacityRatio')] : [];
  }
  if (!ratio) return [fieldErrors.required(at, 'must be specified when type is RequestedToCapacityRatio')];
  const { shape: points = [] } = ratio;
  const wrong = points.findIndex((point, i) => i > 0 && point.utilization <= (points[i - 1]?.utilization ?? 0));
  if (wrong < 0) return [];
  const utilization = at.child('shape').index(wrong).child('utilization');
  return [fieldErrors.invalid(utilization, points[wrong]?.utilization, 'values must be sorted in increasing order')];
}

/** The score of a node once the pod runs there, 0 to 100. */
export function scoreBy(strategy: ScoringStrategy, requests: Amounts, node: NodeInfo): number {
  const { type = 'LeastAllocated', resources = [], requestedToCapacityRatio } = strategy;
  let sum = 0;
  let weights = 0;
  for (const { name, weight } of resources.length > 0 ? resources : cpuAndMemory) {
    const used = usedShare(name, requests, node);
    if (used === undefined) continue;
    const score = scoreOf(type, used, requestedToCapacityRatio?.shape ?? []);
    // A resource whose utilization has no score does not count at all.
    if (type === 'RequestedToCapacityRatio' && score === 0) continue;
    sum += score * (weight || 1);
    weights += weight || 1;
  }
  if (weights === 0) return 0;
  return type === 'RequestedToCapacityRatio' ? Math.round(sum / weights) : Math.floor(sum / weights);
}

function scoreOf(type: ScoringStrategy['type'], used: number, points: readonly ShapePoint[]): number {
  if (type === 'MostAllocated') return Math.floor(Math.min(used, 1) * maxScore);
  if (type === 'LeastAllocated') return Math.floor(Math.max(0, 1 - used) * maxScore);
  return interpolate(points, Math.min(100, Math.floor(used * 100)));
}

/** Points have scores up to 10, and the result up to 100. */
function interpolate(points: readonly ShapePoint[], utilization: number): number {
  const next = points.findIndex((point) => utilization <= point.utilization);
  const [to, from] = [points.at(next), points[next - 1]];
  if (!to) return 0;
  if (next <= 0 || !from) return to.score * 10;
  const share = (utilization - from.utilization) / (to.utilization - from.utilization);
  return Math.trunc(from.score * 10 + (to.score - from.score) * 10 * share);
}

/**
 * The share of the node's resource that is requested once the pod runs there; more than 1 if it does not fit. Undefined if the
 * resource does not matter: the node has none, or it is neither CPU nor memory and the pod does not ask for it.
 */
export function usedShare(name: string, requests: Amounts, node: NodeInfo): number | undefined {
  const capacity = node.allocatable.get(name) ?? 0;
  const requested = requests.get(name) || assumedAmounts.get(name);
  if (capacity === 0 || !requested) return undefined;
  const used = assumedAmounts.has(name) ? node.scored.get(name) : node.requested.get(name);
  return ((used ?? 0) + requested) / capacity;
}
