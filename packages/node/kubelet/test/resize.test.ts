import type { LinuxResources } from '@trireme/ports';
import { pods } from '@trireme/schema/resources';
import type { Container, Pod, PodSpec } from '@trireme/schema/types/core/v1';
import { beforeEach, describe, expect, it } from 'vitest';
import { container, createTestNode, type TestNode } from './test-node.ts';

const isRunning = (pod: Pod): boolean => pod.status?.phase === 'Running';
const sized = (cpu: string, more: Partial<Container> = {}): Container =>
  container('app', { resources: { requests: { cpu }, limits: { cpu } }, ...more });
const first = (pod: Pod | undefined) => pod?.status?.containerStatuses?.[0];
const condition = (pod: Pod | undefined, type: string) => pod?.status?.conditions?.find((each) => each.type === type);

describe('a resize of a running pod', () => {
  let node: TestNode;
  let updates: LinuxResources[];
  let runtimeError: string | undefined;
  beforeEach(async () => {
    updates = [];
    runtimeError = undefined;
    node = await createTestNode(undefined, {}, (runtime) => {
      runtime.updateContainerResources = async (_id, resources) => {
        if (runtimeError) throw new Error(runtimeError);
        updates.push(resources);
      };
    });
  });

  const change = async (name: string, spec: Partial<PodSpec>): Promise<void> => {
    const pod = node.pod(name) as Pod;
    await node.api.resource(pods).update({ ...pod, spec: { ...pod.spec, ...spec } });
  };
  const resize = (name: string, app: Container): Promise<void> => change(name, { containers: [app] });
  const start = async (name: string, spec: Partial<PodSpec>): Promise<Pod> => {
    await node.run(name, { terminationGracePeriodSeconds: 1, ...spec });
    return node.until(name, isRunning, 10_000, `${name} runs`);
  };
  const groupOf = (pod: Pod) => node.files.cgroups()[`/kubepods/burstable/pod${pod.metadata.uid}`];
  const restartKubelet = async (meanwhile: () => Promise<void> = async () => undefined): Promise<void> => {
    await node.kubelet.stop();
    await meanwhile();
    const starting = node.restarted().start();
    await node.time.advance(3000);
    await starting;
  };

  const resizeEvents = (): readonly string[] => node.events().filter((event) => event.startsWith('Resize'));
  const reasons = (): readonly string[] => resizeEvents().map((event) => event.split(':')[0] ?? '');

  it('changes the container in place', async () => {
    await node.run('web', { containers: [sized('500m')] });
    const before = await node.until('web', isRunning, 10_000, 'web runs');
    expect(first(before)).toMatchObject({
      resources: { requests: { cpu: '500m' } },
      allocatedResources: { cpu: '500m' },
    });
    await resize('web', sized('1'));
    const after = await node.until('web', (pod) => first(pod)?.resources?.limits?.cpu === '1', 10_000, 'the resize');
    expect([before, after].map(({ status }) => status?.allocatedResources)).toEqual([{ cpu: '500m' }, { cpu: '1' }]);
    expect(updates).toMatchObject([{ cpuShares: 1024, cpuQuota: 100_000 }]);
    expect(first(after)?.containerID).toBe(first(before)?.containerID);
    expect(groupOf(after)).toMatchObject({ cpuQuotaUs: 100_000 });
    await node.time.advance(5000);
    expect(updates).toHaveLength(1);
    expect(condition(node.pod('web'), 'PodResizeInProgress')).toBeUndefined();
    const resources = '{"limits":{"cpu":"1"},"requests":{"cpu":"1"}}';
    const summary = `{"containers":[{"name":"app","resources":${resources}}],"generation":2}`;
    expect(resizeEvents()).toEqual([
      `ResizeStarted: Pod resize started: ${summary}`,
      `ResizeCompleted: Pod resize completed: ${summary}`,
    ]);
  });

  it('restarts the container if its policy asks for that', async () => {
    const resizePolicy = [{ resourceName: 'cpu', restartPolicy: 'RestartContainer' }] as const;
    await node.run('web', { containers: [sized('500m', { resizePolicy })] });
    await node.until('web', isRunning, 10_000, 'web runs');
    await resize('web', sized('1', { resizePolicy }));
    const after = await node.until('web', (pod) => first(pod)?.restartCount === 1, 40_000, 'the restart');
    expect(first(after)?.resources?.limits).toEqual({ cpu: '1' });
    expect(updates).toEqual([]);
    expect(groupOf(after)).toMatchObject({ cpuQuotaUs: 100_000 });
    expect(node.events()).toContain('Killing: Container app resize requires restart');
    await node.time.advance(2000);
    expect(reasons()).toEqual(['ResizeStarted', 'ResizeCompleted']);
  });

  it('waits until the node has enough resources', async () => {
    await node.run('other', { terminationGracePeriodSeconds: 1, containers: [sized('3')] });
    await node.run('web', { containers: [sized('500m')] });
    for (const name of ['other', 'web']) await node.until(name, isRunning, 10_000, `${name} runs`);
    await resize('web', sized('5'));
    const pending = (reason: string) => (pod: Pod) => condition(pod, 'PodResizePending')?.reason === reason;
    const infeasible = await node.until('web', pending('Infeasible'), 10_000, 'the refusal');
    expect(condition(infeasible, 'PodResizePending')?.message).toBe(
      "Node didn't have enough capacity: cpu, requested: 5000, capacity: 4000",
    );
    await resize('web', sized('2'));
    await node.until('web', pending('Deferred'), 10_000, 'the delay');
    expect(first(node.pod('web'))?.resources?.limits).toEqual({ cpu: '500m' });
    await node.api.resource(pods).delete({ name: 'other', namespace: 'default' }, { gracePeriodSeconds: 1 });
    const after = await node.until('web', (pod) => first(pod)?.resources?.limits?.cpu === '2', 60_000, 'the resize');
    expect(condition(after, 'PodResizePending')).toBeUndefined();
    await node.time.advance(2000);
    expect(reasons()).toEqual(['ResizeInfeasible', 'ResizeDeferred', 'ResizeStarted', 'ResizeCompleted']);
  });

  it('takes no room while it waits, also after a restart of the container or the kubelet', async () => {
    const { status } = await start('web', { containers: [sized('500m')] });
    await resize('web', sized('5'));
    await node.time.advance(1000);
    node.runtime.killAll();
    await node.until(
      'web',
      (pod) => first(pod)?.restartCount === 1 && first(pod)?.ready === true,
      20_000,
      'the restart',
    );
    await restartKubelet();
    await start('other', { containers: [sized('3')] });
    expect(first(node.pod('web'))?.resources).toEqual(status?.containerStatuses?.[0]?.resources);
    expect(condition(node.pod('web'), 'PodResizePending')?.reason).toBe('Infeasible');
    await resize('web', sized('500m'));
    await node.until('web', (pod) => !condition(pod, 'PodResizePending'), 1000, 'the end of the wait');
    expect(updates).toEqual([]);
  });

  it('gives free room to the most important pod that waits', async () => {
    await start('other', { containers: [sized('2')] });
    for (const [priority, name] of ['low', 'high'].entries()) await start(name, { priority, containers: [sized('1')] });
    for (const name of ['low', 'high']) {
      await resize(name, sized('3'));
      await node.until(name, (pod) => condition(pod, 'PodResizePending') !== undefined, 1000, 'the delay');
    }
    await node.api.resource(pods).delete({ name: 'other', namespace: 'default' }, { gracePeriodSeconds: 1 });
    await node.until('high', (pod) => first(pod)?.resources?.limits?.cpu === '3', 5000, 'the resize');
    expect(condition(node.pod('low'), 'PodResizePending')?.reason).toBe('Deferred');
  });

  const inProgress = () => condition(node.pod('web'), 'PodResizeInProgress');

  it('keeps the generation of a resize in progress while a newer one waits', async () => {
    await start('web', { containers: [sized('500m')] });
    runtimeError = 'device busy';
    for (const [generation, cpu] of [
      [2, '1'],
      [3, '5'],
    ] as const) {
      const pod = node.pod('web') as Pod;
      const [metadata, spec] = [
        { ...pod.metadata, generation },
        { ...pod.spec, containers: [sized(cpu)] },
      ];
      await node.api.resource(pods).update({ ...pod, metadata, spec });
      await node.time.advance(1000);
    }
    const pending = condition(node.pod('web'), 'PodResizePending');
    expect([inProgress()?.observedGeneration, pending?.observedGeneration]).toEqual([2, 3]);
  });

  it('reports a failure until a retry succeeds', async () => {
    await start('web', { containers: [sized('500m')] });
    runtimeError = 'device busy';
    await resize('web', sized('1'));
    await node.time.advance(1000);
    expect(inProgress()).toMatchObject({ status: 'True', reason: 'Error', message: 'device busy' });
    runtimeError = undefined;
    await node.until('web', () => !inProgress(), 11_000, 'the retry');
    expect(updates).toHaveLength(1);
    expect(reasons()).toEqual(['ResizeStarted', 'ResizeError', 'ResizeCompleted']);
  });

  it('completes after a restart of the kubelet', async () => {
    const pod = await start('web', { containers: [sized('500m')] });
    node.files.failCgroups('read-only');
    await resize('web', sized('1'));
    await node.until('web', () => inProgress()?.reason === 'Error', 1000, 'the failure');
    await restartKubelet(async () => node.files.failCgroups(undefined));
    expect(inProgress()).toBeUndefined();
    expect(groupOf(pod)).toMatchObject({ cpuQuotaUs: 100_000 });
  });

  const shared = (cpu: string, memory = '64Mi') => ({
    resources: { requests: { cpu, memory: '1Mi' }, limits: { cpu, memory } },
  });

  it('does not set a memory limit below the usage', async () => {
    const pod = await start('web', shared('1'));
    await change('web', shared('1', '1Mi'));
    await node.time.advance(1000);
    expect(inProgress()?.message).toMatch(
      /^cannot decrease memory limits: \[attempting to set pod memory limit \(1048576\) below current usage \(\d+\), attempting to set container "app"/,
    );
    expect(groupOf(pod)).toMatchObject({ memoryLimitBytes: 64 << 20 });
    await change('web', shared('1', '32Mi'));
    await node.until('web', () => !inProgress(), 1000, 'the resize');
    expect(groupOf(pod)).toMatchObject({ memoryLimitBytes: 32 << 20 });
  });

  it('changes the whole pod, and the containers that have its limits', async () => {
    const resizePolicy = [{ resourceName: 'cpu', restartPolicy: 'RestartContainer' }] as const;
    const own = container('own', { resources: { limits: { cpu: '100m', memory: '32Mi' } } });
    await start('web', { ...shared('1'), containers: [container('app'), container('fussy', { resizePolicy }), own] });
    await change('web', shared('2'));
    await node.time.advance(5000);
    const after = node.pod('web') as Pod;
    expect(after.status).toMatchObject({ ...shared('2'), allocatedResources: { cpu: '2' } });
    expect(after.status?.containerStatuses?.map(({ restartCount }) => restartCount)).toEqual([0, 1, 0]);
    expect(groupOf(after)).toMatchObject({ cpuShares: 2048, cpuQuotaUs: 200_000 });
    expect(reasons()).toEqual(['ResizeStarted', 'ResizeCompleted']);
    await restartKubelet();
    expect(updates).toMatchObject([{ cpuQuota: 200_000 }]);
  });

  it('adds resources of the whole pod while no kubelet runs', async () => {
    const pod = await start('web', { containers: [container('app', { resources: { requests: { cpu: '100m' } } })] });
    await restartKubelet(() => change('web', shared('1')));
    expect(updates).toMatchObject([{ cpuQuota: 100_000 }]);
    expect(groupOf(pod)).toMatchObject({ cpuQuotaUs: 100_000 });
  });
});
