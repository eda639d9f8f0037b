import { describe, expect, it } from 'vitest';
import { runSeeds } from '../run/run-seeds.ts';
import { describeSummary, summarize } from '../run/summary.ts';

/** Each has found a fault of the product. */
const further = [1166, 4611, 6383, 7023];
const seeds = Math.ceil(Number(process.env.TRIREME_SEEDS ?? 80) / 8);

describe('backups under faults', () => {
  it(`keep their guarantees in ${seeds} seeds`, async ({ signal }) => {
    const startedMs = performance.now();
    const tally = await runSeeds({ subject: 'backups', from: 1, seeds, further, workers: 1, signal });
    const again = (seed: number): string => `npm run simulate -- backups --seed ${seed} --trace`;
    const text = describeSummary(summarize(tally, []), (performance.now() - startedMs) / 1000, again);
    console.log(text);
    expect(tally.failures, text).toEqual([]);
    // Guards against a simulation without copies or risks, which would pass too.
    const events = ['backups', 'pod starts', 'verdicts at-risk', 'healed clusters'];
    expect(events.filter((name) => !tally.counts[name])).toEqual([]);
  });
});
