import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { expect, it, onTestFinished } from 'vitest';
import { busyGrowthPercent } from './save-memory-at-rest.ts';

it('gives back the garbage of a burst', async () => {
  const script = `
    const { saveMemoryAtRest } = await import(process.argv[1]);
    saveMemoryAtRest();
    const kept = [];
    for (let i = 0; i < 150_000; i++)
      kept[i % 20_000] = JSON.parse(JSON.stringify({ metadata: { name: 'p' + i, labels: { a: 'b' + i } }, image: 'x'.repeat(50) + i }));
    const report = () => console.log(process.memoryUsage().rss / 2 ** 20, kept.length);
    report();
    setInterval(report, 1000);
  `;
  // The first flag is that of a server. The second shortens V8's first wait; left alone, it still keeps the memory for 100 s.
  const flags = ['--max-semi-space-size=16', '--gc-memory-reducer-start-delay-ms=1000', '--input-type=module'];
  const child = spawn(process.execPath, [...flags, '-e', script, join(import.meta.dirname, 'save-memory-at-rest.ts')]);
  onTestFinished(() => void child.kill());
  const residentMb: number[] = [];
  createInterface(child.stdout).on('line', (line) => residentMb.push(Number.parseFloat(line)));

  await expect.poll(() => (residentMb[0] ?? 0) - (residentMb.at(-1) ?? 0)).toBeGreaterThan(30);
});

it('lets a busy heap grow by about 100 MiB, and a large one by 60 %', () => {
  expect([10, 50, 100, 200, 400].map((mib) => busyGrowthPercent(mib * 2 ** 20))).toEqual([200, 200, 100, 60, 60]);
});
