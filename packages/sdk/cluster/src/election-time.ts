import type { Time, Timer } from '@trireme/ports';
import type { MemberDeps } from '@trireme/store';

/** A leader then renews its Lease every 12 s, so the Lease of 15 s stays valid for those who read it by the usual clock. */
const calmFactor = 6;

interface Waiting {
  readonly dueMs: number;
  readonly callback: () => void;
  timer?: Timer;
}

/**
 * The clock of a member's leader elections. Its monotonic time and its timers run slowly while the cluster is calm, and at the usual
 * rate from the end of a calm on.
 */
export function createElectionTime(time: Time, calm: NonNullable<MemberDeps['calm']>): Time {
  const waiting = new Set<Waiting>();
  let pace = { factor: 1, sinceMs: 0, elapsedMs: 0 };
  const monotonic = (): number => pace.elapsedMs + (time.monotonic() - pace.sinceMs) / pace.factor;
  const schedule = (entry: Waiting): void => {
    entry.timer?.cancel();
    const leftMs = (entry.dueMs - monotonic()) * pace.factor;
    // If a short rest were rounded to 0, a caller that sleeps until a deadline would never reach it.
    entry.timer = time.after(leftMs > 0 ? Math.max(1, Math.round(leftMs)) : 0, () => {
      waiting.delete(entry);
      entry.callback();
    });
  };
  const setFactor = (factor: number): void => {
    if (factor === pace.factor) return;
    pace = { factor, sinceMs: time.monotonic(), elapsedMs: monotonic() };
    for (const entry of waiting) schedule(entry);
  };
  calm.onEnd(() => setFactor(1));
  return {
    now: time.now,
    monotonic,
    after(delayMs, callback) {
      if (calm.isCalm()) setFactor(calmFactor);
      const entry: Waiting = { dueMs: monotonic() + delayMs, callback };
      waiting.add(entry);
      schedule(entry);
      return {
        cancel() {
          waiting.delete(entry);
          entry.timer?.cancel();
        },
      };
    },
  };
}
