import assert from 'node:assert/strict';
import type { Cluster } from '../cluster.ts';
import type { Trial } from '../trial.ts';

/** A claim, and a pod of the same name that has it at /data. */
async function runWithClaim(cluster: Cluster, name: string, spec: object): Promise<void> {
  const defaults = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '10Mi' } } };
  await cluster.apply({
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name },
    spec: { ...defaults, ...spec },
  });
  await runPod(cluster, name, name);
}

export async function runPod(cluster: Cluster, name: string, claimName: string): Promise<void> {
  const volumeMounts = [{ name: 'data', mountPath: '/data' }];
  const spec = {
    terminationGracePeriodSeconds: 1,
    securityContext: { runAsUser: 1000, fsGroup: 2000 },
    containers: [{ name: 'main', image: 'trireme.local/busybox', command: ['sleep', '3600'], volumeMounts }],
    volumes: [{ name: 'data', persistentVolumeClaim: { claimName } }],
  };
  await cluster.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec });
  await cluster.until('condition=Ready', `pod/${name}`);
}

export function inPod(cluster: Cluster, pod: string, script: string): Promise<string> {
  return cluster.kubectl(['exec', pod, '--', 'sh', '-c', script]);
}

/** Checks what every driver must do. Leaves the claims and pods `first`, `restored` and `clone`. */
export async function checkVolumes(
  trial: Trial,
  cluster: Cluster,
  claim: { readonly storageClassName: string; readonly accessModes?: readonly string[] },
  volumeSnapshotClassName: string,
): Promise<void> {
  const write = (text: string) => inPod(cluster, 'first', `printf ${text} >/data/file && sync /data/file`);
  const read = (pod: string) => inPod(cluster, pod, 'cat /data/file');
  await trial.check('a claim gets a volume, whose data outlives a pod that is not root', async () => {
    await runWithClaim(cluster, 'first', claim);
    await write('before');
    await cluster.kubectl('delete pod first');
    await runPod(cluster, 'first', 'first');
    assert.equal(await read('first'), 'before');
  });
  await trial.check('a claim from a snapshot has the data of that moment', async () => {
    const [apiGroup, kind] = ['snapshot.storage.k8s.io', 'VolumeSnapshot'];
    const spec = { volumeSnapshotClassName, source: { persistentVolumeClaimName: 'first' } };
    await cluster.apply({ apiVersion: `${apiGroup}/v1`, kind, metadata: { name: 'moment' }, spec });
    await cluster.until('jsonpath={.status.readyToUse}=true', 'volumesnapshot/moment');
    await write('after');
    await runWithClaim(cluster, 'restored', { ...claim, dataSource: { apiGroup, kind, name: 'moment' } });
    assert.equal(await read('restored'), 'before');
  });
  await trial.check('a clone has the present data', async () => {
    await runWithClaim(cluster, 'clone', { ...claim, dataSource: { kind: 'PersistentVolumeClaim', name: 'first' } });
    assert.equal(await read('clone'), 'after');
  });
  await trial.check('a claim grows while its pod runs', async () => {
    await cluster.kubectl('patch pvc first -p {"spec":{"resources":{"requests":{"storage":"20Mi"}}}}');
    await cluster.until('jsonpath={.status.capacity.storage}=20Mi', 'pvc/first');
  });
}

/** Deletes all snapshots and claims of the namespace with these pods, and waits until their volumes are gone. */
export async function deleteVolumes(cluster: Cluster, pods: readonly string[]): Promise<void> {
  const kept = await cluster.kubectl('get pv,volumesnapshotcontent,volumeattachment -o name');
  await cluster.kubectl(['delete', 'pod', ...pods]);
  await cluster.kubectl('delete volumesnapshot,pvc --all');
  await cluster.kubectl(['wait', '--for=delete', '--timeout=10m', ...kept.trim().split('\n')]);
}
