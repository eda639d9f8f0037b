import { emptyBytes, utf8 } from '@trireme/base';
import { type ApiClient, createApiClient } from '@trireme/client';
import { createCluster } from '@trireme/cluster/node';
import type { ByteStream, HttpRequest, HttpResponse } from '@trireme/ports';
import { isPodReady } from '@trireme/rules/pods';
import { replicaOfferAnnotation, replicasOf, withReplicas } from '@trireme/rules/volumes';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import { nodes, persistentvolumes, pods } from '@trireme/schema/resources';
import { type MoveDeps, readClaims } from '@trireme/volumes';
import { onTestFinished } from 'vitest';

const statefulSet = `apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db, namespace: default}
spec:
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete}
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec: {containers: [{name: db, image: db, volumeMounts: [{name: data, mountPath: /data}]}]}
  volumeClaimTemplates:
    - metadata: {name: data, annotations: {note: kept}}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}`;

const silent: ByteStream = { incoming: (async function* () {})(), write: async () => {}, end() {}, destroy() {} };

export async function listOf<T extends ApiObject>(client: ApiClient, ref: ResourceRef<T>, namespace?: string) {
  return (await client.resource(ref).listAll({ namespace })).items;
}

/** A workload in a real control plane. Fakes stand for the transfers and for DRBD. */
export async function createMovingCluster(manifest = statefulSet) {
  const cluster = await createCluster({ nodes: 2, time: 'virtual' });
  onTestFinished(() => cluster.stop());
  const { time, random } = cluster;
  const admin = createApiClient(cluster.transport, { time });
  const offer = JSON.stringify({ address: '10.0.0.1', freeBytes: 2 ** 40 });
  const body = { metadata: { annotations: { [replicaOfferAnnotation]: offer } } };
  for (const { name } of cluster.nodes) await cluster.client.resource(nodes).patch({ name }, { type: 'merge', body });
  await cluster.apply(manifest);
  const readyPod = () =>
    cluster.waitFor('a ready pod', async () => (await listOf(cluster.client, pods, 'default')).find(isPodReady));
  const first = (await readyPod()).spec.nodeName ?? '';
  const agents = { freeBytes: 2 ** 40, failsLastPass: false, podsInLastPass: 0, lastCommit: '' };

  const answer = async ({ path }: HttpRequest): Promise<HttpResponse> => {
    if (path.includes('/commit')) agents.lastCommit = path;
    if (path.endsWith('pass=last')) {
      agents.podsInLastPass += (await listOf(admin, pods, 'default')).filter(({ spec }) => spec.nodeName).length;
      if (agents.failsLastPass) return { status: 422, headers: {}, body: utf8('disk full') };
      await pairCopies();
    }
    if (path.includes('pass=')) return { status: 101, headers: {}, body: emptyBytes, stream: silent };
    const all = {
      type: 'done',
      freeBytes: agents.freeBytes,
      usedBytes: 2 ** 20,
      largestFileBytes: 0,
      generation: 'second',
    };
    return { status: 200, headers: {}, body: utf8(JSON.stringify(all)) };
  };
  const pairCopies = async (): Promise<void> => {
    const state = { condition: 'Paired', isPrimary: false } as const;
    for (const volume of await listOf(admin, persistentvolumes)) {
      const record = replicasOf(volume);
      if (record?.phase !== 'blank') continue;
      const copies = record.copies.map(({ node, id }) => ({ node, id, state }));
      await admin.resource(persistentvolumes).update(withReplicas(volume, { ...record, phase: 'ready', copies }));
    }
  };

  /** Runs a command. It dies after a write for which `dies` is true, and then the result is 'died'. */
  const command = <T>(work: (deps: MoveDeps) => Promise<T>, dies = (_: HttpRequest) => false) => {
    const death = Promise.withResolvers<'died'>();
    const request = async (sent: HttpRequest): Promise<HttpResponse> => {
      const response = await (sent.path.includes('/volumeTransfer/') ? answer(sent) : cluster.transport.request(sent));
      if (sent.method === 'GET' || !dies(sent)) return response;
      death.resolve('died');
      return new Promise(() => {});
    };
    const [transport, client] = [{ request }, createApiClient({ request }, { time })];
    const stage: MoveDeps['stage'] = (_, run) => run(() => {});
    return cluster.run(
      Promise.race([death.promise, work({ client, transport, time, random, stage, timeoutMs: 5000 })]),
    );
  };
  const state = async () => {
    const facts = await readClaims(cluster.client, 'default');
    const [claim] = facts.claims;
    const volume = facts.volumes.find(({ metadata }) => metadata.name === claim?.spec.volumeName);
    if (!claim || !volume) throw new Error('the claim or its volume is gone');
    return { ...facts, claim, volume };
  };
  const other = cluster.nodes.find(({ name }) => name !== first)?.name ?? '';
  return { cluster, agents, first, other, command, state, readyPod };
}
