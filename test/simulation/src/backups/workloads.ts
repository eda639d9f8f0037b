import { isStatus } from '@trireme/api-machinery';
import { fromUtf8, minuteMs, utf8 } from '@trireme/base';
import type { ApiClient } from '@trireme/client';
import { localVolume } from '@trireme/controllers';
import { sleep } from '@trireme/ports';
import { bindingAnnotations, localPathProvisioner, nodeOfVolume } from '@trireme/rules/volumes';
import { namespaces, persistentvolumeclaims, persistentvolumes, pods } from '@trireme/schema/resources';
import type { PersistentVolume, PersistentVolumeClaim, Pod } from '@trireme/schema/types/core/v1';
import type { StorageClass } from '@trireme/schema/types/storage/v1';
import { type Cluster, claimName, clientOf, nodeOf, serverFor, type Workload } from './cluster.ts';
import { checkWrite } from './store-truth.ts';
import { volumePathOf } from './volume-truth.ts';

const key = utf8('/simulation/last-write');
const system = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'kube-system' } } as const;
const standard = { metadata: { name: 'standard' } } as StorageClass;

export const ifFound = <T>(read: Promise<T>): Promise<T | undefined> =>
  read.catch((error: unknown) => (isStatus(error, 'NotFound') ? undefined : Promise.reject(error)));

/** A client that writes the time to one key, every few minutes. */
export async function keepWriting(cluster: Cluster): Promise<void> {
  const { world } = cluster;
  for (;;) {
    await world.pause(1, 5);
    const server = serverFor(cluster, world.laptop.machine);
    const atMs = world.loop.now();
    const request = { key, value: utf8(String(atMs)) };
    const write = () =>
      server?.store.kv.txn({
        success: [
          { type: 'range', request: { key } },
          { type: 'put', request },
        ],
      });
    const answer = await server?.process.serve(async () => write()).catch(() => undefined);
    const [read] = answer?.responses ?? [];
    if (!answer || read?.type !== 'range') continue;
    const [former] = read.response.kvs;
    checkWrite(
      world,
      cluster.store,
      { revision: answer.header.revision, atMs },
      former ? Number(fromUtf8(former.value)) : 0,
    );
    world.counts.writes = (world.counts.writes ?? 0) + 1;
  }
}

/** Stands in for the tool that creates the workloads, and for the scheduler and the controllers of pods and volumes. */
export async function keepWorkloads(cluster: Cluster): Promise<void> {
  const { world } = cluster;
  const client = clientOf(cluster, world.laptop);
  for (let seen = -1; ; await sleep(world.loop, minuteMs)) {
    const { changes } = cluster;
    if (changes === seen) continue;
    try {
      // A restore knows the snapshot of a cluster by this namespace.
      if (seen < 0 && !(await ifFound(client.resource(namespaces).get(system.metadata))))
        await client.resource(namespaces).create(system);
      for (const workload of cluster.workloads) await reconcile(cluster, client, workload);
      await deleteReleased(client);
      seen = changes;
    } catch {
      // The next turn tries again.
    }
  }
}

async function reconcile(cluster: Cluster, client: ApiClient, { namespace, state }: Workload): Promise<void> {
  const target = { namespace, name: claimName };
  const [claims, volumes] = [client.resource(persistentvolumeclaims), client.resource(persistentvolumes)];
  const pod = await ifFound(client.resource(pods).get(target));
  if (state !== 'running') return void (pod && (await client.resource(pods).delete(target)));
  const annotations = { [bindingAnnotations.storageProvisioner]: localPathProvisioner };
  const wanted = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: target, spec: {} };
  const claim = (await ifFound(claims.get(target))) ?? (await claims.create(wanted as PersistentVolumeClaim));
  if (pod && claim.spec.volumeName) return;
  const volume = await ifFound(volumes.get({ name: `pvc-${claim.metadata.uid}` }));
  const { machines, random } = cluster.world;
  const nodeName = volume ? nodeOfVolume(volume) : pod?.spec.nodeName;
  const machine = machines.find(({ name }) => name === nodeName) ?? random.pick(machines);
  const spec = {
    nodeName: machine.name,
    containers: [],
    volumes: [{ name: claimName, persistentVolumeClaim: { claimName } }],
  };
  if (!pod) await client.resource(pods).create({ apiVersion: 'v1', kind: 'Pod', metadata: target, spec } as Pod);
  if (claim.spec.volumeName) return;
  const made = localVolume(claim, standard, nodeOf(cluster, machine), volumePathOf(machine, '').slice(0, -1));
  if (!volume) await volumes.create({ ...made, status: { phase: 'Bound' } });
  const body = {
    metadata: { resourceVersion: claim.metadata.resourceVersion ?? '', annotations },
    spec: { volumeName: made.metadata.name },
  };
  await claims.patch(target, { type: 'merge', body });
}

/** A volume goes with its claim, once its node has deleted the data. */
async function deleteReleased(client: ApiClient): Promise<void> {
  const { items: volumes } = await client.resource(persistentvolumes).list();
  const { items: claims } = await client.resource(persistentvolumeclaims).list();
  const isReleased = ({ spec }: PersistentVolume) =>
    !claims.some(({ metadata }) => metadata.uid === spec.claimRef?.uid);
  for (const volume of volumes.filter(isReleased)) {
    const { name } = volume.metadata;
    const body = { status: { phase: 'Released' } };
    if (volume.status?.phase !== 'Released')
      await client.resource(persistentvolumes).patch({ name }, { type: 'merge', body });
    await client.raw({
      method: 'POST',
      path: `/api/v1/nodes/${nodeOfVolume(volume)}/proxy/removeVolume/${name}`,
      headers: {},
    });
    await client.resource(persistentvolumes).delete({ name });
  }
}
