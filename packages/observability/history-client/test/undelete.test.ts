import { utf8 } from '@trireme/base';
import { createCluster, createVirtualTime, exitAfter, type SimulatedCluster } from '@trireme/cluster/node';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import {
  configmaps,
  customresourcedefinitions,
  deployments,
  jobs,
  namespaces,
  persistentvolumeclaims,
  pods,
  secrets,
  serviceaccounts,
  services,
} from '@trireme/schema/resources';
import { expect, it } from 'vitest';
import { performUndelete, prepareUndelete, readHistoryStatus, transportAt } from '../src/host/index.ts';
import { readCopies } from '../src/host/search-deleted.ts';

type Ref = ResourceRef<ApiObject>;
const answer = (status: number, body: object) => ({ status, headers: {}, body: utf8(JSON.stringify(body)) });
const inShop = (name: string) => ({ namespace: 'shop', name });
const read = <T extends ApiObject>(cluster: SimulatedCluster, ref: ResourceRef<T>, name: string) =>
  cluster.client.resource(ref).get(inShop(name));

async function remove(cluster: SimulatedCluster, ref: Ref, name: string): Promise<void> {
  await cluster.client.resource(ref).delete(inShop(name));
  await untilGone(cluster, ref, name);
}

const untilGone = (cluster: SimulatedCluster, ref: Ref, name: string) =>
  cluster.waitFor(`the end of ${name}`, () =>
    read(cluster, ref, name).then(
      () => false,
      () => true,
    ),
  );

async function undelete(cluster: SimulatedCluster, ref: Ref, name: string) {
  const work = prepareUndelete(cluster, { ref, ...inShop(name) }).then(async (plan) => ({
    plan,
    results: await performUndelete(cluster, plan),
  }));
  const { plan, results } = await cluster.run(work);
  expect(results.filter(({ problem }) => problem)).toEqual([]);
  const reasons = (remarks: typeof plan.lost) =>
    Object.fromEntries(remarks.map(({ label, reason }) => [label, reason]));
  return {
    created: results.map(({ label }) => label),
    results,
    leftOut: reasons(plan.leftOut),
    lost: reasons(plan.lost),
  };
}

const object = (apiVersion: string, kind: string, name: string, fields: object = {}, metadata: object = {}) =>
  JSON.stringify({ apiVersion, kind, metadata: { name, ...metadata }, ...fields });
const own = (apiVersion: string, kind: string, name: string, fields: object = {}, metadata: object = {}) =>
  object(apiVersion, kind, name, fields, { namespace: 'shop', ...metadata });
const template = (image: string, more = {}) => ({
  metadata: { labels: { app: image } },
  spec: { containers: [{ name: 'c', image }], ...more },
});
const web = own('apps/v1', 'Deployment', 'web', {
  spec: { selector: { matchLabels: { app: 'web' } }, template: template('web') },
});
const storage = { storageClassName: '', accessModes: ['ReadWriteOnce'] };

it('brings back a namespace with its content', async () => {
  await using cluster = await createCluster({
    time: 'virtual',
    nodes: 1,
    images: { brief: { program: exitAfter(1000, 0) } },
  });
  const nodePort = (port: number) => ({
    spec: { type: 'NodePort', selector: { app: 'web' }, ports: [{ port: 80, nodePort: port }] },
  });
  const volume = {
    ...storage,
    capacity: { storage: '1Gi' },
    hostPath: { path: '/data' },
    persistentVolumeReclaimPolicy: 'Retain',
  };
  for (const manifest of [
    object('v1', 'Namespace', 'shop'),
    object('v1', 'PersistentVolume', 'kept', { spec: volume }),
    own('v1', 'ServiceAccount', 'default', { imagePullSecrets: [{ name: 'registry' }] }),
    own('v1', 'PersistentVolumeClaim', 'data', { spec: { ...storage, resources: { requests: { storage: '1Gi' } } } }),
    own('v1', 'Secret', 'key', { data: { key: 'c2VjcmV0' } }),
    own('v1', 'Service', 'web', nodePort(30_080)),
    own('v1', 'Pod', 'bare', { spec: template('bare').spec }),
    own('batch/v1', 'Job', 'running', { spec: { template: template('long', { restartPolicy: 'Never' }) } }),
    own('batch/v1', 'Job', 'done', { spec: { template: template('brief', { restartPolicy: 'Never' }) } }),
    web,
  ])
    await cluster.apply(manifest);
  const isBound = async () => (await read(cluster, persistentvolumeclaims, 'data')).status?.phase === 'Bound';
  await cluster.waitFor(
    'a finished Job',
    async () => (await read(cluster, jobs, 'done')).status?.completionTime && (await isBound()),
  );
  const { clusterIP } = (await read(cluster, services, 'web')).spec;
  await remove(cluster, namespaces, 'shop');
  await expect(undelete(cluster, secrets, 'key')).rejects.toThrow('undelete namespace/shop');
  await cluster.apply(object('v1', 'Service', 'other', nodePort(30_080)));

  const { created, results, leftOut } = await undelete(cluster, namespaces, 'shop');
  expect(created.slice(0, 3)).toEqual(['namespace/shop', 'shop/serviceaccount/default', 'shop/secret/key']);
  expect(created.filter((label) => /\/(pod|replicaset|job|endpoint\w*)\//.test(label))).toEqual([
    'shop/pod/bare',
    'shop/job/running',
  ]);
  expect(leftOut['shop/job/done']).toContain('would run again');
  expect(results.flatMap(({ notes }) => notes)).toEqual(['node port 30080 is taken, so it has another one']);
  expect((await read(cluster, services, 'web')).spec.clusterIP).toBe(clusterIP);
  expect((await read(cluster, secrets, 'key')).data).toEqual({ key: 'c2VjcmV0' });
  expect((await read(cluster, serviceaccounts, 'default')).imagePullSecrets).toEqual([{ name: 'registry' }]);
  await cluster.waitFor('the claim with its volume', isBound);
  await cluster.waitFor('three running pods', async () => {
    const { items } = await cluster.client
      .resource(pods)
      .list({ namespace: 'shop', fieldSelector: 'status.phase=Running' });
    return items.length === 3;
  });
  const managers = (await read(cluster, deployments, 'web')).metadata.managedFields?.map(({ manager }) => manager);
  expect(managers).not.toContain('trireme-undelete');
});

it('brings back a definition with its objects and their data, and mends their owners', async () => {
  await using cluster = await createCluster({ time: 'virtual', nodes: 0 });
  const names = { plural: 'databases', kind: 'Database' };
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  const spec = {
    group: 'example.com',
    scope: 'Namespaced',
    names,
    versions: [{ name: 'v1', served: true, storage: true, schema, subresources: { status: {} } }],
  };
  const databases = { group: 'example.com', version: 'v1', resource: 'databases', kind: 'Database', namespaced: true };
  await cluster.apply(object('v1', 'Namespace', 'shop'));
  await cluster.apply(object('apiextensions.k8s.io/v1', 'CustomResourceDefinition', 'databases.example.com', { spec }));
  await cluster.waitFor('the kind', () => cluster.client.resource(databases as Ref).list());
  await cluster.apply(own('example.com/v1', 'Database', 'main', { spec: { size: 3 } }));
  const status = { externalId: 'a1', observedGeneration: 7, conditions: [{ type: 'Ready', status: 'True' }] };
  await cluster.client
    .resource(databases as Ref)
    .patch(inShop('main'), { type: 'merge', body: { status } }, { subresource: 'status' });
  const uidOfMain = async () => (await read(cluster, databases as Ref, 'main')).metadata.uid;
  const ownerReferences = [
    { apiVersion: 'example.com/v1', kind: 'Database', name: 'main', uid: await uidOfMain(), controller: true },
  ];
  await cluster.apply(own('v1', 'ConfigMap', 'settings', {}, { ownerReferences }));
  await cluster.apply(own('v1', 'Service', 'main', { spec: { ports: [{ port: 80 }] } }, { ownerReferences }));
  const removeAll = async () => {
    // The garbage collector finds new kinds periodically.
    await cluster.sleep(60_000);
    await remove(cluster, customresourcedefinitions, 'databases.example.com');
    for (const [ref, name] of [
      [configmaps, 'settings'],
      [services, 'main'],
    ] as const)
      await untilGone(cluster, ref, name);
  };
  await removeAll();

  const { created, leftOut } = await undelete(cluster, customresourcedefinitions, 'databases.example.com');
  expect(created).toEqual([
    'customresourcedefinition/databases.example.com',
    'shop/configmap/settings',
    'shop/database/main',
  ]);
  expect(leftOut).toEqual({ 'shop/service/main': 'left to its Database' });
  expect(await read(cluster, databases as Ref, 'main')).toEqual(
    expect.objectContaining({ spec: { size: 3 }, status: { externalId: 'a1' } }),
  );
  expect((await read(cluster, configmaps, 'settings')).metadata.ownerReferences).toEqual([
    { ...ownerReferences[0], uid: await uidOfMain() },
  ]);

  await removeAll();
  await undelete(cluster, configmaps, 'settings');
  expect((await read(cluster, configmaps, 'settings')).metadata.ownerReferences).toBeUndefined();
});

it('fails at a server that answers with the present', async () => {
  const answer = (status: number) => ({ request: async () => ({ status, headers: {}, body: new Uint8Array() }) });
  const request = { method: 'GET', path: '/api/v1/pods', headers: {} };
  await expect(transportAt(answer(200), { atRevision: 1 }).request(request)).rejects.toThrow('keeps no history');
  await expect(readHistoryStatus(answer(404))).rejects.toThrow('keeps no history');
});

it('says that a full history may have lost the deletion', async () => {
  const transport = { request: async () => answer(200, { items: [], warning: 'it was full' }) };
  const plan = prepareUndelete({ transport, time: createVirtualTime() }, { ref: configmaps, ...inShop('a') });
  await expect(plan).rejects.toThrow('no finished deletion of it; it was full');
});

it.each([
  [200, { canFillVolumes: true }, true],
  [200, { canFillVolumes: false }, false],
  [404, {}, false],
])('learns without the repository whether nodes fill volumes: %i %j', async (status, body, canFillVolumes) => {
  const request = async ({ path }: { path: string }) =>
    path.endsWith('/nodes') ? answer(status, body) : answer(500, {});
  expect(await readCopies({ transport: { request }, time: createVirtualTime() })).toMatchObject({ canFillVolumes });
});
