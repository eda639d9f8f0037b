import { formatResources } from '@trireme/api-machinery';
import type { Pod, PodSpec, ScopedResourceSelectorRequirement } from '@trireme/schema/types/core/v1';
import { describe, expect, it } from 'vitest';
import { countedResources, meterOf } from './meters.ts';

const nowMs = Date.parse('2026-01-02T00:00:00Z');
const usage = (resource: string, object: object, group = ''): Record<string, string> =>
  formatResources(meterOf({ group, resource })?.usageOf(object as Pod, nowMs) ?? new Map());
const pod = (spec: Partial<PodSpec>, more: object = {}): Pod =>
  ({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'a' }, spec: { containers: [], ...spec }, ...more }) as Pod;

describe('pods', () => {
  const requests = { cpu: '1', 'hugepages-2Mi': '4Mi', 'example.com/gpu': '1' };
  const containers = [{ name: 'c', resources: { requests, limits: { memory: '1Gi', 'example.com/gpu': '1' } } }];
  const ended = { 'count/pods': '1' };
  const whole = {
    'count/pods': '1',
    pods: '1',
    cpu: '1',
    'requests.cpu': '1',
    'hugepages-2Mi': '4Mi',
    'requests.hugepages-2Mi': '4Mi',
    'requests.example.com/gpu': '1',
    'limits.memory': '1Gi',
  };
  const deletion = { name: 'a', deletionTimestamp: '2026-01-01T00:00:00Z', deletionGracePeriodSeconds: 30 };
  it.each([
    ['runs', {}, whole],
    ['has ended', { status: { phase: 'Succeeded' } }, ended],
    ['should be gone', { metadata: deletion }, ended],
    ['is being deleted', { metadata: { ...deletion, deletionTimestamp: '2026-01-02T00:00:00Z' } }, whole],
  ])('count by what they need: a pod that %s', (_, more, expected) => {
    expect(usage('pods', pod({ containers }, more))).toEqual(expected);
  });

  const term = { topologyKey: 'zone', namespaces: ['other'] };
  const affinity = {
    podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 1, podAffinityTerm: term }] },
  };
  const scopes: readonly [Partial<ScopedResourceSelectorRequirement>, Partial<PodSpec>, boolean][] = [
    [{ scopeName: 'Terminating' }, { activeDeadlineSeconds: 5 }, true],
    [{ scopeName: 'NotTerminating' }, { activeDeadlineSeconds: 5 }, false],
    [{ scopeName: 'BestEffort' }, {}, true],
    [{ scopeName: 'BestEffort' }, { containers }, false],
    [{ scopeName: 'PriorityClass' }, {}, false],
    [{ scopeName: 'PriorityClass', operator: 'NotIn', values: ['low'] }, { priorityClassName: 'high' }, true],
    [{ scopeName: 'PriorityClass', operator: 'In', values: ['low'] }, { priorityClassName: 'high' }, false],
    [{ scopeName: 'PriorityClass', operator: 'DoesNotExist' }, {}, true],
    [{ scopeName: 'CrossNamespacePodAffinity' }, { affinity }, true],
    [{ scopeName: 'VolumeAttributesClass' }, {}, false],
  ];
  it.each(scopes)('belong to the scope %j: %j is %s', (selector, spec, expected) => {
    const whole = { operator: 'Exists', ...selector } as ScopedResourceSelectorRequirement;
    expect(meterOf({ group: '', resource: 'pods' })?.isInScope?.(pod(spec), whole)).toBe(expected);
  });
});

it('measures services by their ports', () => {
  const service = (spec: object): Record<string, string> =>
    usage('services', { spec: { ports: [{ port: 1 }, { port: 2, nodePort: 30_001 }], ...spec } });
  const counts = { 'count/services': '1', services: '1' };
  const none = { ...counts, 'services.nodeports': '0', 'services.loadbalancers': '0' };
  expect(service({ type: 'ClusterIP' })).toEqual(none);
  expect(service({ type: 'NodePort' })).toEqual({ ...none, 'services.nodeports': '2' });
  expect(service({ type: 'LoadBalancer', allocateLoadBalancerNodePorts: false })).toEqual({
    ...counts,
    'services.nodeports': '1',
    'services.loadbalancers': '1',
  });
});

it('measures claims of volumes by storage class', () => {
  const spec = { storageClassName: 'gold', resources: { requests: { storage: '1Gi' } } };
  const counts = { 'count/persistentvolumeclaims': '1', persistentvolumeclaims: '1' };
  const ofGold = { 'gold.storageclass.storage.k8s.io/persistentvolumeclaims': '1' };
  const sized = (size: string): object => ({
    'requests.storage': size,
    'gold.storageclass.storage.k8s.io/requests.storage': size,
  });
  const measured = (status: object): Record<string, string> =>
    usage('persistentvolumeclaims', { metadata: {}, spec, status });
  expect(measured({})).toEqual({ ...counts, ...ofGold, ...sized('1Gi') });
  expect(measured({ allocatedResources: { storage: '3Gi' } })).toEqual({ ...counts, ...ofGold, ...sized('3Gi') });
});

it('measures claims of devices by the most that they can get', () => {
  const requests = [
    { exactly: { deviceClassName: 'gpu', count: 2 } },
    {
      firstAvailable: [
        { deviceClassName: 'gpu', count: 3 },
        { deviceClassName: 'gpu', count: 1 },
        { deviceClassName: 'nic', allocationMode: 'All' },
      ],
    },
  ];
  expect(usage('resourceclaims', { spec: { devices: { requests } } }, 'resource.k8s.io')).toEqual({
    'count/resourceclaims.resource.k8s.io': '1',
    'gpu.deviceclass.resource.k8s.io/devices': '5',
    'nic.deviceclass.resource.k8s.io/devices': '32',
  });
});

it('finds the resources that a quota counts', () => {
  const names = ['limits.cpu', 'secrets', 'count/secrets', 'count/widgets.example.com', 'count/events', 'services'];
  expect(countedResources(names)).toEqual([
    { group: '', resource: 'pods' },
    { group: '', resource: 'services' },
    { group: '', resource: 'secrets' },
    { group: 'example.com', resource: 'widgets' },
  ]);
});
