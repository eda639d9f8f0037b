import type { Clock } from '@trireme/ports';

/** A wall clock that is off by less than this is right. */
export const clockToleranceMs = 60_000;
/** After a jump, a clock must keep its new time for this long before it is believed. */
export const clockPatienceMs = 600_000;

/**
 * Returns the wall time. After a jump back, or if the clock is behind `leastMs`, it goes on from the time before instead, for
 * `clockPatienceMs`. A machine that boots with a wrong clock usually corrects it sooner.
 */
export function createSteadyClock(clock: Clock, leastMs: number): () => number {
  let [believedMs, believedAtMs] = [leastMs, clock.monotonic()];
  return () => {
    const [nowMs, monotonicMs] = [clock.now(), clock.monotonic()];
    const elapsedMs = monotonicMs - believedAtMs;
    if (nowMs < believedMs - clockToleranceMs && elapsedMs < clockPatienceMs) return believedMs + elapsedMs;
    believedMs = nowMs;
    believedAtMs = monotonicMs;
    return nowMs;
  };
}
