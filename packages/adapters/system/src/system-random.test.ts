import { expect, it } from 'vitest';
import { createSystemRandom } from './system-random.ts';

it('returns floats from each tenth of 0 to 1, and none outside', () => {
  const { float } = createSystemRandom();
  const tenths = new Set(Array.from({ length: 5000 }, () => Math.floor(float() * 10)));
  expect([...tenths].sort()).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8, 9]);
});
