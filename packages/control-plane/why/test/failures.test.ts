import { newControllerRef } from '@trireme/api-machinery';
import { invariant } from '@trireme/base';
import { createCluster, formatExplanation, type SimulatedCluster } from '@trireme/cluster/node';
import { cronjobs, namespaces, nodes, pods } from '@trireme/schema/resources';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { askWhy, parseSubject, scanForProblems } from '../src/host/index.ts';
import { formatProblems } from '../src/index.ts';
import { databases, definitions } from './cases/custom-resources.ts';
import { cases, images } from './cases/index.ts';
import { applyIn, chainOf, cronJob, object, pod, selector, service } from './objects.ts';

describe('failures of workloads', () => {
  const rows = Object.entries(cases).map(([title, row]) => ({ ...row, namespace: title.replaceAll(' ', '-') }));
  let cluster: SimulatedCluster;

  beforeAll(async () => {
    cluster = await createCluster({ time: 'virtual', nodes: 2, capacity: { maxPods: 200 }, images, gatewayApi: 'on' });
    const taints = [{ key: 'gpu', value: 'true', effect: 'NoSchedule' }];
    const spaces = rows.map(({ namespace }) => object('v1', 'Namespace', {}, { name: namespace }));
    await applyIn(cluster, '', [
      object('v1', 'Node', { spec: { taints } }, { name: 'node-2' }),
      ...definitions,
      ...spaces,
    ]);
    await cluster.sleep(2000);
    for (const { namespace, objects } of rows) await applyIn(cluster, namespace, objects);
    await cluster.sleep(20_000);
    for (const { namespace, later = [], owned = [], deleted } of rows) {
      await applyIn(cluster, namespace, later);
      for (const each of owned) {
        const ownerReferences = [
          newControllerRef(await cluster.client.resource(databases).get({ namespace, name: 'web' }), databases),
        ];
        await applyIn(cluster, namespace, [{ ...each, metadata: { ...each.metadata, ownerReferences } }]);
      }
      if (deleted)
        await cluster.client.resource(deleted).delete({ namespace, name: 'web' }, { propagationPolicy: 'Foreground' });
    }
    await cluster.sleep(80_000);
  });
  afterAll(() => cluster.stop());

  it.each(rows)('$namespace', async (row) => {
    const {
      namespace,
      objects,
      later = objects,
      ask = `${later.at(-1)?.kind}/web`,
      to,
      chain,
      says,
      state = 'failing',
    } = row;
    const explanation = await cluster.run(askWhy(cluster, { ...parseSubject(ask), namespace, to }));
    const text = formatExplanation(explanation);
    if (process.env.TRIREME_VERBOSE) console.log(text);
    expect(chainOf(explanation), text).toBe(chain);
    expect(text).toContain(says);
    expect(explanation).toMatchObject({ state, unread: [] });
    if (state !== 'ok') expect(text).toContain('\nNext: ');
    else expect(text).toContain('fault was found. Checked: the object');
    expect(text.split('\n').length).toBeLessThan(24);
  });

  it('groups the problems of a namespace by their first cause', async () => {
    const report = await cluster.run(scanForProblems(cluster, { namespace: 'missing-secret' }));
    expect(report.examined).toMatchObject({ deployments: 1, services: 1, ingresses: 1 });
    expect(formatProblems(report)).toMatch(
      /^1\. secret\/db does not exist\n(.*\n)* {3}Affects: deployment\/web, service\/web, ingress\/web\n {3}Next: .*\n.*\n\nFound 1 problem /,
    );
    await expect(cluster.run(scanForProblems(cluster, { namespace: 'none' }))).rejects.toThrow('"none" not found');
  });

  it('finds in the whole cluster each failure that it finds by name, and none where all is well', async () => {
    const report = await cluster.run(scanForProblems(cluster, {}));
    if (process.env.TRIREME_VERBOSE) console.log(formatProblems(report));
    const affected = report.problems.flatMap((problem) => problem.affected);
    const troubled = new Set(affected.map(({ object }) => object.namespace ?? object.name));
    const missed = rows.filter(({ namespace, state, to, ask }) => !state && !to && !ask && !troubled.has(namespace));
    expect(missed.map(({ namespace }) => namespace)).toEqual([]);
    expect([...troubled].filter((name) => /^(healthy-|kube-|default$|system:)/.test(name))).toEqual([]);
    expect(report.unread).toEqual([]);
  });
});

it('follows a node from a blocked drain to its loss, and a namespace that waits for it', async () => {
  await using cluster = await createCluster({ time: 'virtual' });
  const chain = async (subject: string): Promise<string> => chainOf(await cluster.why(subject, 'shop'));
  const settle = async (...objects: Parameters<typeof applyIn>[2]): Promise<void> => {
    await applyIn(cluster, 'shop', objects);
    await cluster.sleep(5000);
  };
  await settle(object('v1', 'Namespace', {}, { name: 'shop' }));
  await settle(pod(), object('policy/v1', 'PodDisruptionBudget', { spec: { selector, minAvailable: 1 } }));
  expect(await chain('no/node-1')).toBe('Ready');

  await settle(object('v1', 'Node', { spec: { unschedulable: true } }, { name: 'node-1' }));
  await settle(pod({}, {}, { name: 'late' }), object('v1', 'Secret', {}, { finalizers: ['example.com/vault'] }));
  expect(await chain('no/node-1')).toBe('DrainBlocked > BudgetExhausted');
  expect(await chain('po/late')).toBe('Unschedulable > Cordoned');

  await cluster.nodes[0]?.stop();
  await cluster.sleep(70_000);
  expect(await chain('pods/web')).toBe('NodeLost > NodeUnreachable');

  await cluster.client.resource(namespaces).delete({ name: 'shop' });
  await cluster.sleep(10_000);
  expect(await chain('ns/shop')).toBe('ContentRemains > StopUnconfirmed > NodeUnreachable');

  await cluster.client.resource(pods).delete({ namespace: 'shop', name: 'web' }, { gracePeriodSeconds: 0 });
  await cluster.sleep(10_000);
  expect(await chain('ns/shop')).toBe('ContentRemains > Finalizer');
});

it('says how to free a port of the built-in Ingress', async () => {
  await using cluster = await createCluster({ time: 'virtual' });
  // As the data path of a real node announces itself.
  const metadata = { labels: { 'kubernetes.io/service-name': 'trireme-ingress' } };
  const slice = { addressType: 'IPv4', endpoints: [], ports: [{ name: 'http', port: 10080 }] };
  await applyIn(cluster, 'kube-system', [object('discovery.k8s.io/v1', 'EndpointSlice', slice, metadata)]);
  await cluster.sleep(10_000);
  await applyIn(cluster, 'default', [pod(), service({ type: 'LoadBalancer' })]);
  await cluster.sleep(10_000);
  expect(formatExplanation(await cluster.why('svc/web', 'default'))).toContain('--ingress off');
});

describe('failures that need a cluster of their own', { shuffle: false }, () => {
  let cluster: SimulatedCluster;
  beforeAll(async () => {
    cluster = await createCluster({ time: 'virtual', capacity: { cpus: 4 }, images });
  });
  afterAll(() => cluster.stop());

  const settle = async (...objects: Parameters<typeof applyIn>[2]): Promise<void> => {
    await applyIn(cluster, 'default', objects);
    await cluster.sleep(5000);
  };
  async function expectAnswer(subject: string, chain: string, says: string): Promise<void> {
    const explanation = await cluster.why(subject);
    const text = formatExplanation(explanation);
    if (process.env.TRIREME_VERBOSE) console.log(text);
    expect(chainOf(explanation), text).toBe(chain);
    expect(text).toContain(says);
  }

  it('a sandbox that fails, for a new pod and for one that has run', async () => {
    const node = cluster.nodes[0];
    invariant(node !== undefined, 'the cluster has a node');
    await settle(pod({}, {}, { name: 'old' }));
    const broken = vi.spyOn(node.runtime, 'runPodSandbox').mockRejectedValue(new Error('no IP addresses available'));
    node.kill();
    node.runtime.killAll();
    await node.start();
    await settle(pod({}, {}, { name: 'new' }));
    for (const name of ['new', 'old']) await expectAnswer(`pod/${name}`, 'SandboxFailed', 'no IP addresses available');
    broken.mockRestore();
    await cluster.sleep(10_000);
    await expectAnswer('pod/new', 'Ready', 'is ready');
  });

  it('a nominated pod, whose victim takes its time', async () => {
    const large = { resources: { requests: { cpu: '3' } } };
    await settle(
      object('scheduling.k8s.io/v1', 'PriorityClass', { value: 10 }, { name: 'high' }),
      pod({ ...large, image: 'stubborn' }, { terminationGracePeriodSeconds: 600 }, { name: 'victim' }),
    );
    await settle(pod(large, { priorityClassName: 'high' }, { name: 'urgent' }));
    await expectAnswer('pod/urgent', 'Nominated > Terminating', 'pod/victim is deleted');
  });

  it('a CronJob that has missed runs', async () => {
    await settle(cronJob('ends', { schedule: '0 0 1 7 *', startingDeadlineSeconds: 60 }));
    const body = { status: { lastScheduleTime: '2020-07-01T00:00:00Z' } };
    const target = { name: 'web', namespace: 'default' };
    await cluster.client.resource(cronjobs).patch(target, { type: 'merge', body }, { subresource: 'status' });
    await cluster.sleep(1000);
    await expectAnswer('cronjob/web', 'RunMissed', 'startingDeadlineSeconds is 60; the next run is at');
  });

  it('a node whose disk is full', async () => {
    // The test reports in place of the kubelet.
    await cluster.nodes[0]?.stop();
    const body = { status: { conditions: [{ type: 'DiskPressure', status: 'True' }] } };
    await cluster.client
      .resource(nodes)
      .patch({ name: 'node-1' }, { type: 'strategic', body }, { subresource: 'status' });
    await cluster.sleep(5000);
    await settle(pod({}, {}, { name: 'late' }));
    await expectAnswer('pod/late', 'Unschedulable > DiskPressure', 'Next: Free disk space');
  });
});

it('scores nodes as the scheduler did', async () => {
  await using cluster = await createCluster({ time: 'virtual', nodes: 3 });
  const large = { resources: { requests: { cpu: '4', memory: '16Gi' } } };
  await applyIn(
    cluster,
    'default',
    ['node-1', 'node-3'].map((name) => pod(large, { nodeName: name }, { name })),
  );
  await applyIn(cluster, 'default', [pod({ resources: { requests: { cpu: '2', memory: '8Gi' } } })]);
  await cluster.sleep(5000);
  expect(await cluster.why('pod/web')).toMatchObject({
    message: 'is ready on node-2',
    nodes: [
      { node: 'node-2', scores: { NodeResourcesFit: 75 } },
      { node: 'node-1', scores: { NodeResourcesFit: 25 } },
      { node: 'node-3', scores: { NodeResourcesFit: 25 } },
    ],
  });
});
