import { describe, expect, it } from 'vitest';
import { runSeeds } from '../run/run-seeds.ts';
import { describeSummary, summarize } from '../run/summary.ts';

const seeds = Math.ceil(Number(process.env.TRIREME_SEEDS ?? 80) / 8);

describe('replicated volumes under faults', () => {
  it(`keep their guarantees in ${seeds} seeds`, async ({ signal }) => {
    const startedMs = performance.now();
    const tally = await runSeeds({ subject: 'replicas', from: 1, seeds, workers: 1, signal });
    const again = (seed: number): string => `npm run simulate -- replicas --seed ${seed} --trace`;
    const text = describeSummary(summarize(tally, []), (performance.now() - startedMs) / 1000, again);
    console.log(text);
    expect(tally.failures, text).toEqual([]);
    // Guards against a simulation without writes or takeovers, which would pass too.
    const events = ['acknowledged writes', 'resyncs', 'failovers', 'healed volumes'];
    expect(events.filter((name) => !tally.counts[name])).toEqual([]);
  });
});
