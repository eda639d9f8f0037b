import type { JsonObject } from '@trireme/base';
import { expect, it } from 'vitest';
import { reverted } from './reverted.ts';

const env = (...pairs: string[]) => ({ env: pairs.map((pair) => ({ name: pair[0] ?? '', value: pair.slice(1) })) });

it.each<[string, JsonObject, JsonObject, JsonObject, JsonObject]>([
  ['a changed field, beside a later change', { a: 1, b: 1 }, { a: 2, b: 1 }, { a: 2, b: 3 }, { a: 1, b: 3 }],
  ['a field that was changed again', { a: 1 }, { a: 2 }, { a: 3 }, { a: 1 }],
  ['an added part as a whole', {}, { probe: { port: 1 } }, { probe: { port: 1, path: '/' } }, {}],
  ['an added label alone', {}, { labels: { a: '1' } }, { labels: { a: '1', b: '2' } }, { labels: { b: '2' } }],
  ['an item of a list, beside a later item', env('A1'), env('A2'), env('A2', 'B1'), env('A1', 'B1')],
  ['a removed item at its place', env('A1', 'B1'), env('B1'), env('B1'), env('A1', 'B1')],
  ['a list without names as a whole', { args: ['a'] }, { args: ['b'] }, { args: ['b', 'c'] }, { args: ['a'] }],
])('reverts %s', (_, before, after, current, expected) => {
  const object = (spec: JsonObject, resourceVersion: string) => ({
    metadata: { resourceVersion },
    spec,
    status: { resourceVersion },
  });
  expect(reverted(object(before, '1'), object(after, '2'), object(current, '3'))).toEqual(object(expected, '3'));
});
