import { selectorOf } from '@trireme/api-machinery';
import { createMetrics } from '@trireme/base/metrics';
import { createEventRecorder, createInformerFactory } from '@trireme/client';
import { createFakeApi } from '@trireme/client/testing';
import { silentLogger, sleep } from '@trireme/ports';
import {
  events,
  nodes,
  persistentvolumeclaims,
  persistentvolumes,
  podgroups,
  pods,
  storageclasses,
} from '@trireme/schema/resources';
import type { Node, Pod } from '@trireme/schema/types/core/v1';
import { createSeededRandom, createVirtualTime } from '@trireme/testkit';
import { describe, expect, it } from 'vitest';
import { definePlugin, type Plugin } from '../framework/plugin.ts';
import { matchingPods } from '../framework/snapshot.ts';
import { gangScheduling } from '../plugins/gang-scheduling/plugin.ts';
import { defaultPlugins, defaultProfile } from '../plugins/registry.ts';
import { createSchedulerHost } from './create-scheduler-host.ts';
import { createSchedulerMetrics } from './scheduler-metrics.ts';

const node = (name: string, cpu = '4'): Node => ({
  apiVersion: 'v1',
  kind: 'Node',
  metadata: { name, labels: { 'kubernetes.io/hostname': name } },
  status: { allocatable: { cpu, memory: '8Gi', pods: '110' } },
});
const pod = (name: string, cpu = '1'): Pod => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, namespace: 'default' },
  spec: { containers: [{ name: 'c', image: 'busybox', resources: { requests: { cpu } } }] },
});

async function raise(plugins: readonly Plugin[] = defaultPlugins) {
  const time = createVirtualTime();
  const random = createSeededRandom(7);
  const api = createFakeApi({ time, random });
  const deps = { client: api, time, random, logger: silentLogger };
  const informers = createInformerFactory(deps);
  const recorder = createEventRecorder(deps, { component: 'default-scheduler' });
  const registry = createMetrics();
  const metrics = createSchedulerMetrics(registry);
  const host = createSchedulerHost(
    { ...deps, informers, events: recorder, metrics },
    { profiles: [{ ...defaultProfile, plugins }] },
  );
  const placed = async () =>
    Object.fromEntries(
      (await api.resource(pods).listAll()).items.map((each) => [each.metadata.name, each.spec.nodeName]),
    );
  return { time, api, host, placed, registry };
}

const claimTarget = { name: 'data', namespace: 'default' };

/** A running scheduler, the node `a`, and a pod whose claim waits for its first consumer. */
async function raiseWithClaim() {
  const raised = await raise();
  const { time, api, host } = raised;
  await api.resource(nodes).create(node('a'));
  await api.resource(storageclasses).create({
    apiVersion: 'storage.k8s.io/v1',
    kind: 'StorageClass',
    metadata: { name: 'disks' },
    provisioner: 'example.com/disks',
    volumeBindingMode: 'WaitForFirstConsumer',
  });
  await api.resource(persistentvolumeclaims).create({
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: claimTarget,
    spec: { storageClassName: 'disks' },
  });
  const made = pod('p');
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }];
  await api.resource(pods).create({ ...made, spec: { ...made.spec, volumes } });
  const started = host.start();
  await time.advance(1000);
  await started;
  return raised;
}

describe('scheduler host', () => {
  it('counts pods on their nodes before the API shows the bindings', async () => {
    const { time, api, host, placed, registry } = await raise();
    await api.resource(nodes).create(node('a', '2'));
    await api.resource(nodes).create(node('b', '2'));
    for (const name of ['p1', 'p2', 'p3', 'p4']) await api.resource(pods).create(pod(name));
    const started = host.start();
    await time.advance(1000);
    await started;
    await time.advance(1000);
    expect(Object.values(await placed()).sort()).toEqual(['a', 'a', 'b', 'b']);
    const lines = registry.text().split('\n');
    expect(lines).toContain('scheduler_schedule_attempts_total{result="scheduled",profile="default-scheduler"} 4');
    expect(lines).toContain('scheduler_pending_pods{queue="active"} 0');
  });

  it('reports why a pod waits, and places it once there is room', async () => {
    const { time, api, host, placed } = await raise();
    await api.resource(nodes).create(node('a', '1'));
    const started = host.start();
    await time.advance(100);
    await started;
    await api.resource(pods).create(pod('first'));
    await time.advance(100);
    await api.resource(pods).create(pod('second'));
    await time.advance(100);
    expect(await placed()).toEqual({ first: 'a', second: undefined });
    const waiting = await api.resource(pods).get({ name: 'second', namespace: 'default' });
    expect(waiting.status?.conditions?.[0]).toMatchObject({
      type: 'PodScheduled',
      status: 'False',
      reason: 'Unschedulable',
      observedGeneration: waiting.metadata.generation,
    });
    await time.advance(60_000);
    const told = (await api.resource(events).listAll()).items.map((event) => `${event.reason}: ${event.message}`);
    expect(told).toContain('Scheduled: Successfully assigned default/first to a');
    expect(told.some((text) => text.startsWith('FailedScheduling: 0/1 nodes are available: 1 Insufficient cpu.'))).toBe(
      true,
    );
    await api.resource(pods).delete({ name: 'first', namespace: 'default' }, { gracePeriodSeconds: 0 });
    await time.advance(15_000);
    expect(await placed()).toEqual({ second: 'a' });
  });

  it('gives away the room of a resize once the kubelet calls it infeasible', async () => {
    const { time, api, host, placed } = await raise();
    await api.resource(nodes).create(node('a', '2'));
    const huge = pod('resized', '9');
    const resized = await api.resource(pods).create({ ...huge, spec: { ...huge.spec, nodeName: 'a' } });
    await api.resource(pods).create(pod('new'));
    await Promise.all([host.start(), time.advance(2000)]);
    expect(await placed()).toMatchObject({ new: undefined });
    const resources = { requests: { cpu: '1' } };
    const status = {
      conditions: [{ type: 'PodResizePending', status: 'True', reason: 'Infeasible' }],
      containerStatuses: [{ name: 'c', image: '', imageID: '', ready: true, restartCount: 0, resources }],
    };
    await api.resource(pods).update({ ...resized, status }, { subresource: 'status' });
    await time.advance(1000);
    expect(await placed()).toMatchObject({ new: 'a' });
  });

  it('gives away the room of a pod that shrinks only when the kubelet has seen the change', async () => {
    const { time, api, host, placed } = await raise();
    await api.resource(nodes).create(node('a', '2'));
    const small = pod('shrunk', '1');
    const { metadata } = await api.resource(pods).create({ ...small, spec: { ...small.spec, nodeName: 'a' } });
    const report = (observedGeneration: number, cpu: string) => {
      const container = { name: 'c', resources: { requests: { cpu } } };
      const body = { status: { observedGeneration, containerStatuses: [container] } };
      return api.resource(pods).patch(metadata, { type: 'merge', body }, { subresource: 'status' });
    };
    const { generation = 0 } = metadata;
    await report(generation - 1, '2');
    await api.resource(pods).create(pod('new'));
    await Promise.all([host.start(), time.advance(2000)]);
    expect(await placed()).toMatchObject({ new: undefined });
    await report(generation, '1');
    await time.advance(1000);
    expect(await placed()).toMatchObject({ new: 'a' });
  });

  it('ignores pods with scheduling gates and pods of other schedulers', async () => {
    const { time, api, host, placed } = await raise();
    await api.resource(nodes).create(node('a'));
    const gated = pod('gated');
    await api.resource(pods).create({ ...gated, spec: { ...gated.spec, schedulingGates: [{ name: 'wait' }] } });
    const other = pod('other');
    await api.resource(pods).create({ ...other, spec: { ...other.spec, schedulerName: 'mine' } });
    const started = host.start();
    await time.advance(5000);
    await started;
    expect(await placed()).toEqual({ gated: undefined, other: undefined });
  });

  it('binds the pods of a group only once all of them have a node', async () => {
    const group = definePlugin({
      name: 'Group',
      permit(subject, _, snapshot) {
        const members = matchingPods(snapshot, subject.metadata.namespace, selectorOf({ matchLabels: { group: 'g' } }));
        return members.length >= 2 ? { type: 'allow' } : { type: 'wait', timeoutMs: 10_000 };
      },
    });
    const { time, api, host, placed } = await raise([...defaultPlugins, group]);
    const member = (name: string): Pod => ({
      ...pod(name),
      metadata: { name, namespace: 'default', labels: { group: 'g' } },
    });
    await api.resource(nodes).create(node('a', '2'));
    const started = host.start();
    await time.advance(100);
    await started;
    await api.resource(pods).create(member('one'));
    await time.advance(5000);
    expect(await placed()).toEqual({ one: undefined });
    await api.resource(pods).create(member('two'));
    await time.advance(100);
    expect(await placed()).toEqual({ one: 'a', two: 'a' });
  });

  it('binds a gang only once as many of its pods have a node as its PodGroup asks for', async () => {
    const { time, api, host, placed } = await raise([...defaultPlugins, gangScheduling]);
    const member = (name: string): Pod => {
      const made = pod(name);
      return { ...made, spec: { ...made.spec, schedulingGroup: { podGroupName: 'gang' } } };
    };
    await api.resource(nodes).create(node('a', '1'));
    const started = host.start();
    await time.advance(100);
    await started;
    for (const name of ['one', 'two']) await api.resource(pods).create(member(name));
    await time.advance(1000);
    await api.resource(podgroups).create({
      apiVersion: 'scheduling.k8s.io/v1alpha2',
      kind: 'PodGroup',
      metadata: { name: 'gang', namespace: 'default' },
      spec: { schedulingPolicy: { gang: { minCount: 2 } } },
    });
    await time.advance(5000);
    expect(await placed()).toEqual({ one: undefined, two: undefined });
    await api.resource(nodes).create(node('b', '1'));
    await time.advance(5000);
    expect(Object.values(await placed()).sort()).toEqual(['a', 'b']);
  });

  it('frees the node when a plugin holds a binding back for too long', async () => {
    const never = definePlugin({
      name: 'Never',
      preBind: ({ metadata }) => ({ actions: [], ...(metadata.name === 'stuck' && { timeoutMs: 10_000 }) }),
    });
    const { time, api, host, placed } = await raise([...defaultPlugins, never]);
    await api.resource(nodes).create(node('a', '1'));
    await api.resource(pods).create(pod('stuck'));
    const started = host.start();
    await time.advance(100);
    await started;
    await api.resource(pods).create(pod('other'));
    await time.advance(9000);
    expect(await placed()).toEqual({ stuck: undefined, other: undefined });
    await time.advance(5000);
    expect(await placed()).toEqual({ stuck: undefined, other: 'a' });
    const told = (await api.resource(events).listAll()).items.map(({ message }) => message);
    expect(told).toContainEqual(expect.stringContaining('timed out in PreBind'));
  });

  it('evicts less important pods with their grace, and keeps the room for the pod that needs it', async () => {
    const { time, api, host, placed } = await raise();
    const important = (name: string, priority: number): Pod => {
      const made = pod(name);
      return { ...made, spec: { ...made.spec, priority, terminationGracePeriodSeconds: 60 } };
    };
    const get = (name: string) => api.resource(pods).get({ name, namespace: 'default' });
    await api.resource(nodes).create(node('a', '1'));
    await api.resource(pods).create(important('victim', 0));
    const started = host.start();
    await time.advance(1000);
    await started;
    const { metadata } = await api.resource(pods).create(important('vip', 10));
    await time.advance(5000);
    const victim = await get('victim');
    expect(victim.metadata.deletionTimestamp).toBeDefined();
    expect(victim.status?.conditions).toContainEqual(
      expect.objectContaining({ type: 'DisruptionTarget', status: 'True', reason: 'PreemptionByScheduler' }),
    );
    expect((await get('vip')).status?.nominatedNodeName).toBe('a');
    await api.resource(pods).create(important('late', 5));
    await api.resource(pods).delete({ name: 'victim', namespace: 'default' }, { gracePeriodSeconds: 0 });
    await time.advance(30_000);
    expect(await placed()).toEqual({ vip: 'a', late: undefined });
    const told = (await api.resource(events).listAll()).items.map((event) => `${event.reason}: ${event.message}`);
    expect(told).toContain(`Preempted: Preempted by pod ${metadata.uid} on node a`);
  });

  it('returns a pod that is not bound yet to the queue instead of evicting it', async () => {
    const slow = definePlugin({
      name: 'Slow',
      permit: ({ metadata }) => (metadata.name === 'small' ? { type: 'wait', timeoutMs: 60_000 } : { type: 'allow' }),
    });
    const { time, api, host, placed } = await raise([...defaultPlugins, slow]);
    await api.resource(nodes).create(node('a', '1'));
    await api.resource(pods).create(pod('small'));
    const started = host.start();
    await time.advance(1000);
    await started;
    const important = pod('vip');
    await api.resource(pods).create({ ...important, spec: { ...important.spec, priority: 10 } });
    await time.advance(5000);
    expect(await placed()).toEqual({ small: undefined, vip: 'a' });
    const { metadata } = await api.resource(pods).get({ name: 'small', namespace: 'default' });
    expect(metadata.deletionTimestamp).toBeUndefined();
    await api.resource(nodes).create(node('b', '1'));
    await time.advance(70_000);
    const told = (await api.resource(events).listAll()).items.map(({ reason, message }) => `${reason}: ${message}`);
    expect(told).toContain('FailedScheduling: 0/1 nodes are available: 1 preempted.');
  });

  it('tells the provisioner of a claim the node, and binds the pod once the claim has a volume', async () => {
    const { time, api, placed } = await raiseWithClaim();
    await time.advance(60_000);
    const claim = await api.resource(persistentvolumeclaims).get(claimTarget);
    expect(claim.metadata.annotations).toEqual({ 'volume.kubernetes.io/selected-node': 'a' });
    expect(await placed()).toEqual({ p: undefined });
    await api.resource(persistentvolumes).create({
      apiVersion: 'v1',
      kind: 'PersistentVolume',
      metadata: { name: 'v' },
      spec: { storageClassName: 'disks' },
    });
    const bound = {
      metadata: { annotations: { 'pv.kubernetes.io/bind-completed': 'yes' } },
      spec: { volumeName: 'v' },
    };
    await api.resource(persistentvolumeclaims).patch(claimTarget, { type: 'merge', body: bound });
    await time.advance(1000);
    expect(await placed()).toEqual({ p: 'a' });
  });

  it('chooses anew if the provisioner gives the claim back', async () => {
    const { time, api, placed } = await raiseWithClaim();
    await api.resource(nodes).create(node('b', '8'));
    await api.resource(nodes).patch({ name: 'a' }, { type: 'merge', body: { spec: { unschedulable: true } } });
    const givenBack = { metadata: { annotations: { 'volume.kubernetes.io/selected-node': null } } };
    await api.resource(persistentvolumeclaims).patch(claimTarget, { type: 'merge', body: givenBack });
    await time.advance(10_000);
    const claim = await api.resource(persistentvolumeclaims).get(claimTarget);
    expect(claim.metadata.annotations).toEqual({ 'volume.kubernetes.io/selected-node': 'b' });
    expect(await placed()).toEqual({ p: undefined });
  });

  it('retries a refused pod when a node changes, but not after a heartbeat', async () => {
    const { time, api, host, placed, registry } = await raise();
    const attempts = () =>
      /scheduler_schedule_attempts_total\{result="unschedulable",[^}]*\} (\d+)/.exec(registry.text())?.[1];
    const target = { name: 'a' };
    await api.resource(nodes).create(node('a', '1'));
    await api.resource(pods).create(pod('large', '2'));
    const started = host.start();
    await time.advance(5000);
    await started;
    expect(attempts()).toBe('1');
    const conditions = [{ type: 'Ready', status: 'True' }];
    const subresource = 'status';
    await api.resource(nodes).patch(target, { type: 'merge', body: { status: { conditions } } }, { subresource });
    await time.advance(20_000);
    expect(attempts()).toBe('1');
    const allocatable = { cpu: '2' };
    await api.resource(nodes).patch(target, { type: 'merge', body: { status: { allocatable } } }, { subresource });
    await time.advance(5000);
    expect(await placed()).toEqual({ large: 'a' });
  });

  it('retries a pod whose plugin throws, and schedules the others', async () => {
    const faulty = definePlugin({
      name: 'Faulty',
      filter({ metadata }) {
        if (metadata.name === 'bad') throw new Error('bug');
        return undefined;
      },
    });
    const { time, api, host, placed, registry } = await raise([...defaultPlugins, faulty]);
    await api.resource(nodes).create(node('a'));
    await api.resource(pods).create(pod('bad'));
    await api.resource(pods).create(pod('good'));
    const started = host.start();
    await time.advance(5000);
    await started;
    expect(await placed()).toEqual({ bad: undefined, good: 'a' });
    expect(registry.text()).toMatch(/scheduler_schedule_attempts_total\{result="error",[^}]*\} 3/);
  });
});

it('keeps pods in the queue while many bindings have no answer', async () => {
  const { time, api, host, placed } = await raise();
  for (const name of ['a', 'b']) await api.resource(nodes).create(node(name));
  for (let i = 0; i < 150; i++) await api.resource(pods).create(pod(`p${i}`, '1m'));
  let sent = 0;
  api.intercept = async ({ subresource }) => {
    if (subresource !== 'binding') return;
    sent++;
    await sleep(time, 1000);
  };
  await host.start();
  await time.advance(500);
  expect(sent).toBe(100);
  await time.advance(2000);
  expect(Object.values(await placed()).filter(Boolean)).toHaveLength(150);
});

describe('gangs', () => {
  const names = (gang: string, count: number): string[] => Array.from({ length: count }, (_, i) => `${gang}${i}`);

  /** Nodes with room for one pod each. A pod belongs to the gang that its first letter names, if there is one. */
  async function raiseGangs(nodeCount: number, minCounts: Readonly<Record<string, number>>) {
    const { time, api, host, placed } = await raise([...defaultPlugins, gangScheduling]);
    for (const name of names('node', nodeCount)) await api.resource(nodes).create(node(name, '1'));
    for (const [name, minCount] of Object.entries(minCounts)) {
      await api.resource(podgroups).create({
        apiVersion: 'scheduling.k8s.io/v1alpha2',
        kind: 'PodGroup',
        metadata: { name, namespace: 'default' },
        spec: { schedulingPolicy: { gang: { minCount } } },
      });
    }
    const target = (name: string) => ({ name, namespace: 'default' });
    return {
      start: () => Promise.all([host.start(), time.advance(1000)]),
      time,
      async add(all: readonly string[], priority = 0): Promise<void> {
        for (const name of all) {
          const [made, podGroupName] = [pod(name), name.charAt(0)];
          const group = podGroupName in minCounts && { schedulingGroup: { podGroupName } };
          await api.resource(pods).create({ ...made, spec: { ...made.spec, ...group, priority } });
        }
      },
      get: (name: string) => api.resource(pods).get(target(name)),
      remove: (name: string) => api.resource(pods).delete(target(name), { gracePeriodSeconds: 0 }),
      /** The pods that have a node after the longest backoff. */
      async bound(): Promise<readonly string[]> {
        await time.advance(11_000);
        return Object.entries(await placed())
          .flatMap(([name, nodeName]) => (nodeName ? [name] : []))
          .sort();
      },
    };
  }

  it('get their nodes one after the other if they do not fit together', async () => {
    const { add, start, bound, remove } = await raiseGangs(4, { a: 3, b: 3 });
    await add(['a0', 'b0', 'a1', 'b1', 'a2', 'b2']);
    await start();
    expect(await bound()).toEqual(names('a', 3));
    for (const name of ['a0', 'a1']) await remove(name);
    expect(await bound()).toEqual(['a2', ...names('b', 3)]);
  });

  it('hold no room while they do not fit', async () => {
    const { add, start, bound, get } = await raiseGangs(2, { a: 3 });
    await add([...names('a', 3), 'x0']);
    await start();
    expect(await bound()).toEqual(['x0']);
    expect((await get('a0')).status?.conditions).toMatchObject([{ message: 'pod group is unschedulable' }]);
  });

  it('start without the pods that they do not need', async () => {
    const { add, start, bound, get } = await raiseGangs(2, { a: 2 });
    await add(names('a', 3));
    await start();
    expect(await bound()).toEqual(names('a', 2));
    expect((await get('a2')).status?.conditions?.[0]?.message).toContain('2 Insufficient cpu');
  });

  it('preempt only if that makes enough room, and keep the room until the victims have left', async () => {
    const { add, start, bound, get, remove, time } = await raiseGangs(3, { a: 4, b: 3 });
    const leaving = async () =>
      (await Promise.all(['x0', 'x1'].map(get))).filter(({ metadata }) => metadata.deletionTimestamp);
    await add(['x0', 'x1']);
    await start();
    await add(names('a', 4), 1);
    expect(await bound()).toEqual(['x0', 'x1']);
    expect(await leaving()).toEqual([]);

    await add(names('b', 3), 1);
    await time.advance(1000);
    await add(['y0'], 1);
    expect(await leaving()).toHaveLength(2);
    await remove('x0');
    expect(await bound()).toEqual(['x1']);
    await remove('x1');
    expect(await bound()).toEqual(names('b', 3));
  });
});
