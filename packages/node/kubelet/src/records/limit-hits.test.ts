import { expect, it } from 'vitest';
import { trackHits } from './limit-hits.ts';

const run = { id: 'a', name: 'app', startedAtMs: 0 };
const hits = { periods: 100, throttledPeriods: 90, oomKills: 2 };

it('dates each rise of a counter, over the runs of a container', () => {
  const first = trackHits(undefined, run, hits, 1000);
  const calm = trackHits(first, run, { ...hits, periods: 200 }, 2000);
  expect(calm.evidence).toEqual(first.evidence);
  expect(trackHits(calm, { ...run, id: 'b' }, hits, 3000).evidence).toMatchObject({
    memoryKills: { count: 4, firstMs: 1000, lastMs: 3000 },
    throttling: { percent: 90, lastMs: 3000 },
  });
});

it('does not take the counts of an old container for new ones', () => {
  expect(trackHits(undefined, run, hits, 3_600_000).evidence).toEqual({ name: 'app' });
});
