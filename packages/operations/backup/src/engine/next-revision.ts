import { dayMs } from '@trireme/base';

const epochMs = Date.UTC(2025, 0);
/** More than a store can write. */
const revisionsPerMs = 100;
/** etcd's advice for Kubernetes. */
const fixedBump = 1_000_000_000;

const revisionAt = (unixMs: number): number => (Math.floor(unixMs) - epochMs) * revisionsPerMs;

/**
 * The first revision after any restore or recovery: above all that a client can have seen.
 *
 * It follows the clock, because a fixed step would repeat when the same data is restored twice. A clock that has not passed the
 * data is behind. The revision then lies a fixed step above the data, plus a part that still tells two restores apart: the age of
 * the snapshot, or else the time of day.
 *
 * `known`: the highest revision in the snapshot and in the data that it replaces. `takenAtMs`: the time of the snapshot.
 */
export function nextRevision(known: number, nowMs: number, takenAtMs = 0): number {
  const floor = Math.max(known, revisionAt(takenAtMs));
  if (revisionAt(nowMs) > floor) return revisionAt(nowMs);
  const hasAge = takenAtMs > epochMs && nowMs > takenAtMs;
  return floor + fixedBump + (hasAge ? revisionAt(nowMs) - revisionAt(takenAtMs) : Math.floor(nowMs) % dayMs);
}
