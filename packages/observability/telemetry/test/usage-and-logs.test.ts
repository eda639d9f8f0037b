import { fromUtf8, utf8 } from '@trireme/base';
import { createCluster, type SimulatedCluster } from '@trireme/cluster/node';
import { recordsRoot } from '@trireme/history-client/wire';
import { type HttpTransport, readBody } from '@trireme/ports';
import { clusterrolebindings, namespaces, pods, rolebindings } from '@trireme/schema/resources';
import type { ImageBehaviour } from '@trireme/simulated-runtime';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { choosePods, readLogs, readUsage } from '../src/client/index.ts';
import { type LogItem, type LogsQuery, logsPath, type Usage, type UsageQuery, usagePath } from '../src/index.ts';
import { readLines } from '../src/queries/index.ts';

let cpuCores = 0.2;
const images: Record<string, ImageBehaviour> = {
  ticking: {
    usage: () => ({ cpuCores, memoryBytes: 64 * 2 ** 20 }),
    program: ({ podName }) => [
      { do: 'log', line: `start of ${podName}`, stream: 'stderr' },
      { do: 'wait', ms: 1000 },
      { do: 'log', line: 'tick', stream: 'stdout' },
      { do: 'repeat', from: 1 },
    ],
  },
  crashing: {
    program: ({ attempt }) => [
      { do: 'log', line: `run ${attempt}`, stream: 'stdout' },
      { do: 'wait', ms: 100 },
      { do: 'exit', code: 1 },
    ],
  },
};

let cluster: SimulatedCluster;
beforeAll(async () => {
  cluster = await createCluster({ nodes: 2, time: 'virtual', images });
});
afterAll(() => cluster.stop());

const namespace = (name: string) => `{ apiVersion: v1, kind: Namespace, metadata: { name: ${name} } }`;
const pod = (space: string, name: string, node: number, image = 'ticking') => `
apiVersion: v1
kind: Pod
metadata: { name: ${name}, namespace: ${space}, labels: { app: ${name.split('-')[0]} } }
spec:
  nodeName: ${cluster.nodes[node]?.name}
  containers: [{ name: main, image: ${image}, resources: { requests: { cpu: 250m }, limits: { memory: 128Mi } } }]`;

async function inNewNamespace(name: string, ...manifests: readonly string[]): Promise<void> {
  await cluster.apply(namespace(name));
  await cluster.sleep(1000);
  for (const manifest of manifests) await cluster.apply(manifest);
  await cluster.sleep(5000);
}

async function get(path: string, user?: string): Promise<{ status: number; text: string }> {
  const { status, body } = await cluster.client.raw({
    method: 'GET',
    path,
    headers: user ? { 'impersonate-user': user } : {},
  });
  return { status, text: fromUtf8((await cluster.run(readBody(body, 2 ** 24))) ?? new Uint8Array()) };
}

const shown = (item: LogItem) => ('unread' in item ? `unread ${item.unread.node}` : `${item.pod}: ${item.text}`);
async function logItems(space: string, query: LogsQuery): Promise<readonly LogItem[]> {
  const { status, text } = await get(logsPath(space, query));
  expect(status, text).toBe(200);
  return text.split('\n').flatMap((line) => (line ? (JSON.parse(line) as LogItem) : []));
}
const logs = async (space: string, query: LogsQuery) => (await logItems(space, query)).map(shown);
const usage = async (query: UsageQuery) => JSON.parse((await get(usagePath(query))).text) as Usage;

async function follow(space: string, query: LogsQuery) {
  const ending = new AbortController();
  const path = logsPath(space, { ...query, follow: true });
  const { body } = await cluster.client.raw({ method: 'GET', path, headers: {}, signal: ending.signal });
  const followed = { items: [] as LogItem[], hasEnded: false, stop: () => ending.abort() };
  const read = async (): Promise<void> => {
    for await (const lines of readLines(body)) followed.items.push(...lines.map((line) => JSON.parse(line) as LogItem));
    followed.hasEnded = true;
  };
  read().catch(() => undefined);
  return followed;
}

async function remove(space: string, name?: string): Promise<void> {
  if (name) await cluster.client.resource(pods).delete({ namespace: space, name });
  else await cluster.client.resource(namespaces).delete({ name: space });
  await cluster.sleep(45_000);
}

it('merges the logs of two nodes by time, with deleted pods and all restarts', async () => {
  await inNewNamespace('merge', pod('merge', 'web-a', 0), pod('merge', 'web-b', 1), pod('merge', 'job', 1, 'crashing'));
  await remove('merge', 'web-a');
  await cluster.sleep(60_000);
  const all = await logItems('merge', { labelSelector: 'app=web' });
  const times = all.map((item) => ('time' in item ? item.time : ''));
  expect(times).toEqual(times.toSorted());
  expect(all.slice(0, 4).map(shown).sort()).toEqual([
    'web-a: start of web-a',
    'web-a: tick',
    'web-b: start of web-b',
    'web-b: tick',
  ]);
  expect(await logItems('merge', { labelSelector: 'app=web', until: times[7], tail: 3 })).toEqual(all.slice(5, 8));
  expect(await logItems('merge', { labelSelector: 'app=web', since: times[2], until: times[5] })).toEqual(
    all.slice(2, 6),
  );
  expect(await logs('merge', { grep: '(?i)^START.*a$' })).toEqual(['web-a: start of web-a']);
  expect(await logs('merge', { container: 'other' })).toEqual([]);
  const runs = await logs('merge', { pod: 'job' });
  expect(runs.length).toBeGreaterThan(3);
  expect(runs).toEqual(runs.map((_, run) => `job: run ${run}`));
  const { series } = await usage({ namespace: 'merge', pod: 'job', level: 'container' });
  expect(series[0]?.restarts.reduce((sum, count) => (sum ?? 0) + (count ?? 0))).toBe(runs.length - 1);
  await remove('merge');
});

it('follows new pods, restarts, and a node that returns, without a gap or a repetition', async () => {
  await inNewNamespace('follow', pod('follow', 'web-a', 0));
  const followed = await follow('follow', {});
  await cluster.apply(pod('follow', 'web-b', 1));
  await cluster.apply(pod('follow', 'job', 0, 'crashing'));
  await cluster.sleep(5000);
  await cluster.nodes[1]?.stop();
  await cluster.sleep(7000);
  expect(await logs('follow', { tail: 0 })).toEqual([`unread ${cluster.nodes[1]?.name}`]);
  expect((await usage({ level: 'node' })).unread).toMatchObject([{ node: cluster.nodes[1]?.name }]);
  await cluster.nodes[1]?.start();
  await cluster.sleep(5000);
  await remove('follow');
  const lines = followed.items.filter((item) => 'time' in item);
  expect(followed.items.length - lines.length).toBe(1);
  const texts = (items: readonly LogItem[]) => items.map((item) => JSON.stringify(item)).sort();
  expect(texts(lines)).toEqual(texts(await logItems('follow', {})));
  expect(lines.map(shown)).toContain('job: run 1');

  // The new namespace has other users.
  expect(followed.hasEnded).toBe(false);
  await inNewNamespace('follow', pod('follow', 'web-new', 0));
  expect(followed.hasEnded).toBe(true);
  expect(followed.items.map(shown).join()).not.toContain('web-new');
  await cluster.sleep(20_000);
  expect(await logs('follow', { grep: 'start' })).toEqual(['web-new: start of web-new']);
  expect((await get(`${logsPath('follow', { grep: 'start' })}&namespaceRevision=1`)).text).not.toContain('web-a');
  expect((await usage({ namespace: 'follow' })).series.map((each) => each.pod)).toEqual(['web-new']);
  await remove('follow');
});

it('records means and peaks, also of deleted pods', async () => {
  await inNewNamespace('usage', pod('usage', 'web-a', 0), pod('usage', 'other', 1));
  await cluster.sleep(120_000);
  cpuCores = 2;
  await cluster.sleep(10_000);
  cpuCores = 0.2;
  await cluster.sleep(60_000);
  await remove('usage', 'web-a');
  const { series, stepSeconds, unread } = await usage({ namespace: 'usage', labelSelector: 'app=web' });
  expect({ stepSeconds, unread }).toEqual({ stepSeconds: 30, unread: [] });
  expect(series).toMatchObject([{ pod: 'web-a', container: '', requests: { cpu: 0.25 }, limits: { memory: 2 ** 27 } }]);
  const { cpu = [], cpuPeak = [], memory = [] } = series[0] ?? {};
  expect([cpu[0], cpu.at(-1)]).toEqual([null, null]);
  expect(new Set(cpu)).toEqual(new Set([null, 0.2, 0.8]));
  expect(new Set(cpuPeak)).toEqual(new Set([null, 0.2, 2]));
  expect(new Set(memory)).toEqual(new Set([null, 2 ** 26]));
  const nodes = await usage({ level: 'node', points: 2 });
  expect(nodes.series.map(({ node, limits }) => [node, limits.cpu])).toEqual(
    cluster.nodes.map(({ name }) => [name, 8]),
  );
  await remove('usage');
});

it('demands the rights of pods/log and metrics.k8s.io', async () => {
  const grant = (user: string, rule: string) => `
{ apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: { name: ${user}, namespace: rights }, rules: [${rule}] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: ${user}, namespace: rights }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: ${user} }
subjects: [{ kind: User, name: ${user} }]`;
  await inNewNamespace(
    'rights',
    grant('logs', '{ apiGroups: [""], resources: [pods/log], verbs: [get] }'),
    grant('one', '{ apiGroups: [""], resources: [pods/log], resourceNames: [web], verbs: [get] }'),
    grant('metrics', '{ apiGroups: [metrics.k8s.io], resources: [pods], verbs: [get, list] }'),
  );
  const allowed = async (path: string) => {
    const users: string[] = [];
    for (const user of ['logs', 'one', 'metrics']) if ((await get(path, user)).status !== 403) users.push(user);
    return users;
  };
  expect(await allowed(logsPath('rights', {}))).toEqual(['logs']);
  expect(await allowed(logsPath('rights', { pod: 'web' }))).toEqual(['logs', 'one']);
  expect(await allowed(`${logsPath('default', {})}?namespace=rights`)).toEqual([]);
  expect(await allowed(usagePath({ namespace: 'rights' }))).toEqual(['metrics']);
  expect(await allowed(usagePath({}))).toEqual([]);
  expect(await allowed(usagePath({ namespace: 'rights', level: 'node' }))).toEqual([]);
});

it.each([
  [logsPath('default', { grep: '(' }), 400, "RE2's syntax"],
  [logsPath('default', { since: 'yesterday' }), 400, 'invalid since'],
  [logsPath('default', { labelSelector: 'a in' }), 400, 'unable to parse'],
  [`${logsPath('default', {})}?watch=1`, 404, 'could not find'],
  [`${logsPath('default', {})}?atRevision=1`, 400, 'the history has no'],
  [`${usagePath({})}?atRevision=1`, 400, 'the history has no'],
  [usagePath({ points: 0 }), 400, 'invalid points'],
  [usagePath({ since: '2999-01-01T00:00:00Z' }), 400, 'since must be before'],
  [usagePath({ node: 'none' }), 400, 'there is no node'],
])('refuses %s', async (path, status, message) => {
  expect(await get(path)).toEqual({ status, text: expect.stringContaining(message) });
});

/** Reads as the commands do. With `refusal`, from a Kubernetes that lacks the routes. */
function reader(refusal?: { code: number; reason: string; details?: object }) {
  const [notes, ending] = [[] as string[], new AbortController()];
  const transport: HttpTransport = {
    request: async (request) =>
      refusal && request.path.startsWith(recordsRoot)
        ? { status: refusal.code, headers: {}, body: utf8(JSON.stringify({ kind: 'Status', ...refusal })) }
        : await cluster.transport.request(request),
  };
  const deps = { transport, time: cluster.time, note: (text: string) => notes.push(text), signal: ending.signal };
  const lines: string[] = [];
  const read = async (space: string, query: LogsQuery): Promise<readonly string[]> => {
    lines.length = 0;
    for await (const items of readLogs(deps, space, query)) lines.push(...items.map(shown));
    return [...lines];
  };
  return { deps, notes, lines, read, stop: () => ending.abort() };
}

it.each([
  ['all pods', (space: string) => logsPath(space, { follow: true })],
  ['one pod', (space: string) => `/api/v1/namespaces/${space}/pods/web/log?follow=true`],
])('ends the logs of %s when their reader loses the role', async (which, pathIn) => {
  const space = which.replace(' ', '-');
  const binding = `
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: ann, namespace: ${space} }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view }
subjects: [{ kind: User, name: ann }]`;
  await inNewNamespace(space, pod(space, 'web', 0), binding);
  const { body } = await cluster.client.raw({
    method: 'GET',
    path: pathIn(space),
    headers: { 'impersonate-user': 'ann' },
  });
  const seen = { lines: 0, hasFailed: false };
  const read = async (): Promise<void> => {
    for await (const lines of readLines(body)) seen.lines += lines.length;
  };
  read().catch(() => Object.assign(seen, { hasFailed: true }));
  await cluster.sleep(10_000);
  expect(seen.lines).toBeGreaterThan(10);
  expect(seen.hasFailed).toBe(false);
  const before = seen.lines;
  await cluster.client.resource(rolebindings).delete({ namespace: space, name: 'ann' });
  await cluster.sleep(10_000);
  expect(seen.lines - before).toBeLessThanOrEqual(3);
  expect(seen.hasFailed).toBe(true);
  await remove(space);
});

it('finds the pods of each kind of workload', async () => {
  const template = (app: string, more = '') =>
    `{ metadata: { labels: { app: ${app} } }, spec: { ${more} containers: [{ name: c, image: ${more ? 'crashing' : 'ticking'} }] } }`;
  const object = (type: string, spec: string) =>
    `{ ${type}, metadata: { name: web, namespace: kinds }, spec: ${spec} }`;
  await inNewNamespace(
    'kinds',
    object(
      'apiVersion: apps/v1, kind: Deployment',
      `{ selector: { matchLabels: { app: web } }, template: ${template('web')} }`,
    ),
    object('apiVersion: v1, kind: Service', '{ selector: { app: web }, ports: [{ port: 80 }] }'),
    object(
      'apiVersion: batch/v1, kind: CronJob',
      `{ schedule: "* * * * *", failedJobsHistoryLimit: 0, jobTemplate: { spec: { backoffLimit: 0, template: ${template('cron', 'restartPolicy: Never,')} } } }`,
    ),
  );
  await cluster.sleep(60_000);
  const { deps, read } = reader();
  const choose = (kind: string, name = 'web') => cluster.run(choosePods(deps, 'kinds', { kind, name }));
  expect(await choose('deploy')).toEqual({ labelSelector: 'app=web' });
  expect(await choose('svc')).toEqual({ labelSelector: 'app=web' });
  expect(await choose('job', 'gone')).toEqual({ jobs: 'gone' });
  expect((await cluster.run(read('kinds', await choose('cj'))))[0]).toMatch(/^web-\d+-\w+: run 0$/);
  await expect(choose('deploy', 'gone')).rejects.toThrow('If it was deleted, choose its pods by their labels');
  await expect(choose('sa', 'default')).rejects.toThrow('has no selector of pods');
  await remove('kinds');
});

it('reads living pods and the present from another Kubernetes, and says so', async () => {
  await inNewNamespace('other', pod('other', 'web-a', 0), pod('other', 'web-b', 1));
  await cluster.sleep(20_000);
  const { notes, lines, read, stop } = reader({ code: 403, reason: 'Forbidden', details: { group: 'trireme.dev' } });
  expect(await cluster.run(read('other', { tail: 4 }))).toEqual(await logs('other', { tail: 4 }));
  expect(await cluster.run(read('other', { pod: 'web-b', grep: 'start', tail: 1 }))).toEqual(['web-b: start of web-b']);
  const following = read('other', { grep: 'start|run', follow: true });
  await cluster.apply(pod('other', 'job', 0, 'crashing'));
  await cluster.waitFor('a restart', async () => lines.includes('job: run 2'), { timeoutMs: 120_000 });
  stop();
  expect((await cluster.run(following)).toSorted()).toEqual([
    ...[0, 1, 2].map((run) => `job: run ${run}`),
    ...['a', 'b'].map((name) => `web-${name}: start of web-${name}`),
  ]);
  expect(notes[0]).toContain('living pods only');
  const old = reader({ code: 404, reason: 'NotFound' });
  const present = await cluster.run(readUsage(old.deps, { namespace: 'other', pod: 'web-a' }));
  expect(present).toMatchObject({ stepSeconds: 0, series: [{ pod: 'web-a', cpu: [0.2], memory: [2 ** 26] }] });
  expect(old.notes).toEqual([expect.stringContaining('the present only')]);
  await remove('other');
});

it('limits the open queries of a user, and frees them when clients leave', async () => {
  const open = [];
  for (let count = 0; count < 32; count++) open.push(await follow('default', {}));
  const request = { method: 'GET', path: logsPath('default', {}), headers: {} };
  expect((await cluster.run(cluster.transport.request(request))).status).toBe(429);
  for (const followed of open) followed.stop();
  expect(await logs('default', {})).toEqual([]);
});

it("ends logs through a node's proxy when their reader loses the role", async () => {
  const binding = `
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: bob }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin }
subjects: [{ kind: User, name: bob }]`;
  await inNewNamespace('proxied', pod('proxied', 'web', 0), binding);
  const { spec } = await cluster.client.resource(pods).get({ namespace: 'proxied', name: 'web' });
  const path = `/api/v1/nodes/${spec.nodeName}/proxy/containerLogs/proxied/web/${spec.containers[0]?.name}?follow=true`;
  const { body } = await cluster.client.raw({ method: 'GET', path, headers: { 'impersonate-user': 'bob' } });
  const errors: unknown[] = [];
  readBody(body, 2 ** 20).catch((error: unknown) => errors.push(error));
  await cluster.sleep(5000);
  expect(errors).toEqual([]);
  await cluster.client.resource(clusterrolebindings).delete({ name: 'bob' });
  await cluster.sleep(5000);
  expect(errors).toHaveLength(1);
  await remove('proxied');
});
