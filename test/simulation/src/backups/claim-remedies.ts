import { findClaimCopy, listCopies, restoreClaim } from '@trireme/backup';
import { hasCode, messageOf } from '@trireme/base';
import { requestJson } from '@trireme/client';
import { planUndelete } from '@trireme/history-client';
import { performUndelete } from '@trireme/history-client/host';
import { acceptVolumeRoute, nodeOfVolume } from '@trireme/rules/volumes';
import { persistentvolumeclaims, persistentvolumes } from '@trireme/schema/resources';
import type { PersistentVolumeClaim } from '@trireme/schema/types/core/v1';
import { type Cluster, claimName, clientOf, connect, type Workload } from './cluster.ts';
import type { Machine } from './machine.ts';
import { acceptFiles, lastSavedCopy, volumePathOf, writeIn } from './volume-truth.ts';
import { ifFound } from './workloads.ts';

export async function volumeOf(cluster: Cluster, { namespace }: Workload) {
  const client = clientOf(cluster, cluster.world.laptop);
  const claim = await client.resource(persistentvolumeclaims).get({ namespace, name: claimName });
  const name = claim.spec.volumeName ?? 'unbound';
  const node = nodeOfVolume(await client.resource(persistentvolumes).get({ name }));
  return { claim, name, machine: cluster.world.machines.find((machine) => machine.name === node) as Machine };
}

/** `trireme volume accept` */
export async function acceptVolume(cluster: Cluster, workload: Workload, isEmpty: boolean): Promise<void> {
  const { name, machine } = await volumeOf(cluster, workload);
  const path = `/api/v1/nodes/${machine.name}/proxy/${acceptVolumeRoute}/${name}?empty=${isEmpty}`;
  await requestJson(connect(cluster, cluster.world.laptop), { what: `accept ${name}`, method: 'POST', path, body: {} });
  cluster.world.note(isEmpty ? 'volumes given up' : 'volumes accepted', name);
}

/** Deletes the directories that a finding names as data without a PersistentVolume. */
export async function deleteStrays({ world, volumes }: Cluster, finding: string): Promise<void> {
  const [, node, paths = ''] = /node (\w+) has data that no PersistentVolume names: (.*?)\. /.exec(finding) ?? [];
  const machine = world.machines.find(({ name, isOn }) => isOn && name === node);
  for (const [path, name = ''] of machine ? paths.matchAll(/\/\S+\/(pvc-\w+)/g) : []) {
    for (const suffix of ['', '.identity']) await machine?.disk.files.remove(path + suffix);
    volumes.delete(name);
    world.note('stray directories deleted', path);
  }
}

/** Scales the workload to 0, and waits until its pod has ended. */
async function stopWorkload(cluster: Cluster, workload: Workload): Promise<void> {
  workload.state = 'stopped';
  cluster.changes += 1;
  for (let turn = 0; turn < 3; turn++) {
    await cluster.world.pause(1.1, 1.5);
    if (![...cluster.pods].some(({ namespace }) => namespace === workload.namespace)) return;
  }
  throw new Error(`the pod of ${workload.namespace} does not end`);
}

/** Scales the workload to 0 for the work. */
export async function withoutPod<T>(cluster: Cluster, workload: Workload, work: () => Promise<T>): Promise<T> {
  try {
    await stopWorkload(cluster, workload);
    return await work();
  } finally {
    if (workload.state === 'stopped') workload.state = 'running';
    cluster.changes += 1;
  }
}

/**
 * `trireme backup restore-claim`, to get back the data of the volume `wanted`. If the command asks, the operator recognizes the right
 * copy. False if that volume has no copy.
 */
export async function restoreLatestCopy(cluster: Cluster, workload: Workload, wanted: string): Promise<boolean> {
  const { world } = cluster;
  const [transport, target] = [connect(cluster, world.laptop), { namespace: workload.namespace, name: claimName }];
  const right = lastSavedCopy(world, wanted);
  const found = await findClaimCopy(transport, target).catch((error: unknown) =>
    hasCode(error, 'no-snapshot') ? undefined : Promise.reject(error),
  );
  if (!right) return false;
  const offered = (found?.type === 'ask' ? found.candidates : [found?.copy]).map((copy) => copy?.id);
  if (!offered.includes(right.id) && right.id === lastSavedCopy(world, wanted)?.id)
    world.fail(
      'latest-is-newest',
      `the last whole copy of ${wanted} is ${right.id}, and restore-claim offers: ${offered}`,
    );
  await withoutPod(cluster, workload, async () => {
    const { name, machine } = await volumeOf(cluster, workload);
    // The node may finish the restore although the command fails.
    await restoreClaim(transport, target, { snapshot: right.id }).finally(() => {
      if (writeIn(machine, volumePathOf(machine, name)) === right.write) acceptFiles(cluster.volumes, machine, name);
    });
    world.note('claims restored', `${name} from ${right.id}${found?.type === 'ask' ? ', after a question' : ''}`);
  });
  return true;
}

/** `trireme undelete`, with the deleted claim in place of the history. */
export async function undelete(cluster: Cluster, workload: Workload, former: PersistentVolumeClaim): Promise<void> {
  const { world } = cluster;
  const transport = connect(cluster, world.laptop);
  const claims = clientOf(cluster, world.laptop).resource(persistentvolumeclaims);
  const target = { namespace: workload.namespace, name: claimName };
  const formerVolume = former.spec.volumeName ?? '';
  const right = lastSavedCopy(world, formerVolume);
  if (!(await ifFound(claims.get(target)))) {
    const plan = planUndelete({
      deleted: { time: '' },
      target: { ref: persistentvolumeclaims, object: former },
      ...{ content: [], unread: [], present: new Map(), volumeOf: () => undefined },
      copies: await listCopies(transport).catch((error: unknown) => ({ snapshots: [], problem: messageOf(error) })),
    });
    await performUndelete({ transport, time: world.loop }, plan);
  }
  const { uid } = (await claims.get(target)).metadata;
  // A restore of the store can have brought back the former claim, or an earlier one.
  if (right && !cluster.volumes.has(`pvc-${uid}`) && Number(uid?.slice(1)) > Number(former.metadata.uid?.slice(1)))
    cluster.volumes.set(`pvc-${uid}`, { writes: [right.write], knownAt: 0 });
  world.note('undeletes', `${formerVolume} returns as pvc-${uid}`);
  workload.state = 'running';
  cluster.changes += 1;
}
