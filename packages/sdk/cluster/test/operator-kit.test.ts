import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import {
  createAction,
  defineController,
  type MergePatch,
  startControllers,
  updateStatusAction,
} from '../src/client.ts';
import { type CreateClusterOptions, createCluster, generateTypes, readManifests } from '../src/node/index.ts';
import { configmaps, leases } from '../src/resources.ts';
import { type Backup, backups } from './generated/backups.ts';

const definitions = readManifests(join(import.meta.dirname, 'testdata/definitions'));
const namespace = 'default';

describe('generated types', () => {
  // The compiler checks that file, and its uses here.
  it('are those of generated/backups.ts', () => {
    const expected = readFileSync(join(import.meta.dirname, 'generated/backups.ts'), 'utf8');
    expect(generateTypes([definitions], '@trireme/cluster')).toBe(expected);
    // @ts-expect-error The field is misspelled.
    ({ spec: { mdoe: 'full' } }) satisfies MergePatch<Backup>;
    // @ts-expect-error The kind is wrong.
    ({ kind: 'Restore' }) satisfies MergePatch<Backup>;
  });

  it('need a definition', () => {
    expect(() => generateTypes(['apiVersion: v1\nkind: Secret\nmetadata: { name: a }'])).toThrow(
      'no CustomResourceDefinition',
    );
  });
});

it('a built controller waits for its definition, replaces what it owns, and hands over its lease', async () => {
  await using cluster = await createCluster({ time: 'virtual', nodes: 0 });
  const controllerOf = (identity: string) =>
    defineController({
      name: 'backup',
      for: backups,
      owns: [configmaps],
      reconcile(backup, { view, owned }) {
        const [job] = view.controlledBy(configmaps, backup.metadata.uid ?? '');
        const metadata = { name: backup.metadata.name };
        if (!job)
          return [
            createAction(configmaps, owned({ apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { identity } })),
          ];
        return backup.status?.job
          ? []
          : [updateStatusAction(backups, { ...backup, status: { job: job.metadata.name } })];
      },
    });
  const start = (identity: string) =>
    startControllers(cluster, [controllerOf(identity)], { leaderElection: { name: 'backup', namespace, identity } });
  const first = start('first');
  await cluster.waitFor('a leader', () => cluster.client.resource(leases).get({ namespace, name: 'backup' }));
  start('second');
  await cluster.apply(definitions);
  const { metadata } = await cluster.waitFor('a Backup', () =>
    cluster.client.resource(backups).create({
      apiVersion: 'example.com/v1',
      kind: 'Backup',
      metadata: { generateName: 'b-', namespace },
      spec: { mode: 'full' },
    }),
  );
  const made = () =>
    cluster.waitFor('its ConfigMap', () => cluster.client.resource(configmaps).get(metadata), { timeoutMs: 60_000 });
  expect((await made()).data).toEqual({ identity: 'first' });
  await cluster.waitFor('its status', async () => (await cluster.client.resource(backups).get(metadata)).status?.job);

  await cluster.run(first.stop());
  await cluster.sleep(10_000);
  await cluster.client.resource(configmaps).delete(metadata);
  expect((await made()).data).toEqual({ identity: 'second' });
  await expect(cluster.client.resource(configmaps).get({ name: 'a' })).rejects.toThrow('needs a namespace');
});

it('applies an object right after its definition', async () => {
  await using cluster = await createCluster({ time: 'virtual', members: 3, nodes: 0 });
  const backup = (version: string) =>
    `apiVersion: example.com/${version}\nkind: Backup\nmetadata: { name: a }\nspec: { mode: full }`;
  await cluster.apply(definitions);
  expect(await cluster.apply(backup('v1'))).toMatchObject([{ spec: { mode: 'full' } }]);
  await expect(cluster.apply(backup('v9'))).rejects.toThrow('has no such kind');
});

it('refuses unknown options', async () => {
  await expect(createCluster({ node: 3 } as CreateClusterOptions)).rejects.toThrow("there is no option 'node'");
  const definition = { name: 'a', for: backups, own: [], reconcile: () => [] };
  expect(() => defineController(definition)).toThrow("there is no option 'own'");
});
