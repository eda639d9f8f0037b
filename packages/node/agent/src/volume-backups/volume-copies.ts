import { existsSync, mkdirSync, renameSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { createRestic, type Snapshot } from '@trireme/adapter-restic';
import { moveDurably, mustRun, pathsIn, readJsonFile, timeInName, writeFileDurably } from '@trireme/adapter-system';
import { CodedError } from '@trireme/base';
import type { BackedUpVolume, VolumeBackupWork } from '@trireme/membership';
import type { Clock } from '@trireme/ports';

type Named = Pick<BackedUpVolume, 'name'>;

/** Copies the directories of a node's volumes to the repository and back. One call at a time for each volume. */
export interface VolumeCopies {
  pathOf(volume: Named): string;
  hasData(volume: Named): boolean;
  /** When the data was last saved or restored; 0 before the first success. Undefined if this disk has never tried. */
  savedAtMs(volume: Named): number | undefined;
  /** Makes `savedAtMs` undefined. */
  forget(volume: Named): void;
  /** The snapshots of the volume's claim, the oldest first. */
  snapshots(work: VolumeBackupWork, volume: BackedUpVolume): Promise<readonly Snapshot[]>;
  /** The newest snapshot of this volume, not of an earlier claim of the same name. */
  newest(work: VolumeBackupWork, volume: BackedUpVolume): Promise<Snapshot | undefined>;
  save(work: VolumeBackupWork, volume: BackedUpVolume): Promise<void>;
  /** Returns where the former data is kept. `beforeSwap` runs after the download, and stops the restore by throwing. */
  restore(
    work: VolumeBackupWork,
    volume: BackedUpVolume,
    id: string,
    beforeSwap?: (downloaded: string) => Promise<void>,
  ): Promise<string | undefined>;
}

export interface VolumePlace {
  /** The node's directory. */
  readonly root: string;
  readonly volumesDirectory: string;
}

export function createVolumeCopies(
  clock: Pick<Clock, 'now'>,
  { root, volumesDirectory }: VolumePlace,
  signal: AbortSignal,
): VolumeCopies {
  const recordFile = join(root, 'volume-backups.json');
  const savedAtMs = new Map(Object.entries(readJsonFile<Record<string, number>>(recordFile) ?? {}));
  const pathOf = ({ name }: Named): string => join(volumesDirectory, name);
  const record = ({ name }: Named, atMs: number | undefined): void => {
    if (atMs === undefined) savedAtMs.delete(name);
    else savedAtMs.set(name, atMs);
    const present = [...savedAtMs].filter(([each]) => existsSync(pathOf({ name: each })));
    writeFileDurably(recordFile, JSON.stringify(Object.fromEntries(present)), 0o600);
  };
  const resticOf = ({ repository }: VolumeBackupWork) =>
    createRestic(repository, { cacheDirectory: join(root, 'restic-cache'), signal });
  const snapshots: VolumeCopies['snapshots'] = async (work, { claim }) =>
    (await resticOf(work).snapshots(work.host)).filter(({ tags }) => tags.claim === claim);
  return {
    pathOf,
    hasData: (volume) => existsSync(pathOf(volume)),
    savedAtMs: ({ name }) => savedAtMs.get(name),
    forget: (volume) => record(volume, undefined),
    snapshots,
    newest: async (work, volume) => (await snapshots(work, volume)).findLast(({ tags }) => tags.volume === volume.name),
    async save(work, volume) {
      const startMs = clock.now();
      if (!savedAtMs.has(volume.name)) record(volume, 0);
      await resticOf(work).saveDirectory(pathOf(volume), {
        host: work.host,
        tags: { claim: volume.claim, volume: volume.name },
      });
      record(volume, startMs);
    },
    async restore(work, volume, id, beforeSwap) {
      const path = pathOf(volume);
      const download = `${path}.restoring`;
      await rm(download, { recursive: true, force: true });
      mkdirSync(download, { recursive: true, mode: 0o700 });
      try {
        await resticOf(work).restoreDirectory(id, download);
        const [restored, ...more] = pathsIn(download);
        if (!restored || more.length > 0)
          throw new CodedError('no-volume', `restore ${id}: it is not the snapshot of a volume`);
        // restic does not wait for the disk, and after a power cut the volume would have its name without its data.
        await mustRun('sync', ['-f', restored], { timeoutMs: 0 });
        await beforeSwap?.(restored);
        const kept = existsSync(path) ? `${path}.before-restore-${timeInName(clock.now())}` : undefined;
        if (kept) renameSync(path, kept);
        moveDurably(restored, path);
        record(volume, clock.now());
        return kept;
      } finally {
        await rm(download, { recursive: true, force: true });
      }
    },
  };
}
