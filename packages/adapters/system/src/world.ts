import type { World } from '@trireme/ports';
import { createLineLogger } from './line-logger.ts';
import { createSystemRandom } from './system-random.ts';
import { createSystemTime } from './system-time.ts';
import { withoutRepeats } from './without-repeats.ts';

/** The real clock and randomness. Log lines go to standard error. */
export function createSystemWorld(level: 'debug' | 'info' | 'warn' | 'error' = 'info'): World {
  const time = createSystemTime();
  // A log file on a full disk loses lines, and must not end the process.
  if (process.stderr.listenerCount('error') === 0) process.stderr.on('error', () => undefined);
  const write = (line: string): void => void process.stderr.write(line);
  const logger = createLineLogger({ level, format: 'text', now: time.now, write });
  return {
    time,
    random: createSystemRandom(),
    logger: level === 'debug' ? logger : withoutRepeats(logger, time),
  };
}

/** Resolves with the name of the signal that asks this process to end. */
export function untilEndSignal(): Promise<'SIGTERM' | 'SIGINT'> {
  return new Promise((resolve) => {
    process.once('SIGTERM', resolve);
    process.once('SIGINT', resolve);
  });
}
