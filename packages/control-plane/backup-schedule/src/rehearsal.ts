import { dayMs, hourMs } from '@trireme/base';
import type { ClusterRepository } from '@trireme/membership';
import type { Copy } from './copy.ts';

/** What a rehearsal has restored and read. */
export interface Rehearsed {
  readonly copyId: string;
  readonly revision: number;
  readonly takenAtMs: number;
  /** The claims whose last copy it has read, as NAMESPACE/NAME. */
  readonly claims: readonly string[];
}

/** The cluster's last rehearsal. */
export interface RehearsalRecord {
  readonly repositoryId: string | undefined;
  readonly atMs: number;
  /** Absent if it passed. */
  readonly problem?: string | undefined;
}

const everyMs = 7 * dayMs;
/** For the first copies to arrive, and after a failure. */
const pauseMs = hourMs;
const sampledClaims = 8;

/** The rehearsal of another repository says nothing about this one. */
export function lastRehearsal(
  record: RehearsalRecord | undefined,
  { id }: ClusterRepository,
): RehearsalRecord | undefined {
  return record?.repositoryId === id ? record : undefined;
}

/** A time in the future comes from a wrong clock, and delays nothing. */
export function rehearsalDueMs(last: RehearsalRecord | undefined, sinceMs: number, nowMs: number): number {
  const after = (ms: number, delayMs: number): number => (ms > nowMs + pauseMs ? 0 : ms + delayMs);
  if (!last) return after(sinceMs, pauseMs);
  return after(last.atMs, last.problem === undefined ? everyMs : pauseMs);
}

/** The last whole copy of some claims. `copies`: the oldest first. `draw`: a random number. */
export function sampleOfClaims(copies: readonly Copy[], draw: () => number): readonly Copy[] {
  const whole = copies.filter(({ tags, isIncomplete }) => tags.claim !== undefined && !isIncomplete);
  return [...new Map(whole.map((copy) => [copy.tags.claim, copy])).values()]
    .map((copy) => ({ copy, place: draw() }))
    .toSorted((a, b) => a.place - b.place)
    .slice(0, sampledClaims)
    .map(({ copy }) => copy);
}
