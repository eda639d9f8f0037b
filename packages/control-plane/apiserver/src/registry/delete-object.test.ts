import { type Kv, KvError } from '@trireme/ports';
import { createMemoryKv, createVirtualTime } from '@trireme/testkit';
import { beforeEach, expect, it } from 'vitest';
import { addServiceAccount, pod, startTestServer, type TestServer, type TestWatch } from '../testing/harness.ts';

const pods = '/api/v1/namespaces/default/pods';
let test: TestServer;
let watch: TestWatch;
/** Runs once, before the next removal reaches the store. */
let beforeRemoval: (() => Promise<unknown>) | undefined;

beforeEach(async () => {
  const time = createVirtualTime();
  const kv = createMemoryKv({ time });
  const txn = kv.txn.bind(kv);
  const interrupted: Kv['txn'] = async (request, ...rest) => {
    const step = request.success?.[0]?.type === 'delete-range' ? beforeRemoval : undefined;
    if (step) beforeRemoval = undefined;
    await step?.();
    return await txn(request, ...rest);
  };
  test = await startTestServer({ time, kv: Object.assign(kv, { txn: interrupted }) });
  await addServiceAccount(test);
  watch = await test.watch(`${pods}?watch=1`);
});

async function create(spec: object = {}, metadata: object = {}) {
  const body = { ...pod('p', metadata), spec: { containers: [{ name: 'c', image: 'a' }], ...spec } };
  const { json } = await test.ask('POST', pods, body);
  await watch.take();
  return json.metadata;
}

/** The type of each event, with the pod's grace period. */
const events = async (): Promise<string> =>
  (await watch.take()).map(({ type, object }) => `${type} ${object?.metadata?.deletionGracePeriodSeconds}`).join(', ');

const onNode = { nodeName: 'n1' };
const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name: 'p' } };

it.each([
  ['a pod without a node', {}, 'DELETE', '/p', undefined, 'MODIFIED 0, DELETED 0'],
  ['a running pod', onNode, 'DELETE', '/p', undefined, 'MODIFIED 30'],
  ['a running pod by force', onNode, 'DELETE', '/p', { gracePeriodSeconds: 0 }, 'MODIFIED 0, DELETED 0'],
  ['a collection', {}, 'DELETE', '', undefined, 'MODIFIED 0, DELETED 0'],
  ['a pod by eviction', {}, 'POST', '/p/eviction', eviction, 'MODIFIED undefined, MODIFIED 0, DELETED 0'],
])('the deletion of %s sends the events of kube-apiserver', async (_what, spec, method, path, body, expected) => {
  await create(spec);
  expect((await test.ask(method, pods + path, body)).status).toBeLessThan(300);
  expect(await events()).toBe(expected);
});

it("the kubelet's final deletion ends the grace period, and then removes the pod", async () => {
  const preconditions = { uid: (await create(onNode))?.uid };
  await test.ask('DELETE', `${pods}/p`);
  await test.ask('DELETE', `${pods}/p`, { gracePeriodSeconds: 0, preconditions });
  expect(await events()).toBe('MODIFIED 30, MODIFIED 0, DELETED 0');
});

it('a precondition applies to the pod before its mark', async () => {
  const { resourceVersion } = (await create()) ?? {};
  expect((await test.ask('DELETE', `${pods}/p`, { preconditions: { resourceVersion: '1' } })).status).toBe(409);
  expect(await events()).toBe('');
  expect((await test.ask('DELETE', `${pods}/p`, { preconditions: { resourceVersion } })).status).toBe(200);
  expect(await events()).toBe('MODIFIED 0, DELETED 0');
});

it('a dry run answers with the marked pod and writes nothing', async () => {
  await create();
  const { json } = await test.ask('DELETE', `${pods}/p`, { dryRun: ['All'] });
  expect(json.metadata?.deletionGracePeriodSeconds).toBe(0);
  expect(await events()).toBe('');
});

it('a finalizer holds the marked pod', async () => {
  await create({}, { finalizers: ['example.com/hold'] });
  await test.ask('DELETE', `${pods}/p`);
  await test.ask('DELETE', `${pods}/p`);
  expect(await events()).toBe('MODIFIED 0');
});

it('any deletion removes a pod whose removal failed after the mark', async () => {
  await create(onNode);
  beforeRemoval = () => Promise.reject(new KvError('unavailable', 'no leader'));
  expect((await test.ask('DELETE', `${pods}/p`, { gracePeriodSeconds: 0 })).status).toBe(503);
  expect(await events()).toBe('MODIFIED 0');
  await test.ask('DELETE', `${pods}/p`);
  expect(await events()).toBe('DELETED 0');
});

it('a new pod that takes the name between the two writes stays', async () => {
  await create();
  beforeRemoval = async () => {
    await test.ask('DELETE', `${pods}/p`);
    await test.ask('POST', pods, pod('p'));
  };
  expect((await test.ask('DELETE', `${pods}/p`)).status).toBe(200);
  expect(await events()).toBe('MODIFIED 0, DELETED 0, ADDED undefined');
});
