import { KeyedMutex } from '@trireme/async';
import type { NodeFiles } from '@trireme/ports';
import { localVolumeDirectory, type PodPaths } from '../../pod-paths.ts';
import type { VolumeKeeper } from './identity/volume-keeper.ts';
import type { VolumePlugin } from './volume-plugin.ts';

/** Mounts the directories of `local` PersistentVolumes below their pods, where backup programs look for them. */
export interface LocalVolumes extends Pick<VolumePlugin, 'unmount'> {
  /** `name`: that of the PersistentVolume. Does nothing for a path that is no directory, such as a device. */
  mount(podUid: string, name: string, path: string): Promise<void>;
}

export function createLocalVolumes(
  files: NodeFiles,
  paths: PodPaths,
  keeper: Pick<VolumeKeeper, 'recheck'> | undefined,
): LocalVolumes {
  // Several volumes of a pod can name one claim.
  const mutex = new KeyedMutex();
  return {
    async mount(podUid, name, path) {
      const source = await files.realPath(path);
      if (source === undefined || (await files.stat(source))?.type !== 'directory') return;
      const target = localVolumeDirectory(paths, podUid, name);
      await mutex.run(target, async () => files.bindDirectory?.(source, target));
    },
    async unmount({ directory }) {
      // The pod may have deleted all files just now. A broken disk must not keep the pod from ending.
      await keeper?.recheck(directory.slice(directory.lastIndexOf('/') + 1)).catch(() => undefined);
      await files.unbindDirectory?.(directory);
    },
  };
}
