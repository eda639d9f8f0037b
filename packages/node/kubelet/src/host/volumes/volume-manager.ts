import { KeyedMutex } from '@trireme/async';
import { messageOf } from '@trireme/base';
import type { ContainerConfig, NodeFiles, RuntimeMount } from '@trireme/ports';
import type { Container, Pod, Volume } from '@trireme/schema/types/core/v1';
import type { DownwardFacts } from '../../container/downward-api.ts';
import { podUid } from '../../identity.ts';
import {
  claimLinksDirectory,
  type PodPaths,
  podDirectory,
  subPathsDirectory,
  volumeDirectory,
  volumesDirectory,
} from '../../pod-paths.ts';
import { volumeKindOf } from '../../volumes/volume-kind.ts';
import { isApiOutage } from '../call-api.ts';
import { devicesOf, mountsOf } from './container-mounts.ts';
import { removeTree } from './remove-tree.ts';
import type { VolumePlugin, VolumeRequest } from './volume-plugin.ts';
import { mountFailed, VolumeError } from './volume-plugin.ts';
import type { VolumePlugins } from './volume-plugins.ts';

/** The volumes of the pods of a node. Every call can be repeated. */
export interface VolumeManager {
  /** Mounts all volumes of a pod. Throws a `VolumeError` for the first volume that cannot be mounted. */
  mount(pod: Pod, facts: DownwardFacts): Promise<void>;
  /** Brings volumes that are made from API objects up to date. A failure does not stop the others: their tokens would expire. */
  refresh(pod: Pod, facts: DownwardFacts): Promise<void>;
  /** One mount for each of a container's `volumeMounts`, in order. Throws a `VolumeError` for a volume or subPath that cannot be used. */
  mountsOf(pod: Pod, container: Container, variables: ReadonlyMap<string, string>): Promise<readonly RuntimeMount[]>;
  /** The block devices of a container. */
  devicesOf(pod: Pod, container: Container): Promise<ContainerConfig['devices']>;
  /**
   * Unmounts all volumes of a pod and removes their content. While a mount of the pod hangs, it resolves at once, and the volumes
   * are unmounted when that mount has ended. The same holds for `removePod`.
   */
  unmount(uid: string): Promise<void>;
  /** Removes the whole directory of a pod, volumes included. */
  removePod(uid: string): Promise<void>;
}

export function createVolumeManager(files: NodeFiles, paths: PodPaths, plugins: VolumePlugins): VolumeManager {
  const requestFor = (pod: Pod, volume: Volume, facts: DownwardFacts): VolumeRequest => ({
    pod,
    volume,
    directory: volumeDirectory(paths, podUid(pod), volume),
    facts,
  });

  const call = async (
    volume: Volume,
    operation: (plugin: VolumePlugin) => Promise<void> | undefined,
  ): Promise<void> => {
    const kind = volumeKindOf(volume);
    if (!kind) throw mountFailed(volume.name, 'this kubelet does not mount volumes of this kind');
    try {
      await operation(plugins[kind]);
    } catch (error) {
      if (error instanceof VolumeError) throw error;
      throw mountFailed(volume.name, messageOf(error), error);
    }
  };

  const unmount = async (uid: string): Promise<void> => {
    // SubPaths are mounted from the volumes, and would keep them busy.
    await removeTree(files, subPathsDirectory(paths, uid));
    const unmountEach = async (parent: string, kind: string): Promise<void> => {
      const plugin = plugins[kind as keyof VolumePlugins] as VolumePlugins[keyof VolumePlugins] | undefined;
      for (const name of await files.list(parent))
        await plugin?.unmount({ podUid: uid, directory: `${parent}/${name}` });
    };
    await unmountEach(claimLinksDirectory(paths, uid), 'persistent-claim');
    const root = volumesDirectory(paths, uid);
    // A failure ends the cleanup here, before anything is removed with its content.
    for (const name of await files.list(root)) await unmountEach(`${root}/${name}`, name.replace(/^.*~/, ''));
    await removeTree(files, root);
  };

  const mounts = createRunningMounts();

  return {
    async mount(pod, facts) {
      const mountAll = async (): Promise<void> => {
        await mounts.whenCleanedUp(podUid(pod));
        await files.makeDirectory(podDirectory(paths, podUid(pod)), { mode: 0o750 });
        const calls = (pod.spec.volumes ?? []).map((volume) =>
          call(volume, (plugin) => plugin.mount(requestFor(pod, volume, facts))),
        );
        // Each call is tracked too, because the others go on after the first failure.
        await Promise.all(calls.map((each) => mounts.track(podUid(pod), each)));
      };
      await mounts.track(podUid(pod), mountAll());
    },
    async refresh(pod, facts) {
      const errors: unknown[] = [];
      for (const volume of pod.spec.volumes ?? []) {
        await call(volume, (plugin) => plugin.refresh?.(requestFor(pod, volume, facts))).catch((error) =>
          errors.push(error),
        );
      }
      // Without the API, a volume keeps its content and stays mounted.
      const failure = errors.find((error) => !isApiOutage(error));
      if (failure) throw failure;
    },
    async mountsOf(pod, container, variables) {
      for (const volume of pod.spec.volumes ?? []) {
        if (!container.volumeMounts?.some(({ name }) => name === volume.name)) continue;
        const request = { pod, volume, directory: volumeDirectory(paths, podUid(pod), volume) };
        if (volumeKindOf(volume))
          await mounts.track(
            podUid(pod),
            call(volume, (plugin) => plugin.verify?.(request)),
          );
      }
      return mountsOf(files, paths, pod, container, variables);
    },
    devicesOf: (pod, container) => devicesOf(files, paths, pod, container),
    unmount: (uid) => mounts.afterAll(uid, () => unmount(uid)),
    removePod: (uid) =>
      mounts.afterAll(uid, async () => {
        await unmount(uid);
        await removeTree(files, podDirectory(paths, uid));
      }),
  };
}

/**
 * Mounts cannot be cancelled. A cleanup beside a running mount would leave the volume mounted, so it is put off. A mount beside a
 * running cleanup would lose its files to it, so it waits.
 */
function createRunningMounts() {
  const byPod = new Map<string, { count: number; cleanUp?: () => Promise<void> }>();
  const cleanUps = new KeyedMutex();
  return {
    whenCleanedUp: (uid: string): Promise<void> => cleanUps.run(uid, async () => undefined),
    async track(uid: string, mount: Promise<void>): Promise<void> {
      const running = byPod.get(uid) ?? { count: 0 };
      byPod.set(uid, running);
      running.count++;
      try {
        await mount;
      } finally {
        // After a failure, the removal of the pod or of its leftovers cleans up again.
        if (running.count === 1 && running.cleanUp) await cleanUps.run(uid, running.cleanUp).catch(() => undefined);
        if (--running.count === 0) byPod.delete(uid);
      }
    },
    async afterAll(uid: string, cleanUp: () => Promise<void>): Promise<void> {
      const running = byPod.get(uid);
      if (running) running.cleanUp = cleanUp;
      else await cleanUps.run(uid, cleanUp);
    },
  };
}
