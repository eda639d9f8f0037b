import { TaskGroup, withTimeout } from '@trireme/async';
import { createDeferred, messageOf } from '@trireme/base';
import type { World } from '@trireme/ports';
import { saveMemoryAtRest } from './save-memory-at-rest.ts';
import { untilEndSignal } from './world.ts';

/** The background tasks of a process. A task that fails ends the process with code 1, so that its supervisor starts it again. */
export interface ProcessTasks extends Pick<TaskGroup, 'start' | 'signal'> {
  /** Resolves with the reason to end: the name of a signal, or of a task that failed. */
  untilEnd(): Promise<string>;
  /** Stops the tasks and waits for them, but not for ever: a task may wait for a store that has no majority. */
  stop(): Promise<void>;
}

const stopMs = 5000;

/** Call it once in a process that runs for long. The process then also gives back memory at rest. */
export function createProcessTasks({ time, logger }: Pick<World, 'time' | 'logger'>): ProcessTasks {
  saveMemoryAtRest();
  const failed = createDeferred<string>();
  const group = new TaskGroup((task, error) => {
    logger.log('error', `cannot ${task}`, { error: messageOf(error) });
    process.exitCode = 1;
    failed.resolve(`failed to ${task}`);
  });
  return {
    signal: group.signal,
    start: (name, task) => group.start(name, task),
    untilEnd: () => Promise.race([untilEndSignal(), failed.promise]),
    stop: () => withTimeout(time, stopMs, group.stop(), () => logger.log('warn', 'some tasks did not stop in time')),
  };
}
