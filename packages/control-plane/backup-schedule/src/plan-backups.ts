export interface ScheduleFacts {
  readonly nowMs: number;
  /** 0: this member saves no backups. */
  readonly intervalMs: number;
  /** Of this member's backups, the oldest first. */
  readonly takenAtMs: readonly number[];
  /** The rest of the pause after the start, or after a failure. */
  readonly savePauseMs: number;
  /** The time until the repository is opened again. Absent without one. */
  readonly openInMs?: number | undefined;
  /** Absent unless the repository is open, and this cluster may write to it. */
  readonly copy?: CopyFacts | undefined;
  /** Absent unless this member leads, and the repository is open. */
  readonly rehearseInMs?: number | undefined;
}

export interface CopyFacts {
  /** The time of the backup that may be copied: it was saved with a majority, from this store, with the present passphrase. */
  readonly usableMs: number | undefined;
  /** The time of the last backup that reached this repository. */
  readonly copiedMs: number | undefined;
  readonly pauseMs: number;
}

export type ScheduleStep =
  | { readonly type: 'open' | 'copy' | 'save' | 'rehearse' }
  | { readonly type: 'wait'; readonly ms: number };

/** Short enough to notice a clock that was set, or a laptop that slept. */
const longestWaitMs = 60_000;
const never = Number.POSITIVE_INFINITY;

/** The next step. A copy that fails is repeated without a new backup, which would push the older ones out. */
export function planBackups(facts: ScheduleFacts): ScheduleStep {
  const { nowMs, intervalMs, takenAtMs, savePauseMs, copy, openInMs = never, rehearseInMs = never } = facts;
  const newestMs = newestBefore(takenAtMs, nowMs);
  const isUsable = newestMs !== undefined && (!copy || copy.usableMs === newestMs);
  const saveInMs = intervalMs === 0 ? never : Math.max(savePauseMs, isUsable ? newestMs + intervalMs - nowMs : 0);
  const copyInMs = copy && isUsable && newestMs !== copy.copiedMs ? copy.pauseMs : never;
  if (openInMs <= 0) return { type: 'open' };
  if (copyInMs <= 0) return { type: 'copy' };
  // Before the save, which a short interval makes due at every turn.
  if (rehearseInMs <= 0) return { type: 'rehearse' };
  if (saveInMs <= 0) return { type: 'save' };
  return { type: 'wait', ms: Math.min(openInMs, copyInMs, rehearseInMs, saveInMs, longestWaitMs) };
}

/** Backups from the future were taken under a wrong clock, or the clock is wrong now. They say nothing about the present. */
export function newestBefore(takenAtMs: readonly number[], nowMs: number): number | undefined {
  return takenAtMs.findLast((ms) => ms <= nowMs);
}

/** The backups to delete. Past and future are counted apart, so that a wrong clock deletes neither the newest nor the good ones. */
export function backupsToPrune(takenAtMs: readonly number[], keep: number, nowMs: number): readonly number[] {
  const [past, future] = [takenAtMs.filter((ms) => ms <= nowMs), takenAtMs.filter((ms) => ms > nowMs)];
  return [...past.slice(0, -keep), ...future.slice(0, -keep)];
}

const reserveBytes = 256 << 20;

/** The free space that a backup needs: itself, its decrypted copy during the check, and room for the store to go on. */
export function neededBytes(storeBytes: number): number {
  return 2 * storeBytes + reserveBytes;
}
