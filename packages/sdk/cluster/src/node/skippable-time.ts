import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Time, Timer } from '@trireme/ports';

/** A real clock that can also be moved forward. */
export interface SkippableTime extends Time {
  /** Lets `ms` pass as fast as the CPU allows. Timers fire in their order, up to one step late. */
  skip(ms: number): Promise<void>;
}

interface Entry {
  readonly dueMs: number;
  readonly callback: () => void;
  timer: Timer;
}

/** Short enough for leases and heartbeats to be renewed in time. One jump would make all nodes and leaders expire. */
const stepMs = 2000;
/** The turns of the event loop in which the work of one step reaches the store and comes back. */
const turnsPerStep = 12;

export function createSkippableTime(real: Time): SkippableTime {
  const waiting = new Set<Entry>();
  let skippedMs = 0;
  const monotonic = (): number => real.monotonic() + skippedMs;
  const fire = (entry: Entry): void => {
    entry.timer.cancel();
    if (waiting.delete(entry)) entry.callback();
  };
  return {
    now: () => real.now() + skippedMs,
    monotonic,
    soon: real.soon,
    after(delayMs, callback) {
      const entry: Entry = { dueMs: monotonic() + delayMs, callback, timer: real.after(delayMs, () => fire(entry)) };
      waiting.add(entry);
      return {
        cancel() {
          waiting.delete(entry);
          entry.timer.cancel();
        },
      };
    },
    async skip(ms) {
      // Without timers, the cluster has ended.
      for (let leftMs = ms; leftMs > 0 && waiting.size > 0; leftMs -= stepMs) {
        skippedMs += Math.min(stepMs, leftMs);
        const nowMs = monotonic();
        for (const entry of [...waiting].filter(({ dueMs }) => dueMs <= nowMs).sort((a, b) => a.dueMs - b.dueMs))
          fire(entry);
        for (let turn = 0; turn < turnsPerStep; turn++) await nextTurn();
      }
      for (const entry of waiting) {
        entry.timer.cancel();
        entry.timer = real.after(entry.dueMs - monotonic(), () => fire(entry));
      }
    },
  };
}
