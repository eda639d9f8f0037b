import { createCluster } from '@trireme/cluster/node';
import { type Replicas, replicaOfferAnnotation, replicasOf, withReplicas } from '@trireme/rules/volumes';
import { events, nodes, persistentvolumeclaims, persistentvolumes, pods } from '@trireme/schema/resources';
import { expect, it } from 'vitest';

const claim = (name: string, { mode = 'ReadWriteOnce', size = '1Gi', storageClass = 'replicated' } = {}) => `
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: ${name} }
spec: { storageClassName: ${storageClass}, accessModes: [${mode}], resources: { requests: { storage: ${size} } } }
---`;

const deployment = (name: string, claims: readonly string[], replicas = 1) => `
apiVersion: apps/v1
kind: Deployment
metadata: { name: ${name} }
spec:
  replicas: ${replicas}
  selector: { matchLabels: { app: ${name} } }
  template:
    metadata: { labels: { app: ${name} } }
    spec:
      containers: [{ name: db, image: example/db:1 }]
      volumes: [${claims.map((each) => `{ name: ${each}, persistentVolumeClaim: { claimName: ${each} } }`)}]
---`;

/** The nodes only pretend to have DRBD, so the test writes the records in their place. */
async function clusterWithOffers(count: number, offering = count) {
  const cluster = await createCluster({ time: 'virtual', nodes: count });
  const { client } = cluster;
  const offer = (position: number, value: unknown = { address: `10.0.0.${position + 1}`, freeBytes: 2 ** 43 }) =>
    client
      .resource(nodes)
      .patch(
        { name: cluster.nodes[position]?.name ?? '' },
        { type: 'merge', body: { metadata: { annotations: { [replicaOfferAnnotation]: JSON.stringify(value) } } } },
      );
  for (let i = 0; i < count; i++) await offer(i, i < offering ? undefined : 'install drbd-utils');
  const volumes = async () => (await client.resource(persistentvolumes).listAll()).items;
  return {
    cluster,
    offer,
    volumes,
    records: async () => (await volumes()).flatMap((volume) => replicasOf(volume) ?? []),
    async change(fieldsOf: (record: Replicas) => Partial<Replicas>) {
      for (const volume of await volumes()) {
        const record = replicasOf(volume) as Replicas;
        await client.resource(persistentvolumes).update(withReplicas(volume, { ...record, ...fieldsOf(record) }));
      }
    },
    async placesAfter(ms: number) {
      await cluster.sleep(ms);
      return (await client.resource(pods).listAll()).items.map(({ spec }) => spec.nodeName);
    },
    messages: async () => (await client.resource(events).listAll()).items.map(({ message }) => message).join('\n'),
    [Symbol.asyncDispose]: () => cluster[Symbol.asyncDispose](),
  };
}

it("keeps a pod's volumes on one pair of nodes, and its pods on a good copy", async () => {
  await using rig = await clusterWithOffers(4);
  const { cluster, records, change, placesAfter } = rig;
  await cluster.apply(claim('data') + claim('log') + deployment('db', ['data', 'log'], 2));
  const places = await placesAfter(15_000);
  const [pair = [], otherPair] = (await records()).map(({ copies }) => copies.map(({ node }) => node));
  const [first, second] = pair;
  expect([otherPair, places]).toEqual([pair, [first, first]]);
  expect(new Set((await records()).map(({ port }) => port)).size).toBe(2);

  const mark = (node?: string) =>
    change(({ copies }) => ({
      copies: copies.map((copy) => ({ ...copy, outdatedSinceMs: copy.node === node ? 1 : undefined })),
    }));
  await mark(first);
  expect(await placesAfter(15_000)).toEqual([second, second]);

  await cluster.nodes.find(({ name }) => name === second)?.stop();
  expect(await placesAfter(70_000)).toEqual([second, second]);
  await mark(undefined);
  expect(await placesAfter(3000)).toEqual([first, first]);
});

it('says why a claim gets no volume, and deletes a volume after its copies', async () => {
  await using rig = await clusterWithOffers(2, 0);
  const { cluster, offer, records, change, messages } = rig;
  await cluster.apply(`
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: { name: three }
provisioner: replicated.trireme.dev
parameters: { numberOfReplicas: "3" }
---${claim('three', { storageClass: 'three' })}${claim('data')}${deployment('db', ['data'])}
${claim('shared', { mode: 'ReadWriteMany' })}${claim('huge', { size: '5Ti' })}${deployment('other', ['shared', 'huge'])}`);
  await cluster.sleep(3000);
  expect(await messages()).toContain('2 node(s) cannot hold a replicated volume (install drbd-utils)');
  await offer(0);
  await cluster.sleep(12_000);
  for (const text of [
    'second copy (node-2: install drbd-utils)',
    'Ask for ReadWriteOnce',
    'at most 4000Gi',
    'unknown parameter "numberOfReplicas"',
  ])
    expect(await messages()).toContain(text);
  await offer(1);
  await cluster.sleep(12_000);
  await cluster.apply(deployment('db', ['data'], 0));
  await cluster.client.resource(persistentvolumeclaims).delete({ namespace: 'default', name: 'data' });
  await cluster.sleep(20_000);
  expect(await records()).toMatchObject([{ copies: [], retired: [{ node: 'node-1' }, { node: 'node-2' }] }]);
  const [deleted] = await records();
  await change(() => ({ retired: [] }));
  await cluster.sleep(2000);
  expect(await records()).toEqual([]);

  await cluster.apply(`
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: { name: names }
spec:
  matchConstraints:
    resourceRules: [{ apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [persistentvolumes] }]
  validations: [{ expression: "object.spec.claimRef.name != 'banned'", message: not this one }]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: { name: names }
spec: { policyName: names, validationActions: [Deny] }
---${claim('banned')}${claim('next, annotations: { trireme.dev/restore-from: 4f1c }')}${deployment('next', ['banned', 'next'])}`);
  await cluster.sleep(3000);
  expect(await messages()).toMatch(/failed to provision .* not this one/);
  expect((await records()).map(({ port }) => port === deleted?.port)).toEqual([false]);
  expect((await rig.volumes())[0]?.spec.csi?.volumeAttributes).toEqual({ 'trireme.dev/restore-from': '4f1c' });
});
