import type { JsonObject } from '@trireme/base';
import { actingAs } from '@trireme/client';
import { createCluster } from '@trireme/cluster/node';
import { silentLogger, sleep } from '@trireme/ports';
import { customresourcedefinitions, events, rolebindings, secrets } from '@trireme/schema/resources';
import { createSeededRandom } from '@trireme/testkit';
import { afterAll, beforeEach, expect, it } from 'vitest';
import {
  type ChartSpec,
  chartDefinition,
  helmchartconfigs,
  helmcharts,
  removalFinalizer,
} from '../src/helm/helm-kinds.ts';
import { ensureHelmKinds, followCharts, type Helm } from '../src/host/follow-charts.ts';

const cluster = await createCluster({ time: 'virtual', nodes: 0, controllers: 'off' });
const { client, time } = cluster;
const charts = client.resource(helmcharts);
const namespace = 'default';
const servers = new Map(['m1', 'm2', 'm3'].map((name) => [name, new AbortController()]));
let runs: string[] = [];
let hasHelm = false;
let revisions = 0;

beforeEach(() => {
  runs = [];
});
afterAll(async () => {
  for (const server of servers.values()) server.abort();
  await cluster.stop();
});

function record(name: string, status: string) {
  const labels = { owner: 'helm', name, status, version: String(++revisions) };
  return client.resource(secrets).create({
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: `sh.helm.release.v1.${name}.v${revisions}`, namespace, labels },
  });
}

for (const [server, { signal }] of servers) {
  const helm: Helm = {
    obstacle: () => (hasHelm ? undefined : 'no helm'),
    async run({ commands: [args = []] }) {
      if (args[0] === 'get') return '{"version":"1.2.3"}';
      runs.push(`${server} ${args.join(' ')}`);
      await sleep(time, 3000);
      const fails = args.includes('--version=bad');
      if (args[0] === 'upgrade') await record(args.at(-2) ?? '', fails ? 'failed' : 'deployed');
      if (fails) throw new Error('a hook failed');
      return '';
    },
  };
  const world = { time, random: createSeededRandom(Number(server[1])), logger: silentLogger, client };
  void followCharts(
    { ...world, helm, hasEgress: true, hash: (text) => text, connect: async () => client },
    { server, defines: true },
    signal,
  );
}

const chartOf = (name: string, spec: ChartSpec = {}, metadata = {}) => ({
  ...{ apiVersion: 'helm.cattle.io/v1', kind: 'HelmChart' },
  metadata: { name, namespace, ...metadata },
  spec: { chart: 'oci://r.test/a', ...spec },
});
const change = (name: string, body: JsonObject, by = charts) => by.patch({ name, namespace }, { type: 'merge', body });
const until = (what: string, holds: () => unknown) =>
  cluster.waitFor(what, async () => (await holds()) || undefined, { timeoutMs: 300_000 });
const reported = (name: string, text: string) =>
  until(text, async () =>
    (await charts.list()).items.some(({ metadata, status }) => {
      const [ready] = status?.conditions ?? [];
      return (
        metadata.name === name && ready?.observedGeneration === metadata.generation && ready?.message.includes(text)
      );
    }),
  );
const remove = async (name: string, from = namespace) => {
  await charts.delete({ name, namespace: from });
  await until('the removal', () => charts.get({ name, namespace: from }).then(() => false, Boolean));
};

it('says that helm is missing, and then one of three servers installs the chart', async () => {
  await until('the kind', () => charts.list().catch(() => undefined));
  await charts.create(chartOf('shop'));
  await until('the event', async () =>
    (await client.resource(events).list()).items.some(({ reason }) => reason === 'NoHelm'),
  );
  hasHelm = true;
  await reported('shop', 'deployed');
  servers.get(runs[0]?.slice(0, 2) ?? '')?.abort();
  await charts.create(chartOf('shop', { targetNamespace: namespace }, { namespace: 'kube-system' }));
  await reported('shop', 'belongs to the HelmChart default/shop');
  await remove('shop', 'kube-system');
  expect(runs).toHaveLength(1);
});

it('moves no release, and removes it where it is', async () => {
  await change('shop', { spec: { targetNamespace: 'other' } });
  await reported('shop', 'cannot move');
  await remove('shop');
  expect(runs).toEqual([expect.stringContaining('uninstall')]);
});

it('waits for the release of k3s, and takes it over at its version', async () => {
  await charts.create(chartOf('old', {}, { finalizers: [removalFinalizer] }));
  await reported('old', 'its release is not in default');
  await record('old', 'deployed');
  await reported('old', 'deployed in');
  expect(runs).toEqual([expect.stringContaining('--version=1.2.3')]);
});

it('tries a failed upgrade again, and runs helm also for a return to the last good spec', async () => {
  await change('old', { spec: { version: 'bad', failurePolicy: 'reinstall' } });
  await until('a second try', () => runs.length === 2);
  await change('old', { spec: { version: null, failurePolicy: null } });
  await reported('old', 'deployed in');
  expect(runs.map((run) => [run.includes('upgrade'), run.includes('bad')].join())).toEqual([
    'true,true',
    'true,true',
    'true,false',
  ]);
});

it('waits for an interrupted helm before it clears its lock, and does not retry with the policy abort', async () => {
  await change('old', { spec: { version: 'bad', failurePolicy: 'abort' } });
  const { metadata } = await record('cut', 'pending-install');
  await charts.create(chartOf('cut', { timeout: '1s' }));
  await reported('cut', 'another helm runs');
  await reported('cut', 'deployed in');
  await expect(client.resource(secrets).get(metadata)).rejects.toThrow('not found');
  expect(runs).toHaveLength(2);
});

it('refuses a user who has all rights in one namespace only', async () => {
  const apiGroup = 'rbac.authorization.k8s.io';
  await client.resource(rolebindings).create({
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'RoleBinding',
    metadata: { name: 'ann', namespace },
    roleRef: { apiGroup, kind: 'ClusterRole', name: 'cluster-admin' },
    subjects: [{ apiGroup, kind: 'User', name: 'ann' }],
  });
  const ann = actingAs(client, 'ann', { time });
  const own = ann.resource(helmcharts);
  await change('cut', { metadata: { labels: { a: 'b' } } }, own);
  const status = { type: 'merge', body: { status: { release: { namespace: 'kube-system' } } } } as const;
  for (const write of [
    () => own.create(chartOf('mine')),
    () => change('cut', { spec: { set: { a: 1 } } }, own),
    () => own.patch({ name: 'cut', namespace }, status, { subresource: 'status' }),
    () => ann.resource(helmchartconfigs).create({ ...chartOf('cut'), kind: 'HelmChartConfig', spec: {} }),
  ])
    await expect(write()).rejects.toThrow('all rights in the cluster');
});

it('leaves the releases when the kind is deleted', async () => {
  await client.resource(customresourcedefinitions).delete(chartDefinition.metadata);
  await until('the removal', () => charts.list().then(({ items }) => items.length === 0, Boolean));
  expect(runs).toEqual([]);
});

it('leaves the definitions of another controller alone', async () => {
  await using other = await createCluster({ time: 'virtual', nodes: 0, controllers: 'off' });
  const definitions = other.client.resource(customresourcedefinitions);
  const metadata = { name: chartDefinition.metadata.name };
  await other.apply(JSON.stringify({ ...chartDefinition, metadata }));
  await ensureHelmKinds(other.client);
  expect((await definitions.get(metadata)).metadata.labels).toBeUndefined();
});
