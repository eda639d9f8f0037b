import { createCluster, takeSnapshot, whatIf } from '@trireme/cluster/node';
import { formatJson } from '@trireme/schema';
import { controllerrevisions, nodes, pods } from '@trireme/schema/resources';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { askWhy } from '../src/host/index.ts';

const max = 2n ** 63n - 1n;
const namespace = 'default';

/** Workloads with the value in each 64-bit field that has no upper limit. */
function manifestWith(value: bigint): string {
  const template = (app: string, more: object = {}) => ({
    metadata: { labels: { app } },
    spec: {
      terminationGracePeriodSeconds: value,
      tolerations: [{ key: 'drain', operator: 'Exists', effect: 'NoExecute', tolerationSeconds: value }],
      containers: [
        {
          name: 'c',
          image: 'web',
          livenessProbe: { tcpSocket: { port: 80 }, terminationGracePeriodSeconds: value },
          ...(app === 'job' && { lifecycle: { preStop: { sleep: { seconds: value } } } }),
        },
      ],
      ...more,
    },
  });
  const workload = (kind: string, name: string) => ({
    apiVersion: 'apps/v1',
    kind,
    metadata: { name },
    spec: { selector: { matchLabels: { app: name } }, template: template(name) },
  });
  const job = { activeDeadlineSeconds: value, template: template('job', { restartPolicy: 'Never' }) };
  const schedule = { schedule: '* * * * *', concurrencyPolicy: 'Forbid', startingDeadlineSeconds: value };
  const items = [
    {
      apiVersion: 'apps/v1',
      kind: 'ControllerRevision',
      metadata: { name: 'old', labels: { app: 'db' } },
      revision: value - 1n,
      data: {},
    },
    workload('Deployment', 'web'),
    workload('StatefulSet', 'db'),
    workload('DaemonSet', 'agent'),
    { apiVersion: 'batch/v1', kind: 'Job', metadata: { name: 'job' }, spec: job },
    {
      apiVersion: 'batch/v1',
      kind: 'CronJob',
      metadata: { name: 'cron' },
      spec: { ...schedule, jobTemplate: { spec: job } },
    },
  ];
  return formatJson({ kind: 'List', items });
}

const [random = max] = fc.sample(fc.bigInt(2n ** 53n, max), 1);

it.each([max, random, 10n ** 15n])('runs, explains, copies and ends workloads with the value %d', async (value) => {
  const complaints: string[] = [];
  const log = (level: string, message: string, fields?: object): void => {
    const text = `${message} ${Object.values(fields ?? {}).map(String)}`;
    if (level === 'error' || /BigInt|Invalid time/.test(text)) complaints.push(text);
  };
  const logger = { log, with: () => logger };
  await using cluster = await createCluster({ members: 1, nodes: 1, time: 'virtual', logger });
  const { client, transport, time } = cluster;
  await cluster.apply(manifestWith(value));
  const running = async () =>
    (await client.resource(pods).list({ namespace })).items.filter(({ status }) => status?.phase === 'Running');
  await cluster.waitFor('five pods', async () => (await running()).length === 5, { timeoutMs: 90_000 });
  const all = await running();
  expect(all.map(({ spec }) => BigInt(spec.terminationGracePeriodSeconds ?? 0))).toEqual(all.map(() => value));
  const revisions = await client.resource(controllerrevisions).list({ namespace, labelSelector: 'app=db' });
  expect(revisions.items.map(({ revision }) => BigInt(revision))).toContain(value);
  const outcome = await whatIf(await takeSnapshot({ transport, time }), { apply: [manifestWith(value)] });
  expect(outcome.refused).toEqual([]);

  const [node] = (await client.resource(nodes).list()).items;
  const taints = [{ key: 'drain', effect: 'NoExecute' }];
  await client
    .resource(nodes)
    .patch({ name: node?.metadata.name ?? '' }, { type: 'merge', body: { spec: { taints } } });
  await cluster.sleep(10_000);
  expect((await running()).filter(({ metadata }) => metadata.deletionTimestamp)).toEqual([]);
  for (const [kind, name] of Object.entries({ deploy: 'web', sts: 'db', ds: 'agent', job: 'job', cronjob: 'cron' })) {
    await cluster.run(askWhy({ transport, time }, { kind, name, namespace }));
  }

  for (const { metadata } of all) await client.resource(pods).delete({ namespace, name: metadata.name });
  await cluster.sleep(5000);
  // Only the pods of the jobs stay, in their hooks.
  const left = (await running()).filter(({ metadata }) => metadata.deletionTimestamp);
  expect(left.map(({ metadata }) => metadata.labels?.app)).toEqual(['job', 'job']);
  expect(complaints).toEqual([]);
});
