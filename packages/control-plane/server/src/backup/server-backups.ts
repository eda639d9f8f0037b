import { mkdir, rm, stat, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { createRestic } from '@trireme/adapter-restic';
import { namesIn, readJsonFile, writeFileDurably } from '@trireme/adapter-system';
import { formatBytes } from '@trireme/adapter-terminal';
import { neededBytes, type Rehearsed } from '@trireme/backup-schedule';
import {
  addBackupMetrics,
  type BackupKeeper,
  createBackupKeeper,
  type KeeperPorts,
  type MemberNotes,
  storePorts,
} from '@trireme/backup-schedule/host';
import { CodedError } from '@trireme/base';
import type { World } from '@trireme/ports';
import { defaults } from '@trireme/settings';
import type { Identity } from '../identify.ts';
import type { ServerOptions } from '../server-options.ts';
import type { DiskMember } from '../start-disk-member.ts';
import { backupFileName, backupFilesIn, requireBackupDirectory } from './backup-files.ts';
import { defaultBackupDirectory, readBackupFlags } from './backup-options.ts';
import { clusterMark, derivedKeys } from './passphrase.ts';
import { runInChild } from './run-in-child.ts';

/** The backups of a member on a real machine. */
export interface ServerBackups {
  readonly keeper: BackupKeeper;
  readonly directory: string;
  /** Never 0: a member that saves no backups must not stop the copies of volumes. */
  readonly volumeIntervalMs: number;
  /** Names the cluster in the repository. Its mark keeps a new cluster from pruning the backups of a former one of that name. */
  readonly host: string;
  readonly cacheDirectory: string;
}

/** `server`: the URL of this very member, once it serves. */
export function createServerBackups(
  { time, random, logger }: World,
  options: ServerOptions,
  identity: Identity,
  { store, metrics }: Pick<DiskMember, 'store' | 'metrics'>,
  server: () => string,
): ServerBackups {
  const { dataDir, backupInterval: intervalMs = defaults.backupInterval, backupKeep = defaults.backupKeep } = options;
  const { held, record } = identity;
  const { name: member, clusterName } = record;
  const host = `${clusterName}-${clusterMark(held.current())}`;
  const directory = options.backupDir ?? defaultBackupDirectory(dataDir);
  const cacheDirectory = join(dataDir, 'restic-cache');
  const series = `${host}-${member}`.replaceAll(/[^\w.-]/g, '_');
  const pathOf = (takenAtMs: number): string => join(directory, backupFileName(series, takenAtMs));
  const notesFile = join(dataDir, 'backup-copy.json');
  const ports: KeeperPorts = {
    ...{ time, random, logger },
    ...storePorts(time, store, identity.sharedIn(store.kv)),
    flags: () => readBackupFlags(options),
    notes: {
      read: () => readJsonFile<MemberNotes>(notesFile),
      write: (notes) => writeFileDurably(notesFile, JSON.stringify(notes), 0o600),
    },
    files: {
      times: () => timesOf(directory, series),
      async save(takenAtMs, passphrase, signal) {
        if (options.backupDir !== undefined) requireBackupDirectory(directory, dataDir);
        await prepareDirectory(directory, series);
        for (const place of [directory, dataDir]) await requireRoom(place, neededBytes(store.status().dataBytes));
        const file = pathOf(takenAtMs);
        const revision = await runInChild<number>({ dataDir, clusterName, server: server(), file, passphrase }, signal);
        logger.log('info', 'saved a backup', { file });
        return revision;
      },
      remove: (takenAtMs) => rm(pathOf(takenAtMs), { force: true }),
    },
    repository(access, signal) {
      const restic = createRestic(access, { cacheDirectory, signal });
      return {
        ...restic,
        upload: async (ms, tags) => restic.saveFile(pathOf(ms), { host, tags }, (await stat(pathOf(ms))).size),
        copies: () => restic.snapshots(host, { withIncomplete: true }),
        forget: (ids) => restic.forget(host, ids),
      };
    },
    async rehearse(repository, passphrases, signal) {
      const scratch = join(dataDir, 'rehearsal');
      const clear = (): Promise<void> => rm(scratch, { recursive: true, force: true });
      await clear();
      // The download is one more than a backup needs.
      await requireRoom(dataDir, neededBytes(store.status().dataBytes) + store.status().dataBytes);
      await mkdir(scratch, { mode: 0o700 });
      return runInChild<Rehearsed>({ repository, host, passphrases, scratch }, signal).finally(clear);
    },
  };
  const derived = derivedKeys(held.current());
  const keeper = createBackupKeeper(ports, {
    member,
    host,
    intervalMs,
    keep: backupKeep,
    hasJoined: record.joined,
    derived,
  });
  held.onChange(keeper.wake);
  addBackupMetrics(metrics, intervalMs, keeper.report);
  return { keeper, directory, volumeIntervalMs: intervalMs || defaults.backupInterval, host, cacheDirectory };
}

/** A directory that cannot be read must not stop the server. The next backup is then due, and reports the cause. */
function timesOf(directory: string, series: string): readonly number[] {
  try {
    return backupFilesIn(directory).flatMap((file) => (file.series === series ? [file.takenAtMs] : []));
  } catch {
    return [];
  }
}

async function prepareDirectory(directory: string, series: string): Promise<void> {
  await mkdir(directory, { recursive: true, mode: 0o700 });
  for (const name of namesIn(directory))
    if (name.endsWith('.part') && name.replace(/-\w+\.tar\.age\.part$/, '') === series) await rm(join(directory, name));
}

async function requireRoom(directory: string, bytes: number): Promise<void> {
  const { bavail, bsize } = await statfs(directory);
  if (bavail * bsize >= bytes) return;
  throw new CodedError(
    'disk-full',
    `${directory} has ${formatBytes(bavail * bsize)} free, and ${formatBytes(bytes)} are needed. Free some space, or lower --backup-keep and delete old backups`,
  );
}
