import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { Histogram } from './histogram.ts';
import { measureWindow, sleep } from './window.ts';

it('a side counts only while its partner does', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'partners-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const start = (own: string, other: string, until?: Promise<void>) => {
    const partners = { own: join(directory, own), other: join(directory, other) };
    const counts = { latency: new Histogram(), errors: 0, counting: false };
    void measureWindow({ warmMs: 0, measureMs: 600_000, until, partners }, { pids: [], idlePids: [] }, counts);
    return counts;
  };
  const early = start('early', 'late');
  await sleep(50);
  expect(early.counting).toBe(false);
  const exhausted = Promise.withResolvers<void>();
  const late = start('late', 'early', exhausted.promise);
  await expect.poll(() => [early.counting, late.counting]).toEqual([true, true]);
  exhausted.resolve();
  await expect.poll(() => [early.counting, late.counting]).toEqual([false, false]);
});
