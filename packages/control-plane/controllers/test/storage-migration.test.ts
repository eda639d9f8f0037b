import { getCondition, isConditionTrue } from '@trireme/api-machinery';
import { createCluster, type SimulatedCluster } from '@trireme/cluster/node';
import { customresourcedefinitions, storageversionmigrations } from '@trireme/schema/resources';
import { afterAll, beforeAll, expect, it } from 'vitest';

let cluster: SimulatedCluster;
beforeAll(async () => {
  cluster = await createCluster({ time: 'virtual' });
});
afterAll(() => cluster.stop());

const definition = (storage: string, versions = ['v1', 'v2']) => `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: boats.example.com }
spec:
  group: example.com
  scope: Namespaced
  names: { kind: Boat, plural: boats }
  versions: [${versions.map((name) => `{ name: ${name}, served: true, storage: ${name === storage}, schema: { openAPIV3Schema: { type: object } } }`)}]`;

async function migrate(resource: string, group: string) {
  await cluster.apply(`
apiVersion: storagemigration.k8s.io/v1
kind: StorageVersionMigration
metadata: { name: ${resource} }
spec: { resource: { group: '${group}', resource: ${resource} } }`);
  const ended = async () => {
    const { conditions } =
      (await cluster.client.resource(storageversionmigrations).get({ name: resource })).status ?? {};
    return isConditionTrue(conditions, 'Running')
      ? undefined
      : (getCondition(conditions, 'Succeeded') ?? getCondition(conditions, 'Failed'));
  };
  return await cluster.waitFor('the end of the migration', ended, { timeoutMs: 700_000 });
}

it('stores all objects in the new version, so that the old one can be removed', async () => {
  await cluster.apply(definition('v1'));
  const boats = cluster.client.resource({
    group: 'example.com',
    version: 'v2',
    resource: 'boats',
    kind: 'Boat',
    namespaced: true,
  });
  for (let i = 0; i < 120; i++)
    await cluster.apply(`{ apiVersion: example.com/v1, kind: Boat, metadata: { name: b${i} } }`);
  await cluster.apply(definition('v2'));
  await expect(cluster.apply(definition('v2', ['v2']))).rejects.toThrow('storedVersions');
  const before = Number((await boats.list()).metadata.resourceVersion);
  expect(await migrate('boats', 'example.com')).toMatchObject({
    type: 'Succeeded',
    message: expect.stringMatching(/ 120$/),
  });
  expect((await boats.list()).items.filter(({ metadata }) => Number(metadata.resourceVersion) > before)).toHaveLength(
    120,
  );
  const { status } = await cluster.client.resource(customresourcedefinitions).get({ name: 'boats.example.com' });
  expect(status?.storedVersions).toEqual(['v2']);
  expect(getCondition(status?.conditions, 'StorageMigrating')).toMatchObject({
    status: 'False',
    reason: 'MigrationSucceeded',
  });
  await cluster.apply(definition('v2', ['v2']));
});

it.each([
  ['configmaps', '', 'Succeeded', 'present form'],
  ['clusterroles', 'rbac.authorization.k8s.io', 'Succeeded', 'present form'],
  ['tokenreviews', 'authentication.k8s.io', 'Failed', 'cannot be listed and patched'],
  ['ships', 'example.org', 'Failed', 'the server has no resource ships.example.org'],
])('a migration of %s', async (resource, group, type, message) => {
  expect(await migrate(resource, group)).toMatchObject({ type, message: expect.stringContaining(message) });
});
