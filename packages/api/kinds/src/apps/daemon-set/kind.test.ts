import type { DaemonSet } from '@trireme/schema/types/apps/v1';
import type { PodTemplateSpec } from '@trireme/schema/types/core/v1';
import { describe, expect, test } from 'vitest';
import { type Change, created, createFindings, rowOf, withChange, withChanges } from '../../../test/findings.ts';
import { daemonSetKind } from './kind.ts';

const metadata = { name: 'web', namespace: 'default', creationTimestamp: '2026-01-01T00:00:00Z' };
const selector = { matchLabels: { app: 'web' } };
const template: PodTemplateSpec = {
  metadata: { name: '', labels: { app: 'web' } },
  spec: { containers: [{ name: 'web', image: 'nginx:1' }] },
};
const daemonSet: DaemonSet = { apiVersion: 'apps/v1', kind: 'DaemonSet', metadata, spec: { selector, template } };
const nowMs = Date.parse('2026-01-01T00:03:00Z');

describe('DaemonSet', () => {
  test('accepts a valid object and shows its columns', () => {
    expect(createFindings(daemonSetKind, daemonSet)).toEqual([]);
    const stored = created(daemonSetKind, daemonSet);
    expect(stored.spec.updateStrategy).toEqual({
      type: 'RollingUpdate',
      rollingUpdate: { maxUnavailable: 1, maxSurge: 0 },
    });
    expect(rowOf(daemonSetKind, stored, nowMs)).toMatchObject({ Desired: 0, Ready: 0, 'Node Selector': '<none>' });
  });

  test.each<[Change, ...string[]]>([
    [['spec/selector', {}], 'spec.selector: Invalid value: {}: empty selector is invalid for daemonset'],
    [
      ['spec/updateStrategy', { rollingUpdate: { maxUnavailable: 0 } }],
      'spec.updateStrategy.rollingUpdate.maxUnavailable: Required value: cannot be 0 when maxSurge is 0',
    ],
    [
      ['spec/updateStrategy', { type: 'Never' }],
      'spec.updateStrategy: Unsupported value: "Never": supported values: "RollingUpdate", "OnDelete"',
    ],
  ])('rejects %j', (change, ...messages) => {
    expect(createFindings(daemonSetKind, withChange(daemonSet, change))).toEqual(messages);
  });
});

test('warns of its template only if the template changed', () => {
  const place = 'spec/template/spec/hostAliases';
  const old = withChanges(daemonSet, [
    ['metadata/generation', 1],
    [place, [{ ip: '::1' }, { ip: '::1' }]],
  ]);
  const slower = withChanges(old, [
    ['metadata/generation', 2],
    ['spec/minReadySeconds', 5],
  ]);
  const changed = withChanges(slower, [['spec/template/spec/hostNetwork', true]]);
  const count = (set: typeof old): unknown => daemonSetKind.warnings?.(set, old).length;
  expect([count(slower), count(changed)]).toEqual([0, 1]);
});

test('an annotation counts the changes of the template, whatever a client sends', () => {
  const generationOf = (set: DaemonSet | undefined) =>
    set?.metadata.annotations?.['deprecated.daemonset.template.generation'];
  const first = created(daemonSetKind, daemonSet);
  const update = (old: DaemonSet, ...changes: Change[]) =>
    daemonSetKind.prepareForUpdate?.(withChanges(old, changes), old);
  const newImage: Change = ['spec/template/spec/containers/0/image', 'nginx:2'];
  expect(generationOf(first)).toBe('1');
  expect(generationOf(update(first, ['metadata/annotations', {}], ['spec/minReadySeconds', 5]))).toBe('1');
  expect(generationOf(update(first, newImage))).toBe('2');
  expect(update(daemonSet)).toEqual(daemonSet);
  expect(generationOf(update(daemonSet, newImage))).toBe('1');
});
