import { createCluster } from '@trireme/cluster/node';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { apiLoopWorkloads, benchNamespace, watchNamespaces } from './api-jobs.ts';
import { ask } from './ask.ts';
import { connectGrpc, type Endpoint } from './connection.ts';
import { runApiFill, runApiLoops } from './run-api-loops.ts';
import { runApiWatch } from './run-api-watch.ts';

const pods = 50;
let cluster: Awaited<ReturnType<typeof createCluster>>;
let endpoint: Endpoint;
const statusOf = async (method: 'GET' | 'POST', path: string, body?: object): Promise<number> => {
  const connection = await connectGrpc(endpoint, () => performance.now());
  return ask(connection, endpoint, method, path, body).finally(() => connection.close());
};

beforeAll(async () => {
  cluster = await createCluster({ https: true });
  const { clusters, users } = JSON.parse(cluster.kubeconfig ?? '') as {
    clusters: [{ cluster: Record<string, string> }];
    users: [{ user: Record<string, string> }];
  };
  const { hostname, port } = new URL(clusters[0].cluster.server as string);
  const decode = (text = ''): string => Buffer.from(text, 'base64').toString();
  const tls = {
    ca: decode(clusters[0].cluster['certificate-authority-data']),
    cert: decode(users[0].user['client-certificate-data']),
    key: decode(users[0].user['client-key-data']),
  };
  endpoint = { host: hostname, port: Number(port), tls };
  for (const name of [benchNamespace, ...watchNamespaces])
    expect(await statusOf('POST', '/api/v1/namespaces', { metadata: { name } })).toBe(201);
  // A controller creates it.
  await vi.waitFor(
    async () =>
      expect(await statusOf('GET', `/api/v1/namespaces/${watchNamespaces.at(-1)}/serviceaccounts/default`)).toBe(200),
    20_000,
  );
  await runApiFill({ type: 'api-fill', resource: 'pods', from: 0, to: pods, clients: 5, endpoints: [endpoint] });
}, 60_000);
afterAll(() => cluster?.stop());

const common = () => ({ endpoints: [endpoint], pids: [process.pid], idlePids: [], warmMs: 10, measureMs: 200 });

it.each(apiLoopWorkloads)('runs %s without errors and leaves the same pods', async (work) => {
  const done = await runApiLoops({ type: 'api-loops', work, clients: 3, pods, deletions: 10, ...common() });
  expect(done.measurement).toMatchObject({ errors: 0 });
  expect(done.measurement?.operations).toBeGreaterThan(0);
  expect(
    await statusOf('GET', `/api/v1/namespaces/${benchNamespace}/pods/object-${String(pods - 1).padStart(8, '0')}`),
  ).toBe(200);
});

it('delivers every write to each watcher of its namespace', async () => {
  const watch = { type: 'api-watch', watchers: 45, writesPerSecond: 100 } as const;
  expect((await runApiWatch({ ...watch, ...common() })).measurement?.operations).toBeGreaterThan(0);
});

it('delivers every pod of a burst to all watchers', async () => {
  const watch = { type: 'api-watch', watchers: 25, writesPerSecond: 20, isBurst: true } as const;
  expect((await runApiWatch({ ...watch, ...common() })).measurement?.operations).toBe(100);
});

it('fails when the pods do not exist', async () => {
  const loops = { type: 'api-loops', work: 'get', clients: 3, pods: pods * 10_000, deletions: 0 } as const;
  await expect(runApiLoops({ ...loops, ...common() })).rejects.toThrow(/status 404/);
});
