import { silentLogger, sleep } from '@trireme/ports';
import { createVirtualTime } from '@trireme/testkit';
import { expect, it } from 'vitest';
import { repeatTasks } from './periodic-task.ts';

it('runs tasks by one timer, skips the turns of a slow task, and waits for it at the end', async () => {
  const time = createVirtualTime();
  const controller = new AbortController();
  const starts: Record<string, number[]> = {};
  const task = (name: string, periodMs: number, work: () => Promise<void>) => ({
    name,
    periodMs,
    run() {
      starts[name] = [...(starts[name] ?? []), time.monotonic()];
      return work();
    },
  });
  const tasks = [
    task('slow', 1000, () => sleep(time, 2500)),
    task('rejects', 2000, () => Promise.reject(new Error('no'))),
    task('throws', 1500, () => {
      throw new Error('no');
    }),
  ];
  const ended = repeatTasks(time, silentLogger, tasks, controller.signal).then(time.monotonic);
  expect(time.pending).toBe(1);
  await time.advance(5000);
  controller.abort();
  await time.advance(5000);
  expect(starts).toEqual({ slow: [1000, 4000], rejects: [2000, 4000], throws: [1500, 3000, 4500] });
  expect(await ended).toBe(6500);
});
