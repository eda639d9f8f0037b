import { hourMs, minuteMs } from '@trireme/base';

export interface CopyQueueFacts {
  readonly intervalMs: number;
  /** The volumes whose copy is due, in the order of their turn. `isSlow`: its last copy took longer than `quickMs`. */
  readonly waiting: readonly { readonly name: string; readonly isSlow: boolean }[];
  readonly running: readonly RunningCopy[];
}

export interface RunningCopy {
  readonly name: string;
  readonly isSlow: boolean;
  readonly forMs: number;
  /** How often in a row its copy has reached the time limit. */
  readonly timeouts: number;
}

export interface CopyQueuePlan {
  readonly start: readonly string[];
  /** 'makes-room': the volume waits again, among the slow ones. */
  readonly stop: readonly { readonly name: string; readonly why: 'too-slow' | 'makes-room' }[];
}

export const quickMs = minuteMs;
/** Each restic needs some hundred megabytes. One more place is for the quick copies. */
const slowPlaces = 2;
/** Ends a copy that hangs. It doubles each time, so that a large volume is copied in the end. */
const shortestLimitMs = 6 * hourMs;

/** Decides which copies of a node start and stop. Slow copies run beside the quick ones, so they never hold those up for long. */
export function planVolumeCopies({ intervalMs, waiting, running }: CopyQueueFacts): CopyQueuePlan {
  const isOverdue = ({ forMs, timeouts }: RunningCopy): boolean =>
    forMs > Math.max(intervalMs, shortestLimitMs) * 2 ** timeouts;
  const left = running.filter((copy) => !isOverdue(copy));
  const slow = left.filter(({ isSlow, forMs }) => isSlow || forMs >= quickMs).toSorted((a, b) => b.forMs - a.forMs);
  const quick = slow.length === left.length ? waiting.filter(({ isSlow }) => !isSlow).slice(0, 1) : [];
  const free = Math.max(0, slowPlaces - slow.length);
  return {
    start: [...quick, ...waiting.filter(({ isSlow }) => isSlow).slice(0, free)].map(({ name }) => name),
    stop: [
      ...running.filter(isOverdue).map(({ name }) => ({ name, why: 'too-slow' as const })),
      // The youngest loses the least work.
      ...(quick.length > 0 ? slow.slice(slowPlaces) : []).map(({ name }) => ({ name, why: 'makes-room' as const })),
    ],
  };
}
