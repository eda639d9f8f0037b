import { CodedError } from '@trireme/base';
import type { Clock } from '@trireme/ports';
import { planVolumeCopies, quickMs } from './plan-volume-copies.ts';

/** Runs the scheduled copies of a node as `planVolumeCopies` decides. */
export interface CopyQueue {
  /** Does nothing for a volume that waits or is being copied. */
  add(name: string): void;
  /** Ends the copy of a volume without a failure, or takes it out of the queue. */
  cancel(name: string): void;
  names(): readonly string[];
  /** Call it every few seconds. The end of a copy calls it too. */
  advance(intervalMs: number): void;
}

export interface CopyQueueDeps {
  readonly time: Pick<Clock, 'monotonic'>;
  copy(name: string, signal: AbortSignal): Promise<void>;
  fail(name: string, error: unknown): void;
}

export function createCopyQueue({ time, copy, fail }: CopyQueueDeps, signal: AbortSignal): CopyQueue {
  const waiting = new Set<string>();
  const slow = new Set<string>();
  const timeouts = new Map<string, number>();
  /** A stopped copy leaves at once: a restic that hangs in a read of a dying disk may never end. */
  const running = new Map<string, { readonly startMs: number; readonly stopper: AbortController }>();

  const stop = (name: string): void => {
    running.get(name)?.stopper.abort();
    running.delete(name);
  };

  const run = async (name: string, intervalMs: number): Promise<void> => {
    const [startMs, stopper] = [time.monotonic(), new AbortController()];
    waiting.delete(name);
    running.set(name, { startMs, stopper });
    const ended = AbortSignal.any([signal, stopper.signal]);
    try {
      await copy(name, ended);
      timeouts.delete(name);
    } catch (error) {
      if (!ended.aborted) fail(name, error);
    }
    if (ended.aborted) return;
    running.delete(name);
    if (time.monotonic() - startMs < quickMs) slow.delete(name);
    else slow.add(name);
    advance(intervalMs);
  };

  const advance = (intervalMs: number): void => {
    const plan = planVolumeCopies({
      intervalMs,
      waiting: [...waiting].map((name) => ({ name, isSlow: slow.has(name) })),
      running: [...running].map(([name, { startMs }]) => ({
        name,
        isSlow: slow.has(name),
        forMs: time.monotonic() - startMs,
        timeouts: timeouts.get(name) ?? 0,
      })),
    });
    for (const { name, why } of plan.stop) {
      stop(name);
      slow.add(name);
      waiting.add(name);
      if (why === 'makes-room') continue;
      timeouts.set(name, (timeouts.get(name) ?? 0) + 1);
      fail(name, new CodedError('too-slow', 'its copy did not end in time. The next attempt gets twice the time'));
    }
    for (const name of plan.start) void run(name, intervalMs);
  };

  return {
    add(name) {
      if (!running.has(name)) waiting.add(name);
    },
    cancel(name) {
      waiting.delete(name);
      stop(name);
    },
    names: () => [...waiting, ...running.keys()],
    advance,
  };
}
