import { describe, expect, it } from 'vitest';
import { runSeeds } from './run/run-seeds.ts';
import { describeSummary, summarize } from './run/summary.ts';
import { faultNames, simulate } from './simulate.ts';

/** docs/internals/simulation-calibration.md says how many seeds each planted bug needs. */
const seeds = Number(process.env.TRIREME_SEEDS ?? 80);

describe('a simulated cluster under faults', () => {
  it(`keeps its guarantees in ${seeds} seeds`, async ({ signal }) => {
    const startedMs = performance.now();
    const tally = await runSeeds({ from: 1, seeds, signal });
    const again = (seed: number): string => `npm run simulate -- --seed ${seed} --trace`;
    const text = describeSummary(summarize(tally, faultNames), (performance.now() - startedMs) / 1000, again);
    console.log(text);
    expect(
      tally.failures.map(({ seed }) => seed),
      text,
    ).toEqual([]);
    expect(tally.seeds).toBe(seeds);
    // Guards against a simulation without operations or faults, which would pass too.
    expect(tally.counts.operations ?? 0).toBeGreaterThan(20 * seeds);
    expect(tally.counts['crash-point'] ?? 0).toBeGreaterThan(seeds / 10);
    expect(tally.counts.repairs ?? 0).toBeGreaterThan(seeds / 100);
    expect(tally.counts['entries under an alarm'] ?? 0).toBeGreaterThan(seeds / 10);
  });

  it('runs the same for the same seed, event by event', async () => {
    for (const seed of [7, 77]) {
      const [first, second] = [await simulate(seed), await simulate(seed)];
      expect(second).toEqual(first);
      expect(first.digest).not.toBe((await simulate(seed + 1)).digest);
    }
  });
});
