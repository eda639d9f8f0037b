import { utf8 } from '@trireme/base';
import { createMetrics } from '@trireme/base/metrics';
import { createCluster } from '@trireme/cluster/node';
import { silentLogger } from '@trireme/ports';
import { configmaps, events } from '@trireme/schema/resources';
import { createSeededRandom } from '@trireme/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { followManifests } from '../src/host/follow-manifests.ts';

const settings = (data: string) =>
  `{apiVersion: v1, kind: ConfigMap, metadata: {name: s, namespace: shop}, data: {${data}}}`;
const namespace = '{apiVersion: v1, kind: Namespace, metadata: {name: shop}}';
const widget = '{apiVersion: example.com/v1, kind: Widget, metadata: {name: w}}';
const definition = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {kind: Widget, plural: widgets}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]`;

it('servers apply their manifests without undoing each other', async () => {
  const cluster = await createCluster({ time: 'virtual', nodes: 0 });
  const ending = new AbortController();
  onTestFinished(async () => {
    ending.abort();
    await cluster.stop();
  });
  const { client, time } = cluster;
  const follow = (server: string, files: Readonly<Record<string, string>>): void => {
    const directory = {
      list: () => new Map(Object.entries(files)),
      read: (name: string) => ({ content: utf8(files[name] ?? ''), version: files[name] ?? '' }),
    };
    const world = { time, random: createSeededRandom(server.length), logger: silentLogger, metrics: createMetrics() };
    void followManifests({ ...world, directory, connect: async () => client }, server, ending.signal);
  };
  const read = () => client.resource(configmaps).get({ name: 's', namespace: 'shop' });
  const reported = (text: string) =>
    cluster.waitFor(text, async () => {
      const { items } = await client.resource(events).list({ namespace: 'kube-system' });
      return items.find(({ message }) => message?.includes(text));
    });

  const first: Record<string, string> = {
    'a.yaml': settings('k: one, old: x'),
    'b.yaml': widget,
    'bad.yaml': 'a: [',
    'z.yaml': namespace,
  };
  follow('m1', first);
  expect((await reported('bad.yaml on m1')).reason).toBe('ManifestFailed');
  await reported('b.yaml on m1: Widget w: the cluster does not serve this kind');
  expect((await read()).metadata.managedFields?.map(({ manager }) => manager)).toEqual(['trireme-manifests']);
  first['c.yaml'] = definition;
  await reported('b.yaml on m1: applied 1');

  follow('second', { 'a.yaml': settings('k: two') });
  await reported('a.yaml on m1: not applied, because the file was changed on second');
  await reported('a.yaml on second: applied');
  const { data, metadata } = await read();
  expect(data).toEqual({ k: 'two' });
  // A restart of the server with the older file, and a removed file, change nothing.
  delete first['z.yaml'];
  follow('m1', first);
  const untilMs = time.monotonic() + 30_000;
  await cluster.waitFor('half a minute', () => time.monotonic() > untilMs || undefined);
  expect((await read()).metadata.resourceVersion).toBe(metadata.resourceVersion);
});
