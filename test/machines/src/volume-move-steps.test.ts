import { fromUtf8 } from '@trireme/base';
import type { HttpRequest } from '@trireme/ports';
import { copyOn } from '@trireme/rules/testing';
import { bindingAnnotations, nodeOfVolume, type Replicas, replicasOf, withReplicas } from '@trireme/rules/volumes';
import { persistentvolumeclaims, persistentvolumes, validatingadmissionpolicies } from '@trireme/schema/resources';
import type { PersistentVolumeClaim } from '@trireme/schema/types/core/v1';
import { endMove, listClaims, moveClaims } from '@trireme/volumes';
import { expect, it } from 'vitest';
import { createMovingCluster, listOf } from './moving-cluster.ts';

const request = { namespace: 'default', names: ['data-db-0'] };
const agree = async () => {};

/** True for the first write of each kind, and for each change of phase. */
function atEachNewWrite() {
  const seen = new Set<string>();
  return ({ method, path, body }: HttpRequest): boolean => {
    const phase = body instanceof Uint8Array ? /phase\W+(\w+)/.exec(fromUtf8(body))?.[1] : '';
    return !/room|measure/.test(path) && seen.size < seen.add(`${method} ${path} ${phase}`).size;
  };
}

const identityOf = ({ metadata }: PersistentVolumeClaim) => [
  metadata.labels,
  metadata.annotations?.note,
  metadata.annotations?.[bindingAnnotations.storageProvisioner],
  metadata.ownerReferences,
];

it('moves to a node, to the class replicated and back, although the command dies after each kind of write', async () => {
  const { cluster, agents, first, other, command, state, readyPod } = await createMovingCluster();
  const before = await state();
  const move = async (target: { node?: string; className?: string }): Promise<void> => {
    const dies = atEachNewWrite();
    while ((await command((deps) => moveClaims(deps, { ...request, ...target }), dies)) === 'died') {
      await cluster.sleep(200);
      const claims = await listOf(cluster.client, persistentvolumeclaims, 'default');
      expect(claims.filter(({ spec }) => !spec.volumeName)).toEqual([]);
    }
  };
  await move({ node: other });
  expect(agents.lastCommit).toContain('&generation=second');
  expect([(await readyPod()).spec.nodeName, (await state()).claim.metadata.uid]).toEqual([
    other,
    before.claim.metadata.uid,
  ]);

  // Simulated nodes cannot mount a replicated volume.
  await expect(move({ className: 'replicated' })).rejects.toThrow(/waiting for the pod db-0.*old data is kept/s);
  expect((await state()).volumes).toHaveLength(2);
  const change = async (fields: Partial<Replicas>): Promise<Replicas> => {
    const { volume } = await state();
    const former = replicasOf(volume) as Replicas;
    await cluster.client.resource(persistentvolumes).update(withReplicas(volume, { ...former, ...fields }));
    return former;
  };
  const end = (how: 'abort' | 'finish') => command((deps) => endMove(deps, request, how, agree));
  const { copies } = await change({ copies: [copyOn(other, 'Failed')] });
  await expect(end('finish')).rejects.toThrow('no good copy');
  await change({ copies, move: { from: first, to: 'third' } });
  await end('finish');
  await end('abort');
  expect(replicasOf((await state()).volume)?.move).toBeUndefined();
  expect(await listClaims(cluster.client, undefined)).toMatchObject([{ class: 'replicated', state: 'healthy' }]);

  await move({ node: first, className: 'standard' });
  const { claim, volume } = await state();
  expect(identityOf(claim)).toEqual(identityOf(before.claim));
  expect(claim.metadata.managedFields?.map(({ manager }) => manager)).not.toContain('trireme-volume-move');
  expect([nodeOfVolume(volume), volume.spec.persistentVolumeReclaimPolicy, agents.podsInLastPass]).toEqual([
    first,
    'Delete',
    0,
  ]);
  expect(await listClaims(cluster.client, undefined)).toMatchObject([{ class: 'standard', state: 'bound' }]);
  expect(await listOf(cluster.client, validatingadmissionpolicies)).toEqual([]);
});

it('returns to the old volume after a failed copy, and from the gap between two claims', async () => {
  const { agents, first, other, command, state, readyPod } = await createMovingCluster();
  const before = await state();
  const toOther = () => command((deps) => moveClaims(deps, { ...request, node: other }));
  const abort = () => command((deps) => endMove(deps, request, 'abort', agree));
  agents.freeBytes = 0;
  await expect(toOther()).rejects.toThrow('needs 1Mi, but 0Mi are free');
  Object.assign(agents, { freeBytes: 2 ** 30, failsLastPass: true });
  await expect(toOther()).rejects.toThrow(/disk full\nPods use the old volume/);
  await readyPod();
  await abort();

  agents.failsLastPass = false;
  for (const target of [{ node: other }, { className: 'replicated' }]) {
    const isInGap = ({ method }: HttpRequest): boolean => method === 'PATCH';
    expect(await command((deps) => moveClaims(deps, { ...request, ...target }), isInGap)).toBe('died');
    await abort();
    expect((await readyPod()).spec.nodeName).toBe(first);
    const { claim, volume } = await state();
    expect([claim.spec, volume.spec]).toEqual([
      before.claim.spec,
      { ...before.volume.spec, claimRef: expect.anything() },
    ]);
  }
});

it('moves both claims of a Deployment together', async () => {
  const names = ['files', 'index'];
  const claims = names.map(
    (name) => `apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: ${name}}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
`,
  );
  const { agents, other, command, state, readyPod } = await createMovingCluster(`${claims.join('')}apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers: [{name: web, image: web}]
      volumes: [${names.map((name) => `{name: ${name}, persistentVolumeClaim: {claimName: ${name}}}`)}]`);
  await command((deps) => moveClaims(deps, { ...request, names, node: other }));
  expect([(await readyPod()).spec.nodeName, ...(await state()).volumes.map(nodeOfVolume)]).toEqual([
    other,
    other,
    other,
  ]);
  expect(agents.podsInLastPass).toBe(0);
});
