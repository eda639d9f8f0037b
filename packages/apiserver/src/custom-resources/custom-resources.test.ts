import { beforeEach, describe, expect, it } from 'vitest';
import { startTestServer, type TestJson, type TestServer } from '../testing/harness.ts';

let test: TestServer;
const definitions = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
const cronTabs = '/apis/stable.example.com/v1/namespaces/default/crontabs';
const merge = { headers: { 'content-type': 'application/merge-patch+json' } };

const version = (name: string, more: object = {}): object => {
  const spec = { type: 'object', properties: { cronSpec: { type: 'string' }, replicas: { type: 'integer' } } };
  const openAPIV3Schema = { type: 'object', properties: { spec } };
  return { name, served: true, storage: name === 'v1', schema: { openAPIV3Schema }, ...more };
};

const definition = (names: object = {}, spec: object = {}): object => {
  const all = { plural: 'crontabs', singular: 'crontab', kind: 'CronTab', listKind: 'CronTabList', shortNames: ['ct'] };
  const given = { ...all, ...names };
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${given.plural}.stable.example.com` },
    spec: { group: 'stable.example.com', scope: 'Namespaced', names: given, versions: [version('v1')], ...spec },
  };
};

/** Creates a definition and returns it with its status. */
async function define(given: object = definition()): Promise<TestJson> {
  const created = await test.ask('POST', definitions, given);
  expect(created.status, created.text).toBe(201);
  await test.time.settle();
  return (await test.ask('GET', `${definitions}/${created.json.metadata?.name}`)).json;
}

const conditionsOf = ({ status }: TestJson): readonly string[] => {
  const conditions = (status?.conditions ?? []) as unknown as readonly Record<string, string>[];
  return conditions.map(({ type, status: value, reason }) => `${type} ${value} ${reason}`);
};

beforeEach(async () => {
  test = await startTestServer();
});

describe('a definition', () => {
  it('is established, and its resource is served', async () => {
    const established = await define();
    expect(conditionsOf(established)).toEqual([
      'NamesAccepted True NoConflicts',
      'Established True InitialNamesAccepted',
    ]);
    expect(established.status).toMatchObject({ acceptedNames: established.spec?.names, storedVersions: ['v1'] });
    const created = await test.ask('POST', cronTabs, { metadata: { name: 'a' }, spec: { replicas: 1 } });
    expect([created.status, created.json]).toMatchObject([
      201,
      { kind: 'CronTab', apiVersion: 'stable.example.com/v1', metadata: { generation: 1 } },
    ]);
    const list = (await test.ask('GET', cronTabs)).json;
    expect(list).toMatchObject({
      kind: 'CronTabList',
      items: [{ kind: 'CronTab', apiVersion: 'stable.example.com/v1' }],
    });
  });

  it('gets no name of another one, until that one is gone', async () => {
    await define();
    const second = await define(
      definition({ plural: 'others', singular: 'other', kind: 'Other', listKind: 'OtherList' }),
    );
    expect(conditionsOf(second)).toEqual(['NamesAccepted False ShortNamesConflict', 'Established False NotAccepted']);
    expect(second.status?.conditions).toMatchObject([{ message: '"ct" is already in use' }, {}]);
    expect((await test.ask('GET', '/apis/stable.example.com/v1/others')).status).toBe(404);
    await test.ask('DELETE', `${definitions}/crontabs.stable.example.com`);
    await test.time.settle();
    expect((await test.ask('GET', '/apis/stable.example.com/v1/others')).status).toBe(200);
  });

  it('is removed after its objects and their finalizers', async () => {
    await define();
    await test.ask('POST', cronTabs, { metadata: { name: 'free' } });
    await test.ask('POST', cronTabs, { metadata: { name: 'held', finalizers: ['example.com/hold'] } });
    const deleted = await test.ask('DELETE', `${definitions}/crontabs.stable.example.com`);
    expect(deleted.json.metadata?.finalizers).toEqual(['customresourcecleanup.apiextensions.k8s.io']);
    await test.time.advance(3000);
    const waiting = (await test.ask('GET', `${definitions}/crontabs.stable.example.com`)).json;
    expect(conditionsOf(waiting)).toContain('Terminating True InstanceDeletionInProgress');
    expect((await test.ask('GET', cronTabs)).json.items).toMatchObject([{ metadata: { name: 'held' } }]);
    const refused = await test.ask('POST', cronTabs, { metadata: { name: 'late' } });
    expect([refused.status, refused.json.message]).toEqual([
      405,
      'create not allowed while custom resource definition is terminating',
    ]);
    await test.ask('PATCH', `${cronTabs}/held`, { metadata: { finalizers: null } }, merge);
    await test.time.advance(3000);
    expect((await test.ask('GET', `${definitions}/crontabs.stable.example.com`)).status).toBe(404);
    expect((await test.ask('GET', cronTabs)).status).toBe(404);
  });
});

it('all members serve a resource as soon as one has established it', async () => {
  const other = await startTestServer({ kv: test.kv, time: test.time, seed: 2 });
  await define();
  expect((await other.ask('POST', cronTabs, { metadata: { name: 'a' } })).status).toBe(201);
});

it('accepts finalizers without a path in custom resources and definitions, but not in built-in kinds', async () => {
  await define();
  const metadata = { name: 'a', finalizers: ['finalizers.example.com'] };
  const created = await test.ask('POST', cronTabs, { apiVersion: 'stable.example.com/v1', kind: 'CronTab', metadata });
  expect(created.status, created.text).toBe(201);
  expect(created.headers.warning).toContain('prefer a domain-qualified finalizer name');
  const add = async (path: string, name = 'mine') =>
    (await test.ask('PATCH', path, { metadata: { finalizers: [name] } }, merge)).status;
  expect(await add(`${cronTabs}/a`)).toBe(200);
  expect(await add(`${cronTabs}/a`, 'not a name')).toBe(422);
  expect(await add(`${definitions}/crontabs.stable.example.com`)).toBe(200);
  expect(await add('/api/v1/namespaces/default')).toBe(422);
});
