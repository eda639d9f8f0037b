import { expect, it } from 'vitest';
import { createRateLimiter } from './rate-limiter.ts';

const limits = { rates: [{ perSecond: 2, burst: 2 }], maxOpenRequests: undefined, exemptRanges: [] };

it('lets a burst pass, and then the rate; refused requests do not count', () => {
  const limiter = createRateLimiter();
  const passed = [0, 0, 0, 0, 499, 500, 500, 9000, 9000, 9000, 9000].filter((nowMs) =>
    limiter.enter('a', limits, nowMs),
  );
  expect(passed).toEqual([0, 0, 0, 500, 9000, 9000, 9000]);
});

it('keeps limiting an active client while it forgets others', () => {
  const limiter = createRateLimiter(4);
  const passed = Array.from(
    { length: 20 },
    (_, at) => limiter.enter(`other ${at}`, limits, 0) && limiter.enter('a', limits, 0),
  );
  expect(passed.filter(Boolean)).toHaveLength(3);
});
