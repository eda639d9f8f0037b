import { emptyBytes, fromUtf8, utf8 } from '@trireme/base';
import { createCluster, createVirtualTime, type SimulatedCluster } from '@trireme/cluster/node';
import {
  activityPath,
  atHeader,
  type Change,
  type ChangeQuery,
  changesPath,
  forgetSecretPath,
  historyPath,
  pathAt,
} from '@trireme/history-client/wire';
import { readBody } from '@trireme/ports';
import { images } from '@trireme/why/test-cases';
import { applyIn, deployment, object, running } from '@trireme/why/test-objects';
import { afterAll, beforeAll, expect, it } from 'vitest';

const rbac = 'rbac.authorization.k8s.io';
const maps = '/api/v1/namespaces/default/configmaps';
const secrets = '/api/v1/namespaces/default/secrets';
const pods = '/api/v1/namespaces/default/pods';
const web = '/apis/apps/v1/namespaces/default/deployments/web';
const time = createVirtualTime();
let cluster: SimulatedCluster;
const moments = { healthy: '', broken: '' };

interface Call {
  readonly method?: string;
  readonly body?: object;
  readonly user?: string;
  readonly accept?: string;
  readonly member?: number;
}

async function send(path: string, { method = 'GET', body, user, accept = '*/*', member = 0 }: Call = {}) {
  const certificate = {
    commonName: user ?? 'ann',
    organizations: user ? [] : ['system:masters'],
    fingerprint: user ?? '',
  };
  const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
  const headers = { accept, 'content-type': type, 'user-agent': 'editor/1.0' };
  const request = { method, path, headers, ...(body && { body: utf8(JSON.stringify(body)) }) };
  const answer = async () => {
    const response = await (cluster.members[member] ?? cluster).handler(request, { address: '127.0.0.1', certificate });
    const text = fromUtf8((await readBody(response.body, 2 ** 24)) ?? emptyBytes);
    return { status: response.status, at: response.headers[atHeader], text, json: JSON.parse(text) };
  };
  return await cluster.run(answer());
}

const changes = async (query: ChangeQuery, call?: Call): Promise<Change[]> =>
  (await send(changesPath(query), call)).json.items;

async function moment(): Promise<string> {
  await cluster.sleep(1500);
  return new Date(cluster.time.now() - 100).toISOString();
}

beforeAll(async () => {
  cluster = await createCluster({ members: 3, time, images });
  const view = {
    subjects: [{ kind: 'User', name: 'viewer' }],
    roleRef: { apiGroup: rbac, kind: 'ClusterRole', name: 'view' },
  };
  await applyIn(cluster, 'default', [
    object(`${rbac}/v1`, 'RoleBinding', view, { name: 'viewer' }),
    deployment(running({})),
  ]);
  for (const name of ['a', 'ab', 'b'])
    await send(maps, { method: 'POST', body: { metadata: { name, labels: { name } }, data: { v: '1' } } });
  await send(secrets, { method: 'POST', body: { metadata: { name: 'db' }, stringData: { pass: 'one', user: 'app' } } });
  await cluster.sleep(5000);
  moments.healthy = await moment();
  await send(`${maps}/a`, { method: 'PATCH', body: { data: { v: '2' } }, member: 1 });
  await send(`${maps}/b`, { method: 'DELETE', member: 2 });
  await send(`${secrets}/db`, { method: 'PATCH', body: { stringData: { pass: 'two' } } });
  const template = { spec: { containers: [{ name: 'app', image: 'crashes' }] } };
  await send(web, { method: 'PATCH', body: { spec: { template } } });
  await cluster.sleep(20_000);
  moments.broken = await moment();
  await send(web, { method: 'DELETE' });
  // Some of the changes are on disk now, and some are not.
  await cluster.sleep(70_000);
  await send(`${maps}/a`, { method: 'PATCH', body: { metadata: { labels: { more: 'yes' } } } });
  await moment();
});
afterAll(() => cluster.stop());

it.each([0, 1, 2])('reads objects and lists of the past on member %i', async (member) => {
  const at = { at: moments.healthy };
  expect(await send(pathAt(`${maps}/a`, at), { member })).toMatchObject({
    at: moments.healthy,
    json: { data: { v: '1' } },
  });
  expect(await send(pathAt(`${maps}/b`, { at: moments.broken }), { member })).toMatchObject({
    status: 404,
    at: moments.broken,
  });
  const names = async (query: string) => {
    const { items, metadata } = (await send(pathAt(`${maps}?${query}`, at), { member })).json;
    return [items.map((item: { metadata: { name: string } }) => item.metadata.name), metadata.continue];
  };
  expect(await names('labelSelector=name')).toEqual([['a', 'ab', 'b'], undefined]);
  expect(await names('fieldSelector=metadata.name=a')).toEqual([['a'], undefined]);
  expect(await names('fieldSelector=metadata.name=a&limit=1')).toEqual([['a'], undefined]);
  const [first, token] = await names('limit=2');
  expect([first, await names(`limit=2&continue=${token}`)]).toEqual([
    ['a', 'ab'],
    [['b', 'kube-root-ca.crt'], undefined],
  ]);
  expect((await send(pathAt(`${secrets}/db`, at), { member })).json.data.pass).toBe(btoa('one'));
});

it('counts ages and explains from the moment', async () => {
  const accept = 'application/json;as=Table;v=v1;g=meta.k8s.io';
  const { rows } = (await send(pathAt(pods, { at: moments.healthy }), { accept })).json;
  expect(rows[0].cells.slice(2, 5)).toEqual(['Running', '0', expect.stringMatching(/^\ds$/)]);
  const why = await send(pathAt(`${web}/why`, { at: moments.broken }));
  expect([why.at, why.text]).toEqual([moments.broken, expect.stringContaining('exit')]);
  expect(why.text).toContain('log: cannot reach the database');
  expect((await send(`${web}/why`)).status).toBe(404);
});

it('lists the changes with the same author and time on every member', async () => {
  const query = {
    resource: 'configmaps',
    namespace: 'default',
    since: moments.healthy,
    order: 'oldest',
    objects: true,
  } as const;
  const found = await changes(query);
  const author = { user: 'ann', manager: 'editor' };
  expect(found).toMatchObject([
    {
      type: 'updated',
      name: 'a',
      kind: 'ConfigMap',
      version: 'v1',
      part: 'spec',
      author,
      before: { data: { v: '1' } },
      after: { data: { v: '2' } },
    },
    { type: 'deleted', name: 'b', author, before: { data: { v: '1' } } },
    { type: 'updated', name: 'a', part: 'metadata' },
  ]);
  for (const member of [1, 2]) expect(await changes(query, { member })).toEqual(found);
  const before = await send(pathAt(`${maps}/b`, { atRevision: (found[1]?.revision ?? 0) - 1 }));
  expect(before.json).toEqual(found[1]?.before);
});

it.each(['newest', 'oldest'] as const)('pages through the changes, %s first', async (order) => {
  const all = await changes({ namespace: 'default', order, limit: 1000 });
  const paged: Change[] = [];
  let token: string | undefined;
  do {
    const { json } = await send(changesPath({ namespace: 'default', order, limit: 7, continue: token }));
    paged.push(...json.items);
    token = json.continue;
  } while (token);
  expect(all.length).toBeGreaterThan(20);
  expect(paged).toEqual(all);
});

it('marks and counts rollouts and failures, and leaves out leases and events', async () => {
  const all = await changes({ limit: 1000, since: moments.healthy });
  const marked = (mark: string) => all.filter((change) => change.mark === mark);
  expect(marked('rollout')).toMatchObject([{ resource: 'deployments', name: 'web' }]);
  expect(marked('failure')[0]).toMatchObject({ resource: 'pods', ownerUid: expect.any(String) });
  expect(all.filter(({ resource }) => ['leases', 'events'].includes(resource))).toEqual([]);
  expect(await changes({ resource: 'events', limit: 1 })).toHaveLength(1);
  for (const count of [1, 50]) {
    const { buckets } = (await send(activityPath({ since: moments.healthy, buckets: count }))).json;
    const sums = ['changes', 'rollouts', 'failures'].map((name) =>
      buckets.reduce((sum: number, each: never) => sum + each[name], 0),
    );
    expect([buckets.length, ...sums]).toEqual([count, all.length, 1, marked('failure').length]);
  }
});

it("keeps to today's permissions", async () => {
  const user = 'viewer';
  const seen = await changes({ limit: 1000 }, { user });
  expect(new Set(seen.map(({ namespace, name }) => namespace || name))).toEqual(new Set(['default']));
  expect(seen.filter(({ resource }) => resource === 'secrets' || resource === 'rolebindings')).toEqual([]);
  expect(await changes({}, { user: 'nobody' })).toEqual([]);
  expect((await send(activityPath({ buckets: 1 }), { user })).json.buckets[0].changes).toBe(seen.length);
  expect((await send(historyPath, { user: 'nobody' })).json).toMatchObject({ gaps: [], retention: '168h0m0s' });
  const refused = [
    await send(pathAt(`${secrets}/db`, { at: moments.healthy }), { user }),
    await send(changesPath({ resource: 'secrets', namespace: 'default' }), { user }),
    await send(forgetSecretPath('default', 'db'), { user, method: 'DELETE' }),
    await send(`${historyPath}/segments`, { user }),
  ];
  expect(refused.map(({ status }) => status)).toEqual([403, 403, 403, 403]);
});

it('hides an earlier namespace of the same name from users of the present one', async () => {
  const [user, shop] = ['tenant', '/api/v1/namespaces/shop'];
  const create = async (name: string): Promise<string> => {
    await send('/api/v1/namespaces', { method: 'POST', body: { metadata: { name: 'shop' } } });
    const annotations = { 'example.com/applied': '{"stringData":{"pass":"hunter"}}' };
    await send(`${shop}/secrets`, {
      method: 'POST',
      body: { metadata: { name, annotations }, stringData: { pass: 'hunter' } },
    });
    const body = {
      metadata: { name: user },
      subjects: [{ kind: 'User', name: user }],
      roleRef: { apiGroup: rbac, kind: 'ClusterRole', name: 'admin' },
    };
    await send(`/apis/${rbac}/v1/namespaces/shop/rolebindings`, { method: 'POST', body });
    return await moment();
  };
  const earlier = await create('old');
  await send(shop, { method: 'DELETE' });
  await cluster.sleep(15_000);
  const present = await create('new');
  const seenBy = async (call: Call) => ({
    old: (await send(pathAt(`${shop}/secrets/old`, { at: earlier }), call)).status,
    new: (await send(pathAt(`${shop}/secrets/new`, { at: present }), call)).status,
    listed: (await send(pathAt(`${shop}/secrets`, { at: earlier }), call)).json.items.length,
    changed: (await changes({ resource: 'secrets', namespace: 'shop' }, call)).map(({ name }) => name),
    counted: (await send(activityPath({ resource: 'secrets', namespace: 'shop', buckets: 1 }), call)).json.buckets[0]
      .changes,
  });
  // In memory, and then on disk.
  for (const waitMs of [0, 65_000]) {
    await cluster.sleep(waitMs);
    expect(await seenBy({ user })).toEqual({ old: 404, new: 200, listed: 0, changed: ['new'], counted: 1 });
    expect(await seenBy({})).toEqual({ old: 200, new: 200, listed: 1, changed: ['new', 'old', 'old'], counted: 3 });
  }
  const feed = await send(changesPath({ resource: 'secrets', namespace: 'shop', objects: true }));
  expect(feed.text).toContain('"example.com/applied":"***"');
  expect(feed.text).not.toContain('hunter');
  const forget = async (name: string, call: Call) =>
    (await send(forgetSecretPath('shop', name), { ...call, method: 'DELETE' })).status;
  expect([await forget('old', { user }), await forget('new', { user }), await forget('old', {})]).toEqual([
    403, 200, 200,
  ]);
});

it.each([
  [`${maps}?at=2001-01-01T00:00:00Z`, 'GET', 410, 'it reaches from'],
  [`${maps}?at=2101-01-01T00:00:00Z`, 'GET', 410, 'it reaches from'],
  [`${maps}?atRevision=99999999`, 'GET', 410, 'revision 99999999'],
  ['/apis/coordination.k8s.io/v1/leases?atRevision=9', 'GET', 410, 'has no leases'],
  [`${maps}?at=yesterday`, 'GET', 400, 'RFC 3339'],
  [`${maps}?atRevision=9&watch=1`, 'GET', 400, 'can only be read'],
  [`${maps}/a?atRevision=9`, 'DELETE', 400, 'can only be read'],
  [`${pods}/x/log?atRevision=9`, 'GET', 400, 'has no pods/log'],
  [changesPath({ continue: 'x' }), 'GET', 400, 'continue'],
  [forgetSecretPath('default', 'x'.repeat(400)), 'DELETE', 400, 'long name'],
  [historyPath, 'DELETE', 405, 'not supported'],
])('refuses %s', async (path, method, status, text) => {
  expect(await send(path, { method })).toMatchObject({ status, text: expect.stringContaining(text) });
});

it('masks Secrets, and forgets one also on a member that is down and then fills its gap', async () => {
  const query = { resource: 'secrets', name: 'db', objects: true };
  expect((await changes(query))[0]).toMatchObject({
    before: { data: { pass: '*** (before)', user: '***' } },
    after: { data: { pass: '*** (after)', user: '***' } },
  });
  cluster.members[2]?.kill();
  await cluster.sleep(10_000);
  await send(`${secrets}/db`, { method: 'DELETE' });
  expect((await send(forgetSecretPath('default', 'db'), { method: 'DELETE' })).status).toBe(200);
  await send(`${maps}/a`, { method: 'PATCH', body: { data: { v: 'missed' } } });
  const missed = await moment();
  const store = cluster.members[0]?.store;
  await cluster.run(Promise.resolve(store?.kv.compact(store.status().revision)));
  await cluster.members[2]?.restart();
  expect((await send(historyPath, { member: 2 })).json.gaps).toHaveLength(1);
  expect((await send(pathAt(`${maps}/a`, { at: missed }), { member: 2 })).text).toContain('with a gap from');
  await cluster.sleep(25_000);
  for (const member of [0, 1, 2]) {
    expect((await send(historyPath, { member })).json.gaps).toEqual([]);
    expect((await send(pathAt(`${maps}/a`, { at: missed }), { member })).json.data.v).toBe('missed');
    expect(await changes(query, { member })).toEqual([]);
    expect((await send(pathAt(`${secrets}/db`, { at: moments.healthy }), { member })).status).toBe(404);
  }
});
