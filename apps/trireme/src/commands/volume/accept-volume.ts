import type { ClaimName } from '@trireme/backup';
import { CodedError } from '@trireme/base';
import { acceptVolumeRoute, nodeOfVolume, volumeReportOf } from '@trireme/rules/volumes';
import type { PersistentVolume, PersistentVolumeClaim } from '@trireme/schema/types/core/v1';
import { askCluster } from '@trireme/target';
import type { ClusterOptions } from '../options/index.ts';

export async function acceptVolume(
  { namespace, name }: ClaimName,
  isEmpty: boolean,
  options: ClusterOptions,
): Promise<void> {
  const cluster = options.target();
  const claim = `${namespace}/${name}`;
  const what = `accept the volume of ${claim}`;
  const read = <T>(path: string) => askCluster<T>(cluster, { what, method: 'GET', path: `/api/v1/${path}` });
  const { volumeName } = (await read<PersistentVolumeClaim>(`namespaces/${namespace}/persistentvolumeclaims/${name}`))
    .spec;
  if (!volumeName) throw new CodedError('no-volume', `${what}: the claim has no volume yet`);
  const volume = await read<PersistentVolume>(`persistentvolumes/${volumeName}`);
  const node = nodeOfVolume(volume);
  if (node === undefined) throw new CodedError('other-storage', `${what}: it is not of the built-in class standard`);
  const path = `/api/v1/nodes/${node}/proxy/${acceptVolumeRoute}/${volumeName}?empty=${isEmpty}`;
  await askCluster(cluster, { what: `${what} on the node ${node}`, method: 'POST', path, body: {} });
  const state = isEmpty ? 'is an empty volume' : 'keeps the files that it has';
  const pods = volumeReportOf(volume) ? ' Waiting pods start by themselves.' : '';
  process.stdout.write(`${claim} ${state} on the node ${node}.${pods}\n`);
}
