import type { Node } from '@trireme/schema/types/core/v1';
import { expect, it } from 'vitest';
import { extraRangesProblem, rangeChangeProblem } from './extra-pod-ranges.ts';

const dual = '10.244.0.0/16,fd00:10:244::/56';

it.each([
  [dual, '', 'fits'],
  [dual, '10.245.0.0/16,fd00:10:245::/56,10.246.0.0/16', 'fits'],
  [dual, '10.244.0.0/15', 'overlaps 10.244.0.0/16, a range of pods'],
  [dual, '10.96.3.0/24', 'overlaps 10.96.0.0/16, a range of Services'],
  [dual, '10.245.0.0/16,10.245.1.0/24', 'overlaps 10.245.0.0/16'],
  [dual, 'fd01:10:244::/56', 'must differ from fd00:10:244::/56'],
  ['10.244.0.0/16', 'fd00:10:245::/56', 'is IPv6'],
])('%s with %s: %s', (podCidr, extra, expected) => {
  expect(extraRangesProblem(extra, { podCidr, serviceCidr: '10.96.0.0/16' }) ?? 'fits').toContain(expected);
});

const [old, present] = ['v1.36.0+trireme-0.3.0-abc', 'v1.37.0+trireme-0.4.0-abc'];

it.each([
  ['10.1.0.0/16,10.3.0.0/16', present, 'works'],
  ['10.0.0.0/14', present, 'works'],
  ['10.2.0.0/16', present, 'has its pods in 10.1.0.0/16'],
  ['10.1.0.0/23', present, 'has its pods in 10.1.0.0/16'],
  ['', present, 'has its pods in 10.1.0.0/16'],
  ['10.1.0.0/16,192.168.0.0/16', present, 'contains 192.168.1.5'],
  ['10.1.0.0/16,10.3.0.0/16', old, 'runs a release before'],
  ['10.1.0.0/16', old, 'works'],
  ['10.1.0.0/16,10.3.0.0/16', 'v1.35.2', 'works'],
  ['10.1.0.0/16,10.3.0.0/16', '', 'works'],
])('a change to %s beside a kubelet %s: %s', (after, kubeletVersion, expected) => {
  const addresses = [
    { type: 'InternalIP', address: '192.168.1.5' },
    { type: 'Hostname', address: 'a' },
  ];
  const status = { addresses, nodeInfo: { kubeletVersion } };
  const node = { metadata: { name: 'a' }, spec: { podCIDRs: ['10.1.7.0/24'] }, status } as unknown as Node;
  expect(rangeChangeProblem('10.1.0.0/16,10.2.0.0/16', after, [node]) ?? 'works').toContain(expected);
});
