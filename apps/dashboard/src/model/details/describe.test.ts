import type { ApiObject } from '@trireme/schema';
import { expect, it } from 'vitest';
import { describe } from './describe.ts';
import { permissionsOf } from './permissions.ts';
import { general, labelOf } from './value.ts';

// test/dashboard compares every kind with kubectl.
const unfolded = (value: unknown): string =>
  JSON.stringify(value, (key, each) => (key === 'open' ? each() : each)) ?? '';

it.each([
  ['hostIPs', 'Host IPs'],
  ['podCIDR', 'Pod CIDR'],
  ['dnsPolicy', 'DNS policy'],
  ['nonResourceURLs', 'Non resource URLs'],
  ['example.com/myKey', 'example.com/myKey'],
])('labels %s as %s', (key, label) => expect(labelOf(key)).toBe(label));

it.each<[unknown, string]>([
  [{ paused: false }, 'false'],
  [{ replicas: 0 }, '"0"'],
  [{ emptyDir: {} }, 'Empty dir'],
  [{ size: 2n ** 62n }, '4611686018427387904'],
  [[null, [['deep']], 1], 'deep'],
  [{ selector: { matchExpressions: 'odd' } }, 'odd'],
  [{ labels: { myKey: 'a' } }, 'myKey=a'],
  [{ conditions: ['odd', { type: 'Ready', message: { a: 'b' } }] }, 'odd'],
  [{ list: [`${'x'.repeat(3000)}end`] }, 'xend'],
])('shows any status of a custom resource: %#', (status, part) => {
  expect(
    unfolded(describe({ apiVersion: 'example.com/v1', kind: 'Pod', metadata: { name: 'a' }, status } as ApiObject)),
  ).toContain(part);
  expect(unfolded(general(status))).toContain(part);
});

it('has no value of a Secret', () => {
  const annotations = { 'kubectl.kubernetes.io/last-applied-configuration': 'hidden' };
  const secret = {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 'a', annotations },
    data: { 'tls.crt': 'hidden' },
  };
  expect(unfolded(describe(secret))).not.toContain('hidden');
});

it.each([
  [{ kind: 'ServiceAccount', name: 'web' }, true],
  [{ kind: 'ServiceAccount', name: 'web', namespace: 'other' }, false],
  [{ kind: 'User', name: 'system:serviceaccount:shop:web' }, true],
  [{ kind: 'User', name: 'web' }, false],
  [{ kind: 'Group', name: 'system:serviceaccounts:shop' }, true],
  [{ kind: 'Group', name: 'system:serviceaccounts:other' }, false],
  [{ kind: 'Group', name: 'system:authenticated' }, true],
])('gives a service account the role of %j: %s', (subject, isGiven) => {
  const roleIn = (namespace: string) => ({
    kind: 'Role',
    metadata: { namespace, name: 'a' },
    rules: [{ verbs: [`verb-of-${namespace}`] }],
  });
  const binding = { metadata: { namespace: 'shop' }, roleRef: { kind: 'Role', name: 'a' }, subjects: [subject] };
  const value = permissionsOf('system:serviceaccount:shop:web').valueFor([
    roleIn('other'),
    roleIn('shop'),
    binding,
  ] as never);
  expect(unfolded(value).includes('verb-of-shop')).toBe(isGiven);
});
