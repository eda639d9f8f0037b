import { statusErrors } from '@trireme/api-machinery';
import { hourMs } from '@trireme/base';
import { maxUsagePoints, type UsageLevel } from '../usage.ts';
import { integerParameter, invalidParameter, timeParameter } from './parameters.ts';

/** Nodes keep usage in steps of both lengths. Steps begin at multiples of their length since the epoch. */
export const detailStepSeconds = 30;
export const coarseStepSeconds = 600;

/** `count` steps. `startSeconds` is a multiple of `stepSeconds`, and that is a multiple of `detailStepSeconds`. */
export interface UsageGrid {
  readonly startSeconds: number;
  readonly stepSeconds: number;
  readonly count: number;
}

/** The grid that covers `since` to `until` of a query, with at most one step more than its `points`. */
export function gridOf(query: URLSearchParams, nowMs: number): UsageGrid {
  const untilMs = timeParameter(query, 'until') ?? nowMs;
  const sinceMs = timeParameter(query, 'since') ?? untilMs - hourMs;
  if (sinceMs >= untilMs) throw statusErrors.badRequest('invalid range: since must be before until, and before now');
  const wantedSeconds = (untilMs - sinceMs) / 1000 / (integerParameter(query, 'points', 1, maxUsagePoints) ?? 120);
  const unit = wantedSeconds > coarseStepSeconds ? coarseStepSeconds : detailStepSeconds;
  const stepSeconds = Math.ceil(wantedSeconds / unit) * unit;
  const first = Math.floor(sinceMs / 1000 / stepSeconds);
  return { startSeconds: first * stepSeconds, stepSeconds, count: Math.ceil(untilMs / 1000 / stepSeconds) - first };
}

export function readUsageLevel(query: URLSearchParams): UsageLevel {
  const level = query.get('level') || 'pod';
  if (level === 'container' || level === 'pod' || level === 'node') return level;
  throw invalidParameter('level', level, 'container, pod or node');
}
