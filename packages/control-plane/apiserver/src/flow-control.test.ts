import { createDeferred, fromUtf8 } from '@trireme/base';
import type { Kv } from '@trireme/ports';
import { createMemoryKv, createVirtualTime, type VirtualTime } from '@trireme/testkit';
import { beforeAll, describe, expect, it } from 'vitest';
import { type Answer, admin, configMap, startTestServer, type TestServer, type TestUser } from './testing/harness.ts';

const flows = '/apis/flowcontrol.apiserver.k8s.io/v1';
const dumps = '/debug/api_priority_and_fairness';
const maps = '/api/v1/namespaces/default/configmaps';
const lease = '/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/node-1';
const noisy: TestUser = { name: 'noisy' };
const node: TestUser = { name: 'system:node:node-1', groups: ['system:nodes'] };

interface SlowStore {
  readonly kv: Kv;
  readonly time: VirtualTime;
  /** Holds all writes of objects whose names begin with 'slow-', until `open`. */
  hold(): void;
  open(): void;
}

function createSlowStore(): SlowStore {
  const time = createVirtualTime();
  const kv = createMemoryKv({ time });
  let opened = createDeferred<void>();
  return {
    time,
    kv: {
      ...kv,
      async txn(request, options) {
        if (fromUtf8(request.compare?.[0]?.key ?? new Uint8Array(0)).includes('/slow-')) await opened.promise;
        return await kv.txn(request, options);
      },
    },
    hold() {
      opened = createDeferred();
    },
    open: () => opened.resolve(),
  };
}

const store = createSlowStore();
let test: TestServer;

beforeAll(async () => {
  test = await startTestServer({
    ...store,
    options: { flowControl: { maxRequestsInFlight: 40, maxMutatingRequestsInFlight: 20 } },
  });
  const binding = {
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'ClusterRoleBinding',
    metadata: { name: 'noisy' },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'cluster-admin' },
    subjects: [{ apiGroup: 'rbac.authorization.k8s.io', kind: 'User', name: 'noisy' }],
  };
  await test.ask('POST', '/apis/rbac.authorization.k8s.io/v1/clusterrolebindings', binding);
});

const write = (name: string, user: TestUser = noisy): Promise<Answer> =>
  test.ask('POST', maps, configMap(name), { user });

async function levelRow(name: string): Promise<readonly string[]> {
  const { text } = await test.ask('GET', `${dumps}/dump_priority_levels`);
  const line = text.split('\n').find((each) => each.startsWith(`${name},`)) ?? expect.fail(text);
  return line.split(/,\s+/);
}

it('answers name the objects that classified the request, also refusals of authorization', async () => {
  const schema = await test.ask('GET', `${flows}/flowschemas/global-default`);
  const level = await test.ask('GET', `${flows}/prioritylevelconfigurations/global-default`);
  const answer = await test.ask('GET', maps, undefined, { user: { name: 'stranger' } });
  expect(answer.status).toBe(403);
  expect(answer.headers).toMatchObject({
    'x-kubernetes-pf-flowschema-uid': schema.json.metadata?.uid,
    'x-kubernetes-pf-prioritylevel-uid': level.json.metadata?.uid,
  });
});

describe('a client with more requests than its level has seats', () => {
  // 300 requests fit into the queues of a client, and as many run as the level has seats.
  const count = 400;
  let answers: Promise<readonly Answer[]>;

  beforeAll(async () => {
    answers = Promise.all(Array.from({ length: count }, (_, i) => write(`slow-${i}`)));
    await test.time.settle();
  });

  it('does not hold up the lease of a node, other users, and administrators', async () => {
    const body = { apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', metadata: { name: 'node-1' }, spec: {} };
    expect((await test.ask('POST', lease.slice(0, -7), body, { user: node })).status).toBe(201);
    expect((await test.ask('GET', lease, undefined, { user: node })).status).toBe(200);
    expect((await write('by-admin', admin)).status).toBe(201);
  });

  it('waits in queues, as the debug pages show', async () => {
    const [, , isIdle, , waiting, executing] = await levelRow('global-default');
    expect([isIdle, Number(waiting), Number(executing)]).toEqual(['false', 300, 5]);
    const queues = await test.ask('GET', `${dumps}/dump_queues`);
    expect(queues.text.split('\n').filter((line) => /^global-default,\s+\d+,\s+50,/.test(line))).toHaveLength(6);
    const requests = await test.ask('GET', `${dumps}/dump_requests?includeRequestDetails=1`);
    expect(requests.text).toMatch(/^global-default,\s+global-default,\s+\d+,\s+49,\s+noisy,.* noisy,\s+create,/m);
    expect((await test.ask('GET', `${dumps}/dump_requests`, undefined, { user: node })).status).toBe(403);
  });

  it('is refused beyond its queues, and all others are answered', async () => {
    store.open();
    const all = await answers;
    const refused = all.filter(({ status }) => status === 429);
    expect(refused).toHaveLength(count - 305);
    expect(refused[0]).toMatchObject({
      text: 'Too many requests, please try again later.\n',
      headers: { 'retry-after': '1' },
    });
    expect(all.filter(({ status }) => status === 201)).toHaveLength(305);
    expect((await levelRow('global-default')).slice(4)).toEqual(['0', '0', expect.any(String), '95', '0', '0']);
  });
});

it('one heartbeat of each node needs no seat while it waits for the store', async () => {
  store.hold();
  const renew = (name: string) =>
    test.ask(
      'PUT',
      lease.replace('node-1', name),
      { metadata: { name } },
      { user: { ...node, name: `system:node:${name}` }, headers: { 'content-length': '100' } },
    );
  const answers = [...Array.from({ length: 50 }, (_, i) => renew(`slow-${i}`)), renew('slow-0'), renew('slow-0')];
  await test.time.settle();
  const [, , , , waiting, executing] = await levelRow('node-high');
  store.open();
  expect((await Promise.all(answers)).filter(({ status }) => status === 201)).toHaveLength(50);
  expect([waiting, executing]).toEqual(['0', '2']);
});

it('a request that waits for too long is refused', async () => {
  store.hold();
  const first = Array.from({ length: 10 }, (_, i) => write(`slow-late-${i}`));
  await test.time.settle();
  await test.time.advance(15_000);
  const seats = Number((await levelRow('global-default'))[5]);
  store.open();
  const statuses = (await Promise.all(first)).map(({ status }) => status);
  expect(statuses.filter((status) => status === 429)).toHaveLength(10 - seats);
});

it('changed objects apply to the next request', async () => {
  const spec = { type: 'Limited', limited: { nominalConcurrencyShares: 0, limitResponse: { type: 'Reject' } } };
  const apiVersion = 'flowcontrol.apiserver.k8s.io/v1';
  const level = { apiVersion, kind: 'PriorityLevelConfiguration', metadata: { name: 'closed' }, spec };
  await test.ask('POST', `${flows}/prioritylevelconfigurations`, level);
  const rules = [
    {
      subjects: [{ kind: 'User', user: { name: 'noisy' } }],
      resourceRules: [{ verbs: ['*'], apiGroups: ['*'], resources: ['*'], namespaces: ['*'] }],
    },
  ];
  const schema = {
    apiVersion,
    kind: 'FlowSchema',
    metadata: { name: 'noisy' },
    spec: { matchingPrecedence: 50, priorityLevelConfiguration: { name: 'closed' }, rules },
  };
  expect((await test.ask('POST', `${flows}/flowschemas`, schema)).headers.warning).toBeUndefined();
  expect(
    (await test.ask('GET', `${maps}/by-admin`, undefined, { user: noisy })).headers['x-kubernetes-pf-flowschema-uid'],
  ).toBe((await test.ask('GET', `${flows}/flowschemas/noisy`)).json.metadata?.uid);
});

it('a deleted default object comes back within a minute', async () => {
  const path = `${flows}/flowschemas/service-accounts`;
  expect((await test.ask('DELETE', path)).status).toBe(200);
  await test.time.advance(61_000);
  expect((await test.ask('GET', path)).status).toBe(200);
});

it('a watch holds its seat only until its initial objects are sent', async () => {
  const watch = await test.watch(`${maps}?watch=1&resourceVersion=0`);
  expect(await watch.take()).not.toEqual([]);
  // The request for this page is the only one.
  expect((await levelRow('exempt'))[5]).toBe('1');
  watch.close();
});

it('the metrics have the names of upstream', async () => {
  const { text } = await test.ask('GET', '/metrics');
  const labels = 'priority_level="global-default",flow_schema="global-default"';
  expect(text).toContain(`apiserver_flowcontrol_rejected_requests_total{${labels},reason="queue-full"} 95`);
  expect(text).toContain(`apiserver_flowcontrol_current_inqueue_requests{${labels}} 0`);
  expect(text).toContain('apiserver_flowcontrol_nominal_limit_seats{priority_level="workload-low"} 25');
});

it('an answer that is not read within a minute breaks off, and frees its seat', async () => {
  const response = await test.transport().request({ method: 'GET', path: maps, headers: {} });
  const body = (response.body as AsyncIterable<Uint8Array>)[Symbol.asyncIterator]();
  expect((await levelRow('exempt'))[5]).toBe('2');
  await test.time.advance(60_000);
  expect((await levelRow('exempt'))[5]).toBe('1');
  await expect(body.next()).rejects.toThrow('time limit');
});
