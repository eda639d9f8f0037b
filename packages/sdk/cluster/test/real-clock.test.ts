import { createHttpsTransport } from '@trireme/adapter-http';
import { waitFor } from '@trireme/programs';
import { endpointslices, pods } from '@trireme/schema/resources';
import type { Service } from '@trireme/schema/types/core/v1';
import { exitAfter, logLines } from '@trireme/simulated-runtime';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type AuditEvent, createCluster, type SimulatedCluster } from '../src/node/index.ts';
import { webManifest } from './manifests.ts';
import { logs } from './pod-logs.ts';
import { isReady, podsOf, rolledOut, servedBy } from './watching.ts';

describe('a cluster on the real clock, without a socket', () => {
  let cluster: SimulatedCluster;
  const requests: AuditEvent[] = [];
  beforeAll(async () => {
    cluster = await createCluster({
      members: 3,
      nodes: 2,
      podCidr: '10.244.0.0/16,fd00:10:244::/56',
      serviceCidr: '10.96.0.0/16,fd00:10:96::/112',
      onRequest: (event) => void requests.push(event),
      images: {
        'example/task': { program: exitAfter(10, 0) },
        'example/talks': { program: logLines('hello', 'world') },
      },
    });
  });
  afterAll(() => cluster.stop());

  it('rolls out a Deployment on both nodes', async () => {
    await cluster.apply(webManifest);
    const web = await waitFor(cluster, 'the rollout', () => rolledOut(cluster));
    expect(web.status?.readyReplicas).toBe(3);
    const found = await podsOf(cluster);
    expect(found.every(isReady)).toBe(true);
    expect(new Set(found.map(({ spec }) => spec.nodeName))).toEqual(new Set(['node-1', 'node-2']));
    const served = await waitFor(cluster, 'three endpoints', async () => {
      const ips = await servedBy(cluster);
      return ips.length === 3 && ips;
    });
    expect(served).toEqual(found.map(({ status }) => status?.podIP ?? '').sort());
  });

  it('gives pods and Services addresses of both IP families', async () => {
    const [service] = await cluster.apply(`
      apiVersion: v1
      kind: Service
      metadata: { name: both }
      spec: { selector: { app: web }, ipFamilyPolicy: RequireDualStack, ports: [{ port: 80 }] }
    `);
    const { clusterIPs } = (service as Service).spec;
    expect(clusterIPs).toEqual([expect.stringMatching(/^10\.96\./), expect.stringMatching(/^fd00:10:96::/)]);
    const wanted = (await podsOf(cluster)).flatMap(({ status }) => status?.podIPs?.map(({ ip }) => ip) ?? []);
    expect(wanted).toHaveLength(6);
    await waitFor(cluster, 'endpoints of both families', async () => {
      const slices = await cluster.client.resource(endpointslices).list({ namespace: 'default' });
      const own = slices.items.filter(({ metadata }) => metadata.labels?.['kubernetes.io/service-name'] === 'both');
      const served = own.flatMap(({ endpoints = [] }) => endpoints.flatMap(({ addresses }) => addresses));
      return served.sort().join() === wanted.sort().join();
    });
  });

  it('runs containers as their images are described, and serves their logs', async () => {
    await cluster.apply(pod('task', 'example/task'));
    await cluster.apply(pod('talks', 'example/talks'));
    const phaseOf = async (name: string) =>
      (await cluster.client.resource(pods).get({ namespace: 'default', name })).status?.phase;
    await waitFor(cluster, 'the end of the task', async () => (await phaseOf('task')) === 'Succeeded');
    await waitFor(cluster, 'a pod that talks', async () => (await phaseOf('talks')) === 'Running');
    await waitFor(cluster, 'its words', async () => (await logs(cluster, 'talks')) === 'hello\nworld\n');
  });

  it('tells each request with its user, its object and its outcome', async () => {
    const asked = { namespace: 'default', name: 'nowhere' };
    await expect(cluster.client.resource(pods).get(asked)).rejects.toMatchObject({ code: 'NotFound' });
    expect(requests.find(({ objectRef }) => objectRef?.name === 'nowhere')).toMatchObject({
      verb: 'get',
      user: { username: 'kubernetes-admin' },
      objectRef: { resource: 'pods', namespace: 'default' },
      responseStatus: { code: 404 },
    });
  });

  it('names the error in a manifest', async () => {
    await expect(cluster.apply('kind: Pod')).rejects.toMatchObject({ code: 'bad-manifest' });
    await expect(cluster.apply('{apiVersion: v1, kind: Pot, metadata: {name: a}}')).rejects.toMatchObject({
      code: 'unknown-kind',
    });
    await expect(cluster.apply(pod('Bad_Name', 'example/task'))).rejects.toMatchObject({ code: 'Invalid' });
  });

  it('continues without its dead leader, which later returns with its data', async () => {
    const dead = await waitFor(cluster, 'a leader', () => cluster.leader());
    dead.kill();
    expect(dead.running).toBe(false);
    await expect(dead.handler({ method: 'GET', path: '/version', headers: {} }, { address: '' })).rejects.toMatchObject(
      {
        code: 'unreachable',
      },
    );
    await waitFor(cluster, 'another leader', () => cluster.leader());
    await cluster.apply(pod('meanwhile', 'example/talks'));
    await dead.restart();
    const answer = await waitFor(cluster, 'the data on the restarted member', async () => {
      const { status } = await dead.handler(
        { method: 'GET', path: '/api/v1/namespaces/default/pods/meanwhile', headers: {} },
        { address: '', certificate: { commonName: 'test', organizations: ['system:masters'], fingerprint: '' } },
      );
      return status === 200 && status;
    });
    expect(answer).toBe(200);
  });

  it('adds nodes', async () => {
    const node = await cluster.addNode();
    expect(node.name).toBe('node-3');
    expect(cluster.nodes.map(({ name }) => name)).toEqual(['node-1', 'node-2', 'node-3']);
  });

  it('names the condition that was not met in time', async () => {
    await expect(cluster.waitFor('a miracle', () => false, { timeoutMs: 50 })).rejects.toMatchObject({
      code: 'timeout',
      message: 'wait for a miracle: timed out after 50 ms.',
    });
  });
});

describe('a cluster that is stopped', () => {
  it('leaves nothing behind', async () => {
    const timers = (): number => process.getActiveResourcesInfo().filter((kind) => kind === 'Timeout').length;
    const before = timers();
    const cluster = await createCluster({ members: 3, nodes: 2, https: true });
    expect(cluster.url).toMatch(/^https:\/\/127\.0\.0\.1:\d+$/);
    expect(timers()).toBeGreaterThan(before);
    const sleeper = cluster.sleep(60_000);
    await cluster.stop();
    await expect(sleeper).rejects.toMatchObject({ code: 'broken-off' });
    // The test runner's own timers come and go.
    while (timers() > before) await new Promise((resolve) => setImmediate(resolve));
    const transport = createHttpsTransport({ endpoints: [cluster.url], tls: { insecure: true } });
    const version = { method: 'GET', path: '/version', headers: {} };
    await expect(transport.request(version)).rejects.toMatchObject({ code: 'unreachable' });
    await expect(cluster.transport.request(version)).rejects.toMatchObject({ code: 'unreachable' });
  });

  it.each([
    { options: { members: 0 }, code: 'bad-size' },
    { options: { nodes: -1 }, code: 'bad-size' },
    { options: { https: true, time: 'virtual' }, code: 'bad-options' },
  ] as const)('is not begun with %o', async ({ options, code }) => {
    await expect(createCluster(options)).rejects.toMatchObject({ code });
  });
});

function pod(name: string, image: string): string {
  return `
    apiVersion: v1
    kind: Pod
    metadata: { name: "${name}" }
    spec: { restartPolicy: Never, containers: [{ name: app, image: ${image} }] }
  `;
}
