import { isPodReady } from '@trireme/rules/pods';
import type { Pod } from '@trireme/schema/types/core/v1';
import { groupPods, type PodValues } from './pod-groups.ts';

/** The relative distance from the target that causes no change. */
export interface Tolerance {
  readonly up: number;
  readonly down: number;
}

export interface CountContext {
  readonly currentReplicas: number;
  /** The pods of the workload. */
  readonly pods: readonly Pod[];
  readonly tolerance: Tolerance;
  readonly nowMs: number;
}

/** The wanted replicas and the value that led to them. Values are in thousandths of the metric's unit. */
export interface Count {
  readonly replicas: number;
  readonly milli: number;
  /** Usage in percent of the requests. Only for targets of this form. */
  readonly utilization?: number | undefined;
}

/** Computes no count. The message is upstream's. */
export class NoCountError extends Error {}

/** Sums up values, and compares them with the target. */
interface Ratio extends Omit<Count, 'replicas'> {
  readonly ratio: number;
}

/** The replicas that bring the average of the pods to the target. */
export function countForAverage(values: PodValues, targetMilli: number, isCpu: boolean, context: CountContext): Count {
  const ratioOf = (amounts: Amounts): Ratio => {
    const milli = Math.trunc(sumOf(amounts.values()) / amounts.size);
    return { ratio: milli / targetMilli, milli };
  };
  return countOf(values, isCpu, context, { ratioOf, assumedForMissing: () => targetMilli });
}

/** The replicas that bring the usage of the pods to a percentage of their requests. `requests`: by pod name. */
export function countForUtilization(
  values: PodValues,
  requests: ReadonlyMap<string, number>,
  targetPercent: number,
  isCpu: boolean,
  context: CountContext,
): Count {
  const ratioOf = (amounts: Amounts): Ratio => {
    const known = [...amounts].filter(([name]) => requests.has(name));
    const requested = sumOf(known.map(([name]) => requests.get(name) ?? 0));
    if (requested === 0) throw new NoCountError('no metrics returned matched known pods');
    const used = sumOf(known.map(([, milli]) => milli));
    const utilization = Math.trunc((used * 100) / requested);
    return { ratio: utilization / targetPercent, utilization, milli: Math.trunc(used / known.length) };
  };
  const assumedForMissing = (name: string): number =>
    Math.trunc(((requests.get(name) ?? 0) * Math.max(100, targetPercent)) / 100);
  return countOf(values, isCpu, context, { ratioOf, assumedForMissing });
}

type Amounts = ReadonlyMap<string, number>;

function countOf(
  all: PodValues,
  isCpu: boolean,
  { currentReplicas, pods, tolerance, nowMs }: CountContext,
  rules: { ratioOf(amounts: Amounts): Ratio; assumedForMissing(name: string): number },
): Count {
  if (pods.length === 0) throw new NoCountError('no pods returned by selector while calculating replica count');
  const { readyCount, values, unready, missing } = groupPods(pods, all, isCpu, nowMs);
  if (values.size === 0) {
    throw new NoCountError('did not receive metrics for targeted pods (pods might be unready)');
  }
  const amounts = new Map([...values].map(([name, { milli }]): [string, number] => [name, milli]));
  const { ratio, ...found } = rules.ratioOf(amounts);
  const unchanged = { ...found, replicas: currentReplicas };
  const countsUnready = unready.length > 0 && ratio > 1;
  if (!countsUnready && missing.length === 0) {
    return isWithin(ratio, tolerance) ? unchanged : { ...found, replicas: Math.ceil(ratio * readyCount) };
  }
  // Pods without a value are assumed to weaken the change: full usage against removing pods, and none against adding them.
  for (const name of missing) if (ratio !== 1) amounts.set(name, ratio < 1 ? rules.assumedForMissing(name) : 0);
  if (countsUnready) for (const name of unready) amounts.set(name, 0);
  const { ratio: cautious } = rules.ratioOf(amounts);
  const replicas = Math.ceil(cautious * amounts.size);
  const turnsAround = (ratio < 1 && cautious > 1) || (ratio > 1 && cautious < 1);
  const contradicts = (cautious < 1 && replicas > currentReplicas) || (cautious > 1 && replicas < currentReplicas);
  return isWithin(cautious, tolerance) || turnsAround || contradicts ? unchanged : { ...found, replicas };
}

/** The replicas for a value that describes the workload as a whole. Can be 0, and can start a workload without pods. */
export function countForTotal(milli: number, targetMilli: number, context: CountContext): Count {
  const { currentReplicas, pods, tolerance } = context;
  const ratio = milli / targetMilli;
  if (currentReplicas === 0) return { milli, replicas: Math.ceil(ratio) };
  if (isWithin(ratio, tolerance)) return { milli, replicas: currentReplicas };
  if (pods.length === 0) {
    const reason = 'no pods returned by selector while calculating replica count';
    throw new NoCountError(`unable to calculate ready pods: ${reason}`);
  }
  const ready = pods.filter((pod) => pod.status?.phase === 'Running' && isPodReady(pod));
  return { milli, replicas: Math.ceil(ratio * ready.length) };
}

/** The replicas for a value that the pods share. `statusReplicas`: the pods that exist. */
export function countForShare(milli: number, targetMilli: number, statusReplicas: number, tolerance: Tolerance): Count {
  const isOnTarget = statusReplicas > 0 && isWithin(milli / (targetMilli * statusReplicas), tolerance);
  return {
    milli: statusReplicas > 0 ? Math.ceil(milli / statusReplicas) : 0,
    replicas: isOnTarget ? statusReplicas : Math.ceil(milli / targetMilli),
  };
}

function isWithin(ratio: number, { up, down }: Tolerance): boolean {
  // The limits are sums of floats, as upstream's, so that both decide alike at a limit.
  return 1 - down <= ratio && ratio <= 1 + up;
}

function sumOf(numbers: Iterable<number>): number {
  let sum = 0;
  for (const each of numbers) sum += each;
  return sum;
}
