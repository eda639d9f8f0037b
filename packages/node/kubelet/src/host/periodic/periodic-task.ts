import { messageOf } from '@trireme/base';
import { type CancelSignal, type Logger, sleep, type Time } from '@trireme/ports';

/** A task that the kubelet repeats for the whole node. */
export interface PeriodicTask {
  /** For the log: 'rotate logs'. */
  readonly name: string;
  readonly periodMs: number;
  run(): Promise<void>;
}

/**
 * Runs each task after each of its periods, until the signal aborts. Tasks that are due together share one timer, because an idle
 * process spends most of its CPU time on waking up. A task that still runs misses its turn, and delays no other.
 */
export async function repeatTasks(
  time: Time,
  logger: Logger,
  tasks: readonly PeriodicTask[],
  signal: CancelSignal,
): Promise<void> {
  const startMs = time.monotonic();
  const elapsedMs = (): number => time.monotonic() - startMs;
  const plan = tasks.map((task) => ({ task, dueMs: task.periodMs }));
  const running = new Map<PeriodicTask, Promise<unknown>>();
  const start = (task: PeriodicTask): void => {
    const done = (): boolean => running.delete(task);
    const failed = (error: unknown): void => {
      done();
      logger.log('warn', `${task.name}: failed, and will be retried`, { error: messageOf(error) });
    };
    try {
      running.set(task, task.run().then(done, failed));
    } catch (error) {
      failed(error);
    }
  };
  for (;;) {
    const nextMs = Math.min(...plan.map(({ dueMs }) => dueMs));
    await sleep(time, nextMs - elapsedMs(), signal);
    if (signal.aborted) break;
    // A timer can fire a moment early.
    const nowMs = Math.max(nextMs, elapsedMs());
    for (const entry of plan) {
      const { task, dueMs } = entry;
      if (dueMs > nowMs) continue;
      entry.dueMs += task.periodMs * (1 + Math.floor((nowMs - dueMs) / task.periodMs));
      if (!running.has(task)) start(task);
    }
  }
  await Promise.all(running.values());
}
