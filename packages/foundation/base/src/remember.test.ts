import { expect, it } from 'vitest';
import { isRepeatedAt } from './remember.ts';

it.each([10, 100])('finds the repeated items among %i', (length) => {
  const items = Array.from({ length }, (_, i) => i % 7);
  expect(items.map((_, i) => isRepeatedAt(items, i))).toEqual(items.map((_, i) => i >= 7));
});
