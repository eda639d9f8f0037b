import { type Logger, silentLogger, sleep } from '@trireme/ports';
import { createVirtualTime } from '@trireme/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';
import { createProcessTasks } from './process-tasks.ts';

function setUp() {
  const time = createVirtualTime();
  const lines: string[] = [];
  const logger: Logger = {
    ...silentLogger,
    log: (level, message, fields) => lines.push(`${level} ${message} ${fields?.error ?? ''}`.trim()),
  };
  vi.spyOn(process, 'once').mockReturnValue(process);
  onTestFinished(() => {
    process.exitCode = undefined;
  });
  return { time, lines, tasks: createProcessTasks({ time, logger }) };
}

it('a task that fails is logged, and ends the process with an error', async () => {
  const { lines, tasks } = setUp();
  tasks.start('renew the keys', () => Promise.reject(new Error('no disk')));
  expect(await tasks.untilEnd()).toBe('failed to renew the keys');
  expect(lines).toEqual(['error cannot renew the keys no disk']);
  expect(process.exitCode).toBe(1);
});

it('the stop waits for tasks that clean up, and gives up on one that hangs', async () => {
  const { time, lines, tasks } = setUp();
  tasks.start('release', async (signal) => {
    await sleep(time, 60_000, signal);
    await sleep(time, 1000);
    lines.push('released');
  });
  tasks.start('hang', () => new Promise(() => undefined));
  const stopped = tasks.stop();
  await time.advance(5000);
  await stopped;
  expect(lines).toEqual(['released', 'warn some tasks did not stop in time']);
});
