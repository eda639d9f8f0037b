import { emptyBytes, fromUtf8 } from '@trireme/base';
import { type AuditEvent, createCluster, type SimulatedCluster } from '@trireme/cluster/node';
import { type Headers, type HttpTransport, readBody } from '@trireme/ports';
import { evidencePath } from '@trireme/telemetry';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { askWhy } from '../src/host/index.ts';
import { images } from './cases/index.ts';
import { applyIn, chainOf, deployment, needsPassword, object, pod, running, service } from './objects.ts';

const rbac = 'rbac.authorization.k8s.io';
const audited: AuditEvent[] = [];
let cluster: SimulatedCluster;

beforeAll(async () => {
  cluster = await createCluster({ time: 'virtual', images, onRequest: (event) => audited.push(event) });
  const binding = (name: string, kind: string, role: string) =>
    object(
      `${rbac}/v1`,
      'RoleBinding',
      { subjects: [{ kind: 'User', name }], roleRef: { apiGroup: rbac, kind, name: role } },
      { name },
    );
  const user = (name: string, ...resources: string[]) => [
    object(`${rbac}/v1`, 'Role', { rules: [{ apiGroups: [''], resources, verbs: ['get'] }] }, { name }),
    binding(name, 'Role', name),
  ];
  await applyIn(cluster, 'default', [
    binding('viewer', 'ClusterRole', 'view'),
    ...user('narrow', 'pods', 'services', '*/why'),
    ...user('only-why', 'pods/why'),
    ...user('only-pods', 'pods'),
    object('v1', 'Secret', { stringData: { pass: 'hunter2' } }, { name: 'db' }),
    deployment(running(needsPassword)),
    service(),
    pod({ image: 'crashes' }, {}, { name: 'crashes' }),
    pod({ resources: { requests: { cpu: '9' } } }, {}, { name: 'large' }),
  ]);
  await cluster.sleep(5000);
});
afterAll(() => cluster.stop());

async function send(path: string, user?: string, headers: Headers = {}, method = 'GET') {
  const certificate = {
    commonName: user ?? 'admin',
    organizations: user ? [] : ['system:masters'],
    fingerprint: user ?? '',
  };
  const { status, body } = await cluster.handler({ method, path, headers }, { address: '127.0.0.1', certificate });
  const text = fromUtf8((await readBody(body, 2 ** 24)) ?? emptyBytes);
  return { status, text, json: JSON.parse(text) };
}

const ask: typeof send = (...args) => cluster.run(send(...args));
const why = (object: string): string => `/api/v1/namespaces/default/${object}/why`;

it.each([
  ['/apis/apps/v1/namespaces/default/deployments/web/why', 'deployments.apps/web'],
  [why('pods/large'), 'pod/large'],
  ['/api/v1/namespaces/default/why', 'ns/default'],
  ['/api/v1/nodes/node-1/why', 'node/node-1'],
])('answers %s as cluster.why does', async (path, subject) => {
  expect((await ask(path)).json).toEqual(await cluster.why(subject));
});

it.each([
  ['viewer', 'node-1: it is simulated'],
  ['narrow', 'forbidden'],
])('tells %s which evidence is missing', async (user, reason) => {
  const { unchecked, checked } = (await ask(why('pods/crashes'), user)).json;
  expect(unchecked).toEqual([`kills, throttling, mounts and lookups (${reason})`]);
  expect(checked.join()).not.toContain('kills');
});

it.each([
  [404, why('pods/none'), undefined, 'GET'],
  [405, why('pods/large'), undefined, 'DELETE'],
  [403, why('pods/large'), 'only-why', 'GET'],
  [403, why('pods/large'), 'only-pods', 'GET'],
  [403, why('secrets/db'), 'viewer', 'GET'],
  [200, evidencePath('default', 'Pod', 'crashes'), 'viewer', 'GET'],
  [200, evidencePath('default', 'Ingress', 'web'), 'viewer', 'GET'],
  [403, evidencePath('default', 'Pod', 'crashes'), 'only-pods', 'GET'],
  [403, evidencePath('default', 'Ingress', 'web'), 'narrow', 'GET'],
  [403, evidencePath('kube-system', 'Ingress', 'web'), 'viewer', 'GET'],
  [400, evidencePath('default', 'Ingress', ''), undefined, 'GET'],
  [404, evidencePath('default', 'Secret', 'db'), undefined, 'GET'],
])('answers %i at %s for %s', async (status, path, user, method) => {
  expect((await ask(path, user, {}, method)).status).toBe(status);
});

it('names nodes only to users who may list them', async () => {
  const path = why('pods/large');
  expect((await ask(path)).text).toContain('node-1');
  for (const { text, json } of [
    await ask(path, 'viewer'),
    await ask(path, undefined, { 'impersonate-user': 'viewer' }),
  ]) {
    expect(json).toMatchObject({ reason: 'Unschedulable', unread: ['nodes (forbidden)'] });
    expect(text).toContain('Insufficient cpu');
    expect(text).not.toContain('node-1');
  }
});

it('shows logs only to users who may read them, and audits the read', async () => {
  expect((await ask(why('pods/crashes'), 'narrow')).text).not.toContain('database');
  expect((await ask(why('pods/crashes'), 'viewer')).text).toContain('database');
  expect(audited.findLast(({ objectRef }) => objectRef?.subresource === 'log')?.user.username).toBe('viewer');
});

it('does not take unreadable objects for absent ones', async () => {
  expect(chainOf((await ask(why('services/web'), 'narrow')).json)).toBe('Unknown');
  expect(chainOf((await ask(why('pods/crashes'), 'narrow')).json)).toBe('Crashed');
});

it('does not fetch the data of Secrets', async () => {
  let received = '';
  const transport: HttpTransport = {
    async request(request) {
      const response = await cluster.transport.request(request);
      const body = (await readBody(response.body, 2 ** 24)) ?? emptyBytes;
      received += fromUtf8(body);
      return { ...response, body };
    },
  };
  const chain = async (kind: string, name: string) =>
    chainOf(await cluster.run(askWhy({ transport, time: cluster.time }, { kind, name, namespace: 'default' })));
  expect(await chain('secret', 'db')).toBe('Exists');
  expect(await chain('deploy', 'web')).toMatch(/KeyNotFound$/);
  expect(received).not.toContain(btoa('hunter2'));
});

it('is not listed in discovery', async () => {
  const { text } = await ask('/api/v1');
  expect(text).toContain('pods/log');
  expect(text).not.toContain('why');
});

it('limits the running requests of each user', async () => {
  const users = [...Array<string>(5).fill('viewer'), 'narrow'];
  const answers = await cluster.run(Promise.all(users.map((user) => send(why('pods/large'), user))));
  expect(answers.map(({ status }) => status)).toEqual([200, 200, 200, 200, 429, 200]);
});

it("gives the scheduler's own message if running its plugins would cost too much", async () => {
  const deps = { transport: cluster.transport, time: cluster.time, maxSchedulingCost: 10 };
  const explanation = await cluster.run(askWhy(deps, { kind: 'pod', name: 'large', namespace: 'default' }));
  expect(explanation).toMatchObject({ nodes: undefined, details: [expect.stringContaining('1 Insufficient cpu')] });
});

it('does not parse a page of many megabytes', async () => {
  await applyIn(
    cluster,
    'kube-public',
    [...'abcde'].map((name) => pod({ args: ['x'.repeat(900_000)] }, { schedulerName: 'none' }, { name })),
  );
  const { json } = await ask(why('pods/large'));
  expect(json).toMatchObject({ reason: 'Unschedulable', unread: [expect.stringContaining('too much for the server')] });
});
