import { getCondition, parseTime } from '@trireme/api-machinery';
import { isPodTerminal } from '@trireme/rules/pods';
import type { Pod } from '@trireme/schema/types/core/v1';

/** The value of a metric for one pod. */
export interface PodValue {
  /** Thousandths of the metric's unit. */
  readonly milli: number;
  readonly measuredAtMs: number;
  /** The value is an average over this time. */
  readonly windowMs: number;
}

/** By pod name. */
export type PodValues = ReadonlyMap<string, PodValue>;

export interface PodGroups {
  readonly readyCount: number;
  /** The values of the pods that count. */
  readonly values: PodValues;
  readonly unready: readonly string[];
  /** Running pods without a value. */
  readonly missing: readonly string[];
}

/** Upstream's defaults. A starting pod uses much CPU, which says nothing about its load. */
const cpuInitializationMs = 300_000;
const initialReadinessMs = 30_000;

/** Separates pods whose values say nothing about the load. `isCpu`: the values are CPU usage. */
export function groupPods(pods: readonly Pod[], values: PodValues, isCpu: boolean, nowMs: number): PodGroups {
  const counted = new Map(values);
  const unready: string[] = [];
  const missing: string[] = [];
  let readyCount = 0;
  for (const pod of pods) {
    const { name = '', deletionTimestamp } = pod.metadata;
    const value = values.get(name);
    if (deletionTimestamp !== undefined || isPodTerminal(pod)) counted.delete(name);
    else if (pod.status?.phase === 'Pending' || (isCpu && value && isStarting(pod, value, nowMs))) {
      counted.delete(name);
      unready.push(name);
    } else if (value) readyCount++;
    else missing.push(name);
  }
  return { readyCount, values: counted, unready, missing };
}

function isStarting({ status }: Pod, { measuredAtMs, windowMs }: PodValue, nowMs: number): boolean {
  const ready = getCondition(status?.conditions, 'Ready');
  const startedAtMs = parseTime(status?.startTime);
  if (!ready || startedAtMs === undefined) return true;
  const changedAtMs = parseTime(ready.lastTransitionTime) ?? 0;
  const isUnready = ready.status === 'False';
  if (startedAtMs + cpuInitializationMs > nowMs) return isUnready || measuredAtMs < changedAtMs + windowMs;
  // The pod has never been ready.
  return isUnready && startedAtMs + initialReadinessMs > changedAtMs;
}
