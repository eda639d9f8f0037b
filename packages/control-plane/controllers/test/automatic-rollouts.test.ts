import type { JsonObject } from '@trireme/base';
import { createCluster, exitAfter } from '@trireme/cluster/node';
import { configmaps, deployments, events, pods, secrets } from '@trireme/schema/resources';
import { expect, it } from 'vitest';

type Cluster = Awaited<ReturnType<typeof createCluster>>;
const namespace = 'default';

const workload = (kind: string, name: string, annotations: object, pod: object, spec: object = {}) =>
  JSON.stringify({
    apiVersion: 'apps/v1',
    kind,
    metadata: { name, annotations },
    spec: {
      selector: { matchLabels: { app: name } },
      template: { metadata: { labels: { app: name } }, spec: pod },
      ...spec,
    },
  });

async function messages(cluster: Cluster, name: string, reason: string) {
  const { items } = await cluster.client.resource(events).list({ namespace });
  return items
    .filter((each) => each.involvedObject.name === name && each.reason === reason)
    .map((each) => each.message);
}

it('rolls workloads when the configuration that they use changes, and only then', async () => {
  await using cluster = await createCluster({ members: 3, nodes: 1, time: 'virtual' });
  const container = { name: 'main', image: 'example/web:1' };
  const config = (kind: string, name: string, data: object, labels = {}) =>
    cluster.apply(
      JSON.stringify({
        apiVersion: 'v1',
        kind,
        metadata: { name, labels },
        [kind === 'Secret' ? 'stringData' : 'data']: data,
      }),
    );
  const apply = async (value: string) => {
    const on = { 'trireme.dev/roll-on-config-change': value };
    const envFrom = [{ configMapRef: { name: 'settings' } }, { secretRef: { name: 'extra', optional: true } }];
    const env = [{ name: 'P', valueFrom: { secretKeyRef: { name: 'login', key: 'password' } } }];
    const volumes = [
      { name: 'a', secret: { secretName: 'login' } },
      { name: 'b', projected: { sources: [{ configMap: { name: 'settings' } }] } },
    ];
    await cluster.apply(workload('Deployment', 'web', on, { containers: [{ ...container, envFrom }] }));
    await cluster.apply(workload('StatefulSet', 'db', on, { containers: [{ ...container, env }] }));
    await cluster.apply(workload('DaemonSet', 'agent', on, { containers: [container], volumes }));
  };
  const seen = new Set<string | undefined>();
  /** The workloads with a pod that is new since the last call. */
  const rolled = async () => {
    await cluster.sleep(8000);
    const { items } = await cluster.client.resource(pods).list({ namespace });
    const fresh = items.filter(({ metadata }) => !seen.has(metadata.uid));
    for (const { metadata } of fresh) seen.add(metadata.uid);
    return fresh.map(({ metadata }) => metadata.labels?.app).sort();
  };
  const secretCount = async () => (await cluster.client.resource(secrets).list({ namespace })).items.length;

  await config('ConfigMap', 'settings', { mode: 'a' });
  await config('Secret', 'login', { user: 'a', password: 'a' });
  await apply('yes');
  expect(await rolled()).toEqual(['agent', 'db', 'web']);
  expect(await messages(cluster, 'db', 'InvalidAnnotation')).toEqual([expect.stringContaining('"yes"')]);
  await apply('true');
  expect(await rolled()).toEqual([]);

  await config('ConfigMap', 'settings', { mode: 'b' });
  expect(await rolled()).toEqual(['agent', 'web']);
  expect(await messages(cluster, 'web', 'ConfigChanged')).toEqual([
    'Updated the pod template because ConfigMap settings changed',
  ]);
  await config('Secret', 'login', { user: 'b', password: 'a' });
  expect(await rolled()).toEqual(['agent']);
  await config('Secret', 'login', { user: 'b', password: 'b' });
  await config('Secret', 'extra', { more: 'a' });
  expect(await rolled()).toEqual(['agent', 'db', 'web']);
  const web = await cluster.client.resource(deployments).get({ namespace, name: 'web' });
  expect(web.spec.template.metadata?.annotations).toEqual({
    'trireme.dev/config-change': expect.stringMatching(/^Secret extra at version \d+$/),
  });

  await apply('true');
  await config('Secret', 'login', { user: 'b', password: 'b' }, { only: 'metadata' });
  await cluster.client.resource(configmaps).delete({ namespace, name: 'settings' });
  expect(await rolled()).toEqual([]);
  await config('ConfigMap', 'settings', { mode: 'b' });
  const leader = cluster.members.find(({ leads }) => leads.controllers);
  await leader?.stop();
  await cluster.waitFor('a new leader', async () =>
    cluster.members.some((each) => each !== leader && each.leads.controllers),
  );
  expect(await rolled()).toEqual([]);
  await config('ConfigMap', 'settings', { mode: 'c' });
  expect(await rolled()).toEqual(['agent', 'web']);

  expect(await secretCount()).toBe(5);
  await cluster.client.resource(deployments).delete({ namespace, name: 'web' });
  await cluster.sleep(5000);
  expect(await secretCount()).toBe(4);
  await apply('false');
  await config('Secret', 'login', { user: 'c', password: 'c' });
  expect([await rolled(), await secretCount()]).toEqual([['web'], 2]);
});

it('rolls a failed Deployment back once, to its last complete revision', async () => {
  const crashes = { program: exitAfter(20, 1) };
  const images = { 'example/bad': crashes, 'example/worse': crashes };
  await using cluster = await createCluster({ members: 1, nodes: 1, time: 'virtual', images });
  const resource = cluster.client.resource(deployments);
  const readinessProbe = { tcpSocket: { port: 80 }, initialDelaySeconds: 1, periodSeconds: 3 };
  const apply = (name: string, image: string, value = 'true', spec: JsonObject = {}) =>
    cluster.apply(
      workload(
        'Deployment',
        name,
        { 'trireme.dev/rollback-on-failure': value },
        { containers: [{ name: 'main', image: `example/${image}`, readinessProbe }] },
        { progressDeadlineSeconds: 15, ...spec },
      ),
    );
  const state = async (name: string) => {
    const { spec, status } = await resource.get({ namespace, name });
    const progress = status?.conditions?.find(({ type }) => type === 'Progressing');
    return `${spec.template.spec?.containers[0]?.image} ${progress?.reason}`;
  };
  const recreate = { strategy: { type: 'Recreate' } };

  await apply('web', 'first');
  await apply('never', 'worse');
  await apply('paused', 'good');
  await apply('recreated', 'good', 'true', recreate);
  await apply('late', 'good', 'false');
  await apply('typo', 'good', 'on');
  await cluster.sleep(10_000);
  await apply('web', 'good');
  await cluster.sleep(10_000);
  await apply('web', 'worse');
  await cluster.sleep(5000);
  for (const name of ['web', 'never', 'paused', 'late']) await apply(name, 'bad');
  await apply('recreated', 'bad', 'true', recreate);
  await apply('typo', 'bad', 'on');
  await cluster.sleep(5000);
  await apply('paused', 'bad', 'true', { paused: true });
  await cluster.sleep(45_000);

  for (const name of ['web', 'recreated', 'late'])
    expect(await state(name), name).toBe('example/good NewReplicaSetAvailable');
  expect(await messages(cluster, 'web', 'RolledBack')).toEqual([
    'Revision 4 exceeded its progress deadline. Rolled back to revision 2',
  ]);
  expect(await state('paused')).toBe('example/bad DeploymentPaused');
  for (const name of ['never', 'typo']) expect(await state(name), name).toBe('example/bad ProgressDeadlineExceeded');
  expect(await messages(cluster, 'never', 'NoRollback')).toContainEqual(expect.stringContaining('no earlier revision'));
  expect(await messages(cluster, 'typo', 'InvalidAnnotation')).toEqual([expect.stringContaining('"on"')]);

  await apply('web', 'bad');
  await apply('typo', 'bad', 'true', { paused: true });
  await cluster.sleep(45_000);
  for (const name of ['web', 'typo']) expect(await state(name), name).toBe('example/bad ProgressDeadlineExceeded');
  expect(await messages(cluster, 'web', 'NoRollback')).toEqual([expect.stringContaining('rolled back before')]);
  await apply('web', 'worse');
  await apply('typo', 'bad');
  await cluster.sleep(45_000);
  for (const name of ['web', 'typo']) expect(await state(name), name).toBe('example/good NewReplicaSetAvailable');
});
