import { existsSync } from 'node:fs';
import { mkdir, statfs } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { moveDurably, removeRecursively } from '@trireme/adapter-system';
import { CodedError } from '@trireme/base';
import type { VolumeKeeper } from '@trireme/kubelet/host';
import type { NodeFiles } from '@trireme/ports';
import type { ReplicatedVolumes } from '@trireme/replication/host';
import { createReplicatedData } from '../volume-backups/replicated-data.ts';
import type { VolumeBackups } from '../volume-backups/volume-backups.ts';

/** The place of one volume's files on this node. */
export interface VolumeSite {
  /** Throws if the node cannot receive the volume. */
  freeBytes(): Promise<number | undefined>;
  check(): Promise<void>;
  read<T>(work: (directory: string) => Promise<T>): Promise<T>;
  write<T>(work: (directory: string) => Promise<T>): Promise<T>;
  isUsedByPod(): Promise<boolean>;
  /** See `MeasuredVolume`. */
  generation(): string | undefined;
  /** Both are safe to repeat. */
  commit(generation: string | undefined): Promise<void>;
  discard(): Promise<void>;
}

export interface SiteDeps {
  /** Both are undefined on a simulated node. */
  readonly keeper: Pick<VolumeKeeper, 'requireIntact' | 'expectRestored'> | undefined;
  readonly replication: { volumes(): Pick<ReplicatedVolumes, 'use' | 'copies'> | string } | undefined;
  readonly series: VolumeBackups['series'];
  readonly files: Pick<NodeFiles, 'mountsBelow'>;
  readonly directory: string;
  readonly podsDirectory: string;
}

const simulated = 'the node is simulated, and its volumes have no data';

/** Files arrive beside the volume's directory, so that no pod can get a part of them. */
export function directorySite({ keeper, series, files, directory, podsDirectory }: SiteDeps, name: string): VolumeSite {
  if (!keeper) throw new CodedError('refused', simulated);
  const path = join(directory, name);
  const incoming = `${path}.moving`;
  const requireAbsent = (): void => {
    if (existsSync(path)) throw new CodedError('refused', `${path} exists already. Move it away, or delete it`);
  };
  return {
    async freeBytes() {
      requireAbsent();
      const { bavail, bsize } = await statfs(existsSync(directory) ? directory : dirname(directory));
      return bavail * bsize;
    },
    check: () => keeper.requireIntact(name),
    async read(work) {
      await keeper.requireIntact(name);
      const result = await work(path);
      await keeper.requireIntact(name);
      return result;
    },
    async write(work) {
      requireAbsent();
      await mkdir(incoming, { recursive: true, mode: 0o750 });
      return work(incoming);
    },
    isUsedByPod: async () =>
      (await files.mountsBelow(podsDirectory)).some((mount) => mount.endsWith(`~local-volume/${name}`)),
    generation() {
      const { savedAtMs, generation = '' } = series.recordOf({ name });
      return savedAtMs === undefined ? undefined : generation;
    },
    async commit(generation) {
      if (!existsSync(incoming)) return keeper.requireIntact(name);
      requireAbsent();
      await keeper.expectRestored(name, incoming);
      if (generation !== undefined) series.continueSeries({ name }, generation || undefined);
      moveDurably(incoming, path);
    },
    discard: () => removeRecursively(incoming),
  };
}

/** The record of a replicated volume has its state, and the controller deletes it. */
export function replicatedSite({ replication, podsDirectory }: SiteDeps, name: string): VolumeSite {
  const volumes = replication?.volumes() ?? simulated;
  if (typeof volumes === 'string') throw new CodedError('refused', volumes);
  const nothing = async () => undefined;
  const mounts = () => volumes.copies().get(name)?.mounts ?? [];
  return {
    freeBytes: nothing,
    check: nothing,
    read: (work) => createReplicatedData(() => volumes).read(name, work),
    write: (work) => volumes.use(name, work),
    isUsedByPod: async () => mounts().some((path) => path.startsWith(`${podsDirectory}/`)),
    generation: () => undefined,
    commit: nothing,
    discard: nothing,
  };
}
