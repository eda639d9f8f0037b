import { requestText } from '@trireme/client';
import { createCluster, formatExplanation, type SimulatedCluster, whatIf } from '@trireme/cluster/node';
import { copyOn, offeringNode } from '@trireme/rules/testing';
import { isReplicated, nodesWithGoodCopy, type ReplicaState, replicasOf, withReplicas } from '@trireme/rules/volumes';
import { nodes, persistentvolumes, pods } from '@trireme/schema/resources';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { isolate, nodeLossOf, objectsOf } from '../src/index.ts';

const database = (name: string, storageClassName: string) => `
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: ${name}}
spec:
  selector: {matchLabels: {app: ${name}}}
  template:
    metadata: {labels: {app: ${name}}}
    spec:
      containers: [{name: db, image: db, volumeMounts: [{name: data, mountPath: /data}]}]
      tolerations: [{operator: Exists, effect: NoExecute}]
      affinity:
        nodeAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - {weight: 100, preference: {matchFields: [{key: metadata.name, operator: In, values: [node-1]}]}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {storageClassName: ${storageClassName}, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
`;

/** Itself a copy, because only the nodes of a copy run such pods without DRBD. */
let cluster: SimulatedCluster;

const patchNode = (on: SimulatedCluster, body: object) =>
  on.client.resource(nodes).patch({ name: 'node-1' }, { type: 'merge', body: { ...body } });
const why = async (object: string) => formatExplanation(await cluster.why(object));

/** Reports in place of the agents. */
async function report(first: ReplicaState['condition'], second: ReplicaState['condition']): Promise<void> {
  const volume = (await cluster.client.resource(persistentvolumes).list()).items.find(isReplicated);
  const record = volume && replicasOf(volume);
  if (!record) throw new Error(await why('statefulset/db'));
  const copies = [copyOn('node-1', first, { isPrimary: true }), copyOn('node-2', second)];
  await cluster.client.resource(persistentvolumes).update(withReplicas(volume, { ...record, phase: 'ready', copies }));
}

function evict(name: string) {
  const path = `/api/v1/namespaces/default/pods/${name}/eviction`;
  return cluster.run(requestText(cluster.transport, { method: 'POST', path, body: { metadata: { name } } }));
}

beforeAll(async () => {
  await using real = await createCluster({ time: 'virtual' });
  await patchNode(real, { metadata: offeringNode('node-1').metadata });
  cluster = await createCluster({ time: 'virtual', from: await real.snapshot() });
  await cluster.addNode({ like: 'node-1' });
  await cluster.apply(`${database('db', 'replicated')}---${database('plain', 'standard')}`);
  await cluster.sleep(15_000);
});
afterAll(() => cluster.stop());

describe('a pod with a replicated volume', { shuffle: false }, () => {
  it('survives its node with two good copies', async () => {
    await report('Paired', 'Paired');
    expect(await why('pvc/data-db-0')).toContain('the copy on node-1 is good, in use');
    const snapshot = await cluster.snapshot();
    expect(nodeLossOf(snapshot, 'node-1', await whatIf(snapshot, { kill: ['node-1'] }))).toMatchObject({
      interrupted: ['default/statefulset/db'],
      data: [{ reason: expect.stringContaining('volume move default/data-plain-0 --class replicated') }],
    });
  });

  it('does not with one', async () => {
    await report('Unpaired', 'Unconfirmed');
    expect(await why('pvc/data-db-0')).toContain('has one good copy');
    const snapshot = await cluster.snapshot();
    expect(objectsOf(isolate(snapshot), persistentvolumes).flatMap(nodesWithGoodCopy)).toEqual(['node-1']);
    const { data } = nodeLossOf(snapshot, 'node-1', { pods: [] });
    expect(data.map(({ reason }) => reason).join()).toContain('node-1 has the only good copy');
    const { text } = await cluster.run(requestText(cluster.transport, { path: '/metrics' }));
    expect(text).toMatch(/^trireme_replicated_good_copies\{claim="default\/data-db-0".* 1$/m);
  });

  it('is evicted only with two, and a pod with a directory is told how to move', async () => {
    await report('Unpaired', 'Unconfirmed');
    await patchNode(cluster, { spec: { unschedulable: true } });
    expect(await evict('db-0')).toMatchObject({ status: 429, text: expect.stringContaining('the only good copy') });
    expect(await why('node/node-1')).toContain('the only good copy');
    await report('Paired', 'Paired');
    expect((await evict('db-0')).status).toBe(201);
    const move = 'trireme volume move default/data-plain-0 --to NODE';
    const { status, headers } = await evict('plain-0');
    expect([status, String(headers.warning)]).toEqual([201, expect.stringContaining(move)]);
    await cluster.sleep(10_000);
    expect(await why('pod/plain-0')).toContain(move);
    const moved = await cluster.client.resource(pods).get({ namespace: 'default', name: 'db-0' });
    expect([moved.spec.nodeName, moved.status?.phase]).toEqual(['node-2', 'Running']);
  });
});
