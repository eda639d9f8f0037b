import { describe, expect, it } from 'vitest';
import { runSeeds } from '../run/run-seeds.ts';
import { describeSummary, summarize } from '../run/summary.ts';
import { faultNames } from './simulate.ts';

const seeds = Number(process.env.TRIREME_SEEDS ?? 80);
/** Each finds a planted bug that the first 80 seeds miss. */
const further = [141, 152, 353].filter((seed) => seed > seeds);

describe('the whole control plane under faults', () => {
  it(`keeps its guarantees in ${seeds} seeds`, async ({ signal }) => {
    const startedMs = performance.now();
    // One process, because each takes ten seconds to warm up.
    const tally = await runSeeds({ subject: 'control-plane', from: 1, seeds, further, workers: 1, signal });
    const again = (seed: number): string => `npm run simulate -- control-plane --seed ${seed} --trace`;
    const text = describeSummary(summarize(tally, faultNames), (performance.now() - startedMs) / 1000, again);
    console.log(text);
    expect(tally.failures, text).toEqual([]);
    expect(tally.seeds).toBe(seeds + further.length);
    // Guards against a simulation without pods or faults, which would pass too.
    expect(tally.counts['container starts']).toBeGreaterThan(2 * seeds);
    expect([...faultNames, 'failovers'].filter((name) => !tally.counts[name])).toEqual([]);
  });
});
