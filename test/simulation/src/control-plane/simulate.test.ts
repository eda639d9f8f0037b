import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, it } from 'vitest';
import { runSeeds, simulationFlags } from '../run/run-seeds.ts';
import { describeSummary, summarize } from '../run/summary.ts';
import { controlPlaneBugs } from './planted-bugs.ts';
import { faultNames, simulate } from './simulate.ts';

const seeds = Number(process.env.TRIREME_SEEDS ?? 80);

async function command(signal: AbortSignal, ...args: readonly string[]): Promise<string> {
  const line = [...simulationFlags['control-plane'], join(import.meta.dirname, '../cli.ts'), 'control-plane', ...args];
  const run = promisify(execFile)(process.execPath, line, { signal, maxBuffer: 64 << 20 });
  const { stdout, stderr } = await run.catch((failed: Awaited<typeof run>) => failed);
  return stdout + stderr;
}

describe('the whole control plane under faults', { timeout: 3_600_000 }, () => {
  it(`keeps its guarantees in ${seeds} seeds`, async ({ signal }) => {
    const startedMs = performance.now();
    // One process, because each takes ten seconds to warm up.
    const tally = await runSeeds({ subject: 'control-plane', from: 1, seeds, workers: 1, signal });
    const again = (seed: number): string => `npm run simulate -- control-plane --seed ${seed} --trace`;
    const text = describeSummary(summarize(tally, faultNames), (performance.now() - startedMs) / 1000, again);
    console.log(text);
    expect(tally.failures, text).toEqual([]);
    expect(tally.seeds).toBe(seeds);
    // Guards against a simulation without pods or faults, which would pass too.
    expect(tally.counts['container starts']).toBeGreaterThan(2 * seeds);
    expect([...faultNames, 'failovers'].filter((name) => !tally.counts[name])).toEqual([]);
  });

  it('finds a planted bug with each checker', async ({ signal }) => {
    const output = await command(signal, '--calibrate', '--aimed', '--seeds', '100');
    console.log(output);
    expect(output).not.toContain('NOT FOUND');
    for (const { checker } of controlPlaneBugs) expect(output).toMatch(new RegExp(`: \\d+ seeds, ${checker}$`, 'm'));
  });

  it('replays a seed in another process, event by event', async ({ signal }) => {
    const other = await simulate(3);
    const lines: string[] = [];
    const { digest } = await simulate(4, { trace: (line) => lines.push(line) });
    const replay = await command(signal, '--seed', '4', '--trace');
    expect(lines.length).toBeGreaterThan(200);
    expect(replay).toContain(lines.join('\n'));
    expect(replay).toContain(`digest ${digest}`);
    expect(other.digest).not.toBe(digest);
  });
});
