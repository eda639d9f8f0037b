import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it } from 'vitest';

it('keeps the young generation of a busy process with a small heap below its limit', () => {
  const script = `
    import { setImmediate as turn } from 'node:timers/promises';
    import { getHeapSpaceStatistics } from 'node:v8';
    (await import(process.argv[1])).growYoungWithHeap();
    const kept = [];
    for (let i = 0; i < 1000; i++) { kept[i % 20] = JSON.parse('[' + '{"a":1},'.repeat(5000) + '0]'); await turn(); }
    console.log(getHeapSpaceStatistics().find((space) => space.space_name === 'new_space').space_size / 2 ** 20);
  `;
  const args = [
    '--max-semi-space-size=64',
    '--input-type=module',
    '-e',
    script,
    join(import.meta.dirname, 'young-generation.ts'),
  ];
  expect(Number(execFileSync(process.execPath, args, { encoding: 'utf8', timeout: 60_000 }))).toBeLessThan(40);
});
