import { createHttpsTransport } from '@trireme/adapter-http';
import { fromUtf8, utf8 } from '@trireme/base';
import { createApiClient } from '@trireme/client';
import { type HttpTransport, readBody } from '@trireme/ports';
import { createWatchFrameReader, protobufMediaType } from '@trireme/schema';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { createCluster, type ServedCluster, serviceAccountKubeconfig } from '../src/node/index.ts';
import { configmaps, jobs, nodes, pods } from '../src/resources.ts';

const root = '/apis/test.trireme.dev/v1';
const namespace = 'default';
let cluster: ServedCluster;
let admin: HttpTransport;
const opened: HttpTransport[] = [];

function connect(kubeconfig: string): HttpTransport {
  const { clusters, users } = JSON.parse(kubeconfig);
  const { token, 'client-certificate-data': cert, 'client-key-data': key } = users[0].user;
  const tls = {
    ca: atob(clusters[0].cluster['certificate-authority-data']),
    ...(cert && { cert: atob(cert), key: atob(key) }),
  };
  const transport = createHttpsTransport({ endpoints: [cluster.url], tls, token });
  opened.push(transport);
  return transport;
}

async function send(action: string, fields: object, transport = admin, headers = {}) {
  const body = utf8(JSON.stringify(fields));
  const response = await transport.request({ method: 'POST', path: `${root}/${action}`, headers, body });
  return { ...JSON.parse(fromUtf8((await readBody(response.body, 1 << 20)) ?? utf8(''))), code: response.status };
}

async function control(action: string, fields: object) {
  const answer = await send(action, fields);
  expect(answer).toMatchObject({ code: 201 });
  return answer;
}

const outside = () => createApiClient(admin, { time: cluster.time, maxRetries: 0 }).resource(configmaps);
const map = (name: string) => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, namespace } }) as const;
const applyPod = (name: string, image: string) =>
  cluster.apply(
    `{"apiVersion":"v1","kind":"Pod","metadata":{"name":"${name}"},"spec":{"containers":[{"name":"main","image":"${image}","readinessProbe":{"periodSeconds":1,"tcpSocket":{"port":80}}}]}}`,
  );
const containerOf = async (name: string) =>
  (await cluster.client.resource(pods).get({ namespace, name })).status?.containerStatuses?.[0];
const readiness = async () =>
  (await cluster.client.resource(nodes).get({ name: 'node-1' })).status?.conditions?.find(
    ({ type }) => type === 'Ready',
  );

beforeAll(async () => {
  cluster = await createCluster({ https: true });
  admin = connect(cluster.kubeconfig);
});
afterAll(async () => {
  for (const transport of opened) await transport.close?.();
  await cluster.stop();
});

describe('the control endpoint', () => {
  it('serves only administrators', async () => {
    await cluster.apply('{"apiVersion":"v1","kind":"ServiceAccount","metadata":{"name":"ci"}}');
    const account = connect(await serviceAccountKubeconfig(cluster, 'default/ci'));
    const anonymous = createHttpsTransport({ endpoints: [cluster.url], tls: { insecure: true } });
    opened.push(anonymous);
    const codeOf = async (transport: HttpTransport, headers = {}) =>
      (await send('set-faults', { faults: [] }, transport, headers)).code;
    expect(await codeOf(anonymous)).toBe(403);
    expect(await codeOf(anonymous, { authorization: 'Bearer wrong' })).toBe(401);
    expect(await codeOf(admin, { 'impersonate-user': 'ann' })).toBe(403);
    expect(await codeOf(account)).toBe(403);
    await cluster.apply(`
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRoleBinding
      metadata: { name: ci }
      subjects: [{ kind: ServiceAccount, name: ci, namespace: default }]
      roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin }
    `);
    await expect.poll(() => codeOf(account)).toBe(201);
  });

  it('is no part of the API server', async () => {
    const { status } = await cluster.transport.request({ method: 'POST', path: `${root}/set-faults`, headers: {} });
    expect(status).toBe(404);
  });

  it.each([
    ['burn', {}, 404, 'The actions are crash-pod'],
    ['crash-pod', { pod: 'web' }, 400, 'there is no field "pod"'],
    ['crash-pod', { name: 'nothing' }, 404, 'no container of pod default/nothing runs now'],
    ['kill-node', { name: 'node-9' }, 404, 'none of the nodes: node-1'],
    ['advance-clock', {}, 400, '"seconds" is missing'],
    ['advance-clock', { seconds: -1 }, 400, 'must be a number from 0'],
    ['set-faults', { faults: ['fire'] }, 400, 'each item one of conflicts'],
  ])('refuses %s with %j', async (action, fields, code, message) => {
    expect(await send(action, fields)).toMatchObject({ code, message: expect.stringContaining(message) });
  });

  it('crashes a pod, and fails its probes', async () => {
    await applyPod('web', 'example/web');
    await expect.poll(() => containerOf('web')).toMatchObject({ ready: true });
    await control('crash-pod', { name: 'web', exitCode: 3 });
    await expect
      .poll(() => containerOf('web'))
      .toMatchObject({ ready: true, lastState: { terminated: { exitCode: 3 } } });
    await control('set-probes', { name: 'web', outcome: 'timeout' });
    await control('advance-clock', { seconds: 10 });
    await expect.poll(() => containerOf('web')).toMatchObject({ ready: false });
  });

  it('fails the pulls of an image that a node has, until it is restored', async () => {
    await control('set-image', { image: 'example/web:1', exitCode: 7 });
    await applyPod('first', 'example/web:1');
    await expect.poll(() => containerOf('first')).toMatchObject({ lastState: { terminated: { exitCode: 7 } } });
    await control('set-image', { image: 'example/web:1', pullError: 'quota exceeded' });
    await applyPod('second', 'example/web:1');
    await expect.poll(async () => (await containerOf('second'))?.state?.waiting?.message).toContain('quota exceeded');
    await control('set-image', { image: 'example/web:1' });
    await control('advance-clock', { seconds: 30 });
    await expect.poll(() => containerOf('second')).toMatchObject({ ready: true });
  });

  it('moves the clock, so that a CronJob runs while the node stays ready', async () => {
    const before = await readiness();
    await cluster.apply(`
      apiVersion: batch/v1
      kind: CronJob
      metadata: { name: often }
      spec:
        schedule: "*/5 * * * *"
        jobTemplate: { spec: { template: { spec: { restartPolicy: Never, containers: [{ name: a, image: a }] } } } }
    `);
    const { now } = await control('advance-clock', { seconds: 610 });
    expect(Date.parse(now) - Date.now()).toBeGreaterThan(600_000);
    await expect.poll(async () => (await cluster.client.resource(jobs).list()).items.length).toBeGreaterThanOrEqual(2);
    expect(await readiness()).toMatchObject({ status: 'True', lastTransitionTime: before?.lastTransitionTime });
  });

  it('kills and starts a node and the only member', async () => {
    await control('kill-node', { name: 'node-1' });
    await control('advance-clock', { seconds: 70 });
    await expect.poll(readiness).toMatchObject({ status: 'Unknown' });
    await control('start-node', { name: 'node-1' });
    await expect.poll(readiness).toMatchObject({ status: 'True' });
    await control('kill-member', { name: 'member-1' });
    await expect(outside().list()).rejects.toMatchObject({ code: 'ServiceUnavailable' });
    await control('start-member', { name: 'member-1' });
    await expect.poll(() => outside().list()).toMatchObject({ kind: 'ConfigMapList' });
  });
});

describe('faults of requests', () => {
  afterEach(() => control('set-faults', { faults: [] }));

  it('loses the answer of a write that takes effect, or the request itself', async () => {
    await control('set-faults', { faults: ['lost-answers'], count: 1 });
    await expect(outside().create(map('answer'))).rejects.toThrow();
    await expect(outside().create(map('answer'))).rejects.toMatchObject({ code: 'AlreadyExists' });
    const { caused } = await control('set-faults', { faults: ['lost-requests'], count: 1 });
    expect(caused).toEqual([{ name: 'lost-answers', request: 'create configmaps default/answer', occurrence: 1 }]);
    await expect(outside().create(map('request'))).rejects.toThrow();
    await outside().create(map('request'));
  });

  it('causes a conflict, and leaves the object as it was', async () => {
    const created = await outside().create(map('conflict'));
    await control('set-faults', { faults: ['conflicts'] });
    await expect(outside().update(created)).rejects.toMatchObject({ code: 'Conflict' });
    expect((await outside().get(created.metadata)).metadata.annotations).toBeUndefined();
  });

  it('throttles the same requests for the same seed, and only the chosen ones', async () => {
    const pattern = async (seed: number, filter = {}): Promise<string> => {
      await control('set-faults', { faults: ['throttling'], seed, probability: 0.5, ...filter });
      let codes = '';
      for (let i = 0; i < 12; i++)
        codes += await outside()
          .list()
          .then(
            () => '.',
            ({ code }) => code[0],
          );
      return codes;
    };
    const first = await pattern(1);
    expect(first).toMatch(/T\.|\.T/);
    expect(await pattern(1, { verbs: ['list'], resources: ['configmaps'] })).toBe(first);
    expect(await pattern(2)).not.toBe(first);
    for (const filter of [{ verbs: ['get'] }, { resources: ['pods'] }, { userAgent: 'other' }])
      expect(await pattern(1, filter)).toBe('.'.repeat(12));
  });

  it('holds back the events of a watch that was open before', async () => {
    await outside().create(map('stale'));
    const events = outside().watch({ namespace, fieldSelector: 'metadata.name=stale' })[Symbol.asyncIterator]();
    await events.next();
    await control('set-faults', { faults: ['stale-watches'], delaySeconds: 100 });
    const startMs = cluster.time.monotonic();
    await outside().delete({ namespace, name: 'stale' });
    const arrival = events.next().then(() => cluster.time.monotonic());
    await control('advance-clock', { seconds: 110 });
    expect((await arrival) - startMs).toBeGreaterThanOrEqual(100_000);
    await events.return?.();
  });

  it('expires watches in JSON and protobuf', async () => {
    await control('set-faults', { faults: ['expired-watches'] });
    await expect(outside().watch({})[Symbol.asyncIterator]().next()).rejects.toMatchObject({ status: { code: 410 } });
    const headers = { accept: protobufMediaType };
    const { body } = await admin.request({ method: 'GET', path: '/api/v1/configmaps?watch=1', headers });
    const frames = createWatchFrameReader().push((await readBody(body, 1 << 20)) ?? utf8(''));
    expect(frames.map(({ type }) => type)).toEqual(['ERROR']);
  });
});
