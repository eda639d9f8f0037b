import type { BuiltInStorage, NodeFiles } from '@trireme/ports';
import { replicatedDriver } from '@trireme/rules/volumes';
import type { ReplicatedVolumes } from './replicated-volumes.ts';

/** Replicated volumes as a storage driver for the kubelet. A text from `current` says why the node cannot hold copies. */
export function storageDriverOf(
  files: Pick<NodeFiles, 'spaceOf' | 'unmount'>,
  current: () => ReplicatedVolumes | string,
): BuiltInStorage {
  const started = (): ReplicatedVolumes | undefined => {
    const volumes = current();
    return typeof volumes === 'string' ? undefined : volumes;
  };
  const required = (): ReplicatedVolumes => {
    const volumes = started();
    if (volumes) return volumes;
    throw new Error(`this node cannot use replicated volumes: ${current()}`);
  };
  return {
    name: replicatedDriver,
    exclusiveMounts: () => started()?.writableMounts() ?? [],
    capabilities: new Set(['EXPAND_VOLUME', 'GET_VOLUME_STATS']),
    // Without the capability STAGE_UNSTAGE_VOLUME, the kubelet calls neither.
    stage: async () => undefined,
    unstage: async () => undefined,
    publish: async ({ volumeId, targetPath, volumeCapability, readonly }) =>
      required().mount(volumeId, targetPath, [
        ...(volumeCapability.mount?.mountFlags ?? []),
        ...(readonly ? ['ro'] : []),
      ]),
    unpublish: ({ volumeId, targetPath }) => started()?.unmount(volumeId, targetPath) ?? files.unmount(targetPath),
    expand: async ({ volumeId, requiredBytes }) => required().grow(volumeId, requiredBytes),
    async stats({ volumeId, volumePath }) {
      if (required().copies().get(volumeId)?.assignment.isBlock) return [];
      const space = await files.spaceOf?.(volumePath);
      if (!space) return [];
      const { totalBytes, availableBytes, inodes, inodesFree } = space;
      return [
        { unit: 'BYTES', total: totalBytes, available: availableBytes, used: totalBytes - availableBytes },
        { unit: 'INODES', total: inodes, available: inodesFree, used: inodes - inodesFree },
      ];
    },
  };
}
