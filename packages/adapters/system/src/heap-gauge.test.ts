import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it } from 'vitest';

it('reports a shortage before the heap is full, and ignores garbage', () => {
  const script = `
    import { setImmediate as turn } from 'node:timers/promises';
    const { createHeapGauge } = await import(process.argv[1]);
    const gauge = createHeapGauge();
    const fill = () => Array.from({ length: 10_000 }, (_, i) => ({ i }));
    for (let i = 0; i < 500; i++) { fill(); await turn(); }
    const before = gauge.shortage;
    const kept = [];
    while (!gauge.shortage && kept.length < 1000) { kept.push(fill()); await turn(); }
    console.log(JSON.stringify({ before: before ?? null, then: gauge.shortage }));
  `;
  const flags = ['--max-old-space-size=60', '--max-semi-space-size=4', '--input-type=module'];
  const args = [...flags, '-e', script, join(import.meta.dirname, 'heap-gauge.ts')];
  const said = JSON.parse(execFileSync(process.execPath, args, { encoding: 'utf8', timeout: 60_000, stdio: 'pipe' }));
  expect(said.before).toBeNull();
  expect(said.then.limitMb).toBe(60);
  expect(said.then.usedMb).toBeGreaterThan(0.6 * said.then.limitMb);
  expect(said.then.usedMb).toBeLessThan(0.95 * said.then.limitMb);
});
