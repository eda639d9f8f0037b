import { deepFreeze, type JsonObject, type JsonValue } from '@trireme/base';
import { builtinTypes } from '@trireme/schema';
import { expect, test } from 'vitest';
import { applyJsonPatch } from './json-patch.ts';
import { patchSchema } from './patch-schema.ts';
import { applyStrategicMergePatch } from './strategic-merge-patch.ts';

const many = <T>(length: number, make: (i: number) => T): T[] => Array.from({ length }, (_, i) => make(i));
const nested = (depth: number): JsonValue => JSON.parse(`${'{"a":'.repeat(depth)}1${'}'.repeat(depth)}`);
const refused = (code: number): unknown => expect.objectContaining({ status: expect.objectContaining({ code }) });
const pod = patchSchema(builtinTypes, 'api.core.v1.Pod');

test.each<[string, JsonValue, number]>([
  ['an op that is no text', [{ op: { toString: 1 }, path: '' }], 422],
  ['a path that is no text', [{ op: 'add', path: { toString: 1 } }], 422],
  ['a deep value, as a webhook can send', [{ op: 'test', path: '/a', value: nested(20_000) }], 400],
  ['a deep result', many(2, (i) => ({ op: 'add', path: '/a'.repeat(1 + 900 * i), value: nested(900) })), 422],
  ['copies that double the depth', many(16, (i) => ({ op: 'copy', from: '/a', path: '/a'.repeat(1 + 2 ** i) })), 422],
])('a JSON patch with %s is refused', (_, patch, code) => {
  expect(() => applyJsonPatch({ a: nested(1) }, patch)).toThrow(refused(code));
});

test('a JSON patch changes neither its values nor the source of a copy', () => {
  const patch = deepFreeze([
    { op: 'add', path: '/a', value: { list: [1] } },
    { op: 'add', path: '/a/list/-', value: 2 },
    { op: 'copy', from: '/a', path: '/b' },
    { op: 'remove', path: '/b/list/0' },
  ]);
  expect(applyJsonPatch(deepFreeze({}), patch)).toEqual({ a: { list: [1, 2] }, b: { list: [2] } });
});

test('a JSON patch with the most operations changes a large map', () => {
  const large = Object.fromEntries(many(20_000, (i) => [`k${i}`, 1]));
  const removals = many(10_000, (i) => ({ op: 'remove', path: `/k${i}` }));
  expect(Object.keys(applyJsonPatch(large, removals) as JsonObject)).toHaveLength(10_000);
});

test('a strategic patch reads each merge key a few times', () => {
  let reads = 0;
  const container = (i: number): JsonObject => ({
    get name() {
      reads++;
      return `c${i}`;
    },
  });
  const patch = [...many(100, (i) => container(200 - i)), ...many(100, (i) => ({ name: `c${i}`, $patch: 'delete' }))];
  applyStrategicMergePatch({ spec: { containers: many(200, container) } }, { spec: { containers: patch } }, pod);
  expect(reads).toBeLessThan(3_000);
});

test('a strategic patch that merges one large list again and again is refused', () => {
  const containers = [{ name: 'c', env: many(100, (i) => ({ name: `${i}`.repeat(10_000) })) }];
  const patch = { spec: { containers: many(1_000, () => ({ name: 'c', env: [] })) } };
  expect(() => applyStrategicMergePatch({ spec: { containers } }, patch, pod)).toThrow(refused(413));
});
