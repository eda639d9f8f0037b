import type { Timer, Timers } from '@trireme/ports';
import type { Lifecycle } from './lifecycle.ts';
import type { RunLoop } from './run-loop.ts';

/**
 * Lets a simulator save the ticks of a cluster in which nothing fails. All members must share it. While it is calm, they tick
 * forty times more slowly, which is the same protocol with longer timeouts.
 */
export interface Calm {
  isCalm(): boolean;
  /** Calls the listener when a calm ends. Returns a function that removes it. */
  onEnd(listener: () => void): () => void;
}

const calmFactor = 40;
const aloneFactor = 10;

export interface TickerDeps {
  readonly time: Timers;
  readonly lifecycle: Lifecycle;
  readonly loop: RunLoop;
}

export interface TickerOptions {
  readonly tickMs: number;
  readonly firstMs: number;
  readonly calm: Calm | undefined;
  /** True for a leader without other members. It sends no heartbeats, so it ticks slowly too. */
  readonly isAlone: () => boolean;
}

/** Ticks the parts in their order every `tickMs`, for the first time after `firstMs`, until the member stops. */
export function startTicker(
  { time, lifecycle, loop }: TickerDeps,
  { tickMs, firstMs, calm, isAlone }: TickerOptions,
  parts: readonly { tick(): void }[],
): void {
  let timer: Timer | undefined;
  const tickAll = (): void => {
    for (const part of parts) part.tick();
  };
  const schedule = (delayMs: number): void => {
    timer = time.after(delayMs, () => {
      if (lifecycle.isStopped) return;
      schedule(tickMs * (calm?.isCalm() ? calmFactor : isAlone() ? aloneFactor : 1));
      lifecycle.guard(tickAll);
      loop.wake();
    });
  };
  const stopListening = calm?.onEnd(() => {
    timer?.cancel();
    schedule(firstMs);
  });
  lifecycle.stopping.on(() => {
    timer?.cancel();
    stopListening?.();
  });
  schedule(firstMs);
}
