import type { Pod, ResourceQuota } from '@trireme/schema/types/core/v1';
import { expect, it } from 'vitest';
import { parseLimitedResources, uncoveredUse } from './limited-resources.ts';
import type { Meter } from './meter.ts';
import { podMeter } from './pod-meter.ts';

const pods = { group: '', resource: 'pods' };
const priority = { scopeName: 'PriorityClass', operator: 'In', values: ['high', 'top'] } as const;
const limited = parseLimitedResources({
  apiVersion: 'apiserver.config.k8s.io/v1',
  kind: 'ResourceQuotaConfiguration',
  limitedResources: [
    { resource: 'pods', matchContains: ['requests.cpu'] },
    { resource: 'pods', matchScopes: [priority] },
  ],
});
const pod = (cpu: string | undefined, priorityClassName?: string): Pod => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'p' },
  spec: {
    containers: [{ name: 'c', ...(cpu && { resources: { requests: { cpu } } }) }],
    ...(priorityClassName && { priorityClassName }),
  },
});
const quota = (spec: ResourceQuota['spec']): ResourceQuota => ({
  apiVersion: 'v1',
  kind: 'ResourceQuota',
  metadata: { name: 'q' },
  spec,
  status: { hard: spec.hard },
});
const cpu = quota({ hard: { 'requests.cpu': '1' } });
const high = quota({ hard: { pods: '1' }, scopeSelector: { matchExpressions: [priority] } });

it.each([
  ['nothing limited', pod(undefined), [], undefined],
  ['a resource without a quota', pod('1'), [], 'insufficient quota to consume: requests.cpu'],
  ['a resource with a quota', pod('1'), [cpu], undefined],
  [
    'a class without a quota',
    pod(undefined, 'top'),
    [cpu],
    'insufficient quota to match these scopes: [{PriorityClass In [high top]}]',
  ],
  ['a class with a quota', pod(undefined, 'top'), [high], undefined],
])('a pod that uses %s', (_, object, quotas, expected) => {
  const write = { meter: podMeter as Meter, object, old: undefined, isStatus: false, nowMs: 0 };
  expect(uncoveredUse(limited, pods, quotas, write)?.message).toBe(expected);
});

it('refuses another configuration', () => {
  expect(() => parseLimitedResources({ kind: 'Pod' })).toThrow('expected a ResourceQuotaConfiguration, got Pod');
});
