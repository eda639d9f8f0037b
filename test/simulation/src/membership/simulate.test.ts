import { describe, expect, it } from 'vitest';
import { runSeeds } from '../run/run-seeds.ts';
import { describeSummary, summarize } from '../run/summary.ts';
import { faultNames, simulate } from './simulate.ts';

const seeds = Number(process.env.TRIREME_SEEDS ?? 80);

describe('membership under faults', () => {
  it(`keeps its guarantees in ${seeds} seeds`, async ({ signal }) => {
    const startedMs = performance.now();
    const tally = await runSeeds({ subject: 'membership', from: 1, seeds, workers: 1, signal });
    const again = (seed: number): string => `npm run simulate -- membership --seed ${seed} --trace`;
    const text = describeSummary(summarize(tally, faultNames), (performance.now() - startedMs) / 1000, again);
    console.log(text);
    expect(tally.failures, text).toEqual([]);
    // Guards against a simulation without faults or rotations, which would pass too.
    const rotations = ['authorities', 'service-account-key', 'encryption'].map((subject) => `rotations of ${subject}`);
    expect(
      [...faultNames, ...rotations, 'two rotations at once', 'renewals of the node'].filter(
        (name) => !tally.counts[name],
      ),
    ).toEqual([]);
  });

  it('repeats a seed, event by event', async () => {
    const [first, other, again] = [await simulate(1), await simulate(2), await simulate(1)];
    expect(again).toEqual(first);
    expect(other.digest).not.toBe(first.digest);
  });
});
