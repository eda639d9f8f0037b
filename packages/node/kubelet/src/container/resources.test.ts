import type { Container, Pod, PodSpec } from '@trireme/schema/types/core/v1';
import { describe, expect, it } from 'vitest';
import { classCgroupPlans, nodeCgroupPlan, podCgroupPlan, possiblePodCgroups } from '../sandbox/pod-cgroups.ts';
import { makeContainer, makePod } from '../testing/pod-fixture.ts';
import { linuxResources, oomScoreAdj, sandboxResources } from './linux-resources.ts';

type List = Record<string, string>;

const gi = 2 ** 30;
const node = { memoryBytes: 8 * gi, cgroupVersion: 1 } as const;
const sized = (requests: List, limits: List = {}, name = 'app', more: Partial<Container> = {}) =>
  makeContainer(name, { resources: { requests, limits }, ...more });
const podOf = (containers: readonly Container[], spec: Partial<PodSpec> = {}): Pod => makePod({ containers, ...spec });

describe('linuxResources', () => {
  const rows: readonly (readonly [string, Container, object])[] = [
    ['nothing', makeContainer('app'), { cpuShares: 2, cpuPeriod: 100_000, oomScoreAdj: 1000 }],
    ['a request', sized({ cpu: '500m', memory: '2Gi' }), { cpuShares: 512, cpuPeriod: 100_000, oomScoreAdj: 750 }],
    [
      'a limit alone is a request too',
      sized({}, { cpu: '2', memory: '1Gi' }),
      { cpuShares: 2048, cpuQuota: 200_000, cpuPeriod: 100_000, memoryLimitBytes: gi, oomScoreAdj: -997 },
    ],
    [
      'a small limit has the least quota',
      sized({ cpu: '1m' }, { cpu: '5m' }),
      { cpuShares: 2, cpuQuota: 1000, cpuPeriod: 100_000, oomScoreAdj: 999 },
    ],
  ];
  for (const [name, container, resources] of rows)
    it(name, () => expect(linuxResources(podOf([container]), container, node)).toEqual(resources));

  it('applies the limit of the pod to a container without a limit', () => {
    const container = makeContainer('app');
    const pod = podOf([container], { resources: { limits: { cpu: '500m', memory: '20Mi' } } });
    expect(linuxResources(pod, container, node)).toMatchObject({ cpuQuota: 50_000, memoryLimitBytes: 20 * 2 ** 20 });
  });

  it('gives no swap to a container without a limit', () => {
    const container = makeContainer('app');
    const { unified } = linuxResources(podOf([container]), container, { ...node, cgroupVersion: 2, limitsSwap: true });
    expect(unified?.['memory.swap.max']).toBe('0');
  });

  it('kills all processes of a container without memory on cgroup v2', () => {
    const container = makeContainer('app');
    expect(linuxResources(podOf([container]), container, { ...node, cgroupVersion: 2 })).toMatchObject({
      unified: { 'memory.oom.group': '1' },
    });
  });
});

it('sizes a sandbox by its containers, with a separate overhead', () => {
  const containers = [sized({ cpu: '500m' }, { memory: '1Gi' }), sized({ cpu: '500m' }, { memory: '1Gi' }, 'b')];
  expect(sandboxResources(podOf(containers))).toEqual({
    resources: { cpuShares: 1024, cpuPeriod: 100_000, memoryLimitBytes: 2 * gi },
  });
  const overhead = { cpu: '250m', memory: '128Mi' };
  expect(sandboxResources(podOf(containers, { overhead }))).toEqual({
    resources: { cpuShares: 1024, cpuPeriod: 100_000, memoryLimitBytes: 2 * gi },
    overhead: { cpuShares: 256, cpuPeriod: 100_000, cpuQuota: 25_000, memoryLimitBytes: 128 * 2 ** 20 },
  });
});

describe('oomScoreAdj', () => {
  const small = sized({ memory: '1Gi' });
  const sidecar = sized({ memory: '512Mi' }, {}, 'proxy', { restartPolicy: 'Always' });
  const rows: readonly [string, Pod, Container, number][] = [
    ['a request of all memory', podOf([sized({ memory: '8Gi' })]), sized({ memory: '8Gi' }), 3],
    ['a pod that its node needs', podOf([small], { priorityClassName: 'system-node-critical' }), small, -997],
    [
      'a pod that its cluster needs',
      podOf([small], { priorityClassName: 'system-cluster-critical', priority: 2_000_000_000 }),
      small,
      875,
    ],
    [
      'a sidecar is protected like the container it serves',
      podOf([small], { initContainers: [sidecar] }),
      sidecar,
      875,
    ],
    [
      'what the pod requests as a whole is shared by its containers',
      podOf([small, makeContainer('other')], { resources: { requests: { memory: '3Gi' } } }),
      small,
      750,
    ],
  ];
  for (const [name, pod, container, score] of rows)
    it(name, () => expect(oomScoreAdj(pod, container, node.memoryBytes)).toBe(score));
});

describe('control groups', () => {
  const limits = { cpu: '1', memory: '1Gi' };
  const rows: readonly [string, Pod, path: string, object][] = [
    ['BestEffort', podOf([makeContainer('app')]), '/k/besteffort/poduid-1', { cpuShares: 2 }],
    [
      'Guaranteed',
      podOf([sized(limits, limits)]),
      '/k/poduid-1',
      { cpuShares: 1024, cpuQuotaUs: 100_000, cpuPeriodUs: 100_000, memoryLimitBytes: gi },
    ],
    [
      'Burstable, one container without a memory limit',
      podOf([sized({ cpu: '500m' }, limits), sized({ cpu: '250m' }, { cpu: '1' }, 'b')]),
      '/k/burstable/poduid-1',
      { cpuShares: 768, cpuQuotaUs: 200_000, cpuPeriodUs: 100_000 },
    ],
    [
      'limits of the whole pod',
      podOf([makeContainer('app')], { resources: { requests: { cpu: '100m' }, limits: { memory: '20Mi' } } }),
      '/k/burstable/poduid-1',
      { cpuShares: 102, memoryLimitBytes: 20 * 2 ** 20 },
    ],
  ];
  for (const [name, pod, path, expected] of rows)
    it(name, () =>
      expect(podCgroupPlan(pod, { rootCgroup: '/k', podPidsLimit: undefined })).toEqual({ path, limits: expected }),
    );

  it('limit the processes of each pod', () => {
    const plan = podCgroupPlan(podOf([makeContainer('app')]), { rootCgroup: '/k', podPidsLimit: 100 });
    expect(plan.limits).toEqual({ cpuShares: 2, pidsLimit: 100 });
  });

  it('give Burstable the sum of its requests, and BestEffort the minimum', () => {
    const pods = [podOf([sized({ cpu: '500m' })]), podOf([sized({ cpu: '1500m' })]), podOf([sized(limits, limits)])];
    expect(classCgroupPlans(pods, '/k')).toEqual([
      { path: '/k/burstable', limits: { cpuShares: 2048 } },
      { path: '/k/besteffort', limits: { cpuShares: 2 } },
    ]);
  });

  it('give all pods the resources that are not reserved', () => {
    const reserved = { cpuMillis: 500, memoryBytes: gi, pids: 1000 };
    expect(nodeCgroupPlan({ cpus: 4, memoryBytes: 8 * gi, maxPids: 32_768, reserved }, '/k')).toEqual({
      path: '/k',
      limits: { cpuShares: 3584, memoryLimitBytes: 7 * gi, pidsLimit: 31_768 },
    });
  });

  it('are known by the uid of a pod', () => {
    expect(possiblePodCgroups('x', '/k')).toEqual(['/k/podx', '/k/burstable/podx', '/k/besteffort/podx']);
  });
});
