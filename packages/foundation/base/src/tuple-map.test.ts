import { expect, it } from 'vitest';
import { TupleMap } from './tuple-map.ts';

it('keeps one value for each key, also for keys that would join to the same text', () => {
  const map = new TupleMap((key) => ({ key }));
  const keys = [[], [''], ['ab'], ['a', 'b'], ['a'], ['ab', '']];
  const values = keys.map((key) => map.at(key));
  expect(values.map(({ key }) => key)).toEqual(keys);
  for (const [at, key] of keys.entries()) expect(map.at([...key])).toBe(values[at]);
});
