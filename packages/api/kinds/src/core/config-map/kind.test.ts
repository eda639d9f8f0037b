import type { ConfigMap } from '@trireme/schema/types/core/v1';
import { describe, expect, test } from 'vitest';
import { type Change, createFindings, rowOf, updateFindings, withChanges } from '../../../test/findings.ts';
import { configMapKind } from './kind.ts';

const nowMs = Date.parse('2026-01-01T00:10:00Z');
const metadata = { name: 'x', namespace: 'default', creationTimestamp: '2026-01-01T00:00:00Z' };
const sealed = 'field is immutable when `immutable` is set';
const tooLarge = 'Too long: may not be more than 1048576 bytes';

describe('ConfigMap', () => {
  const map: ConfigMap = { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { key: 'value' } };

  test('accepts a valid object and shows its columns', () => {
    expect(createFindings(configMapKind, map)).toEqual([]);
    expect(rowOf(configMapKind, map, nowMs)).toEqual({ Name: 'x', Data: 1, Age: '10m' });
  });

  test('accepts keys that every JavaScript object inherits', () => {
    expect(createFindings(configMapKind, { ...map, data: { constructor: 'a', toString: 'b' } })).toEqual([]);
  });

  test.each<[readonly Change[], ...string[]]>([
    [[['binaryData', { key: '' }]], 'data[key]: Invalid value: "key": duplicate of key present in binaryData'],
    [[['data', { key: 'x'.repeat(2 ** 20 + 1) }]], `[]: ${tooLarge}`],
    [[['data', { '..': '' }]], `data[..]: Invalid value: "..": must not be '..'`],
  ])('rejects %o', (changes, ...messages) => {
    expect(createFindings(configMapKind, withChanges(map, changes))).toEqual(messages);
  });

  test('does not change if it is immutable', () => {
    const old = withChanges(map, [['immutable', true]]);
    expect(updateFindings(configMapKind, withChanges(old, [['data/key', 'b']]), old)).toEqual([
      `data: Forbidden: ${sealed}`,
    ]);
    expect(updateFindings(configMapKind, map, old)).toEqual([`immutable: Forbidden: ${sealed}`]);
  });
});
