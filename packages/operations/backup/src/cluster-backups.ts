import { accessSync, constants } from 'node:fs';
import { tmpdir } from 'node:os';
import { configuredPath } from '@trireme/adapter-installation';
import { requestJson } from '@trireme/client';
import {
  type BackupFile,
  type BackupList,
  backupFilesIn,
  backupPaths,
  defaultBackupDirectory,
  type Passphrase,
} from '@trireme/server';
import { askCluster, type Target, withTransport } from '@trireme/target';
import type { KnownPassphrases } from './archive/open-backup.ts';
import { type BackupFacts, saveBackup } from './save-backup.ts';

const askMs = 15_000;

/** Saves and verifies a backup of a running cluster. Without a passphrase, that of its scheduled backups is used. */
export async function backUpCluster(cluster: Target, file: string, given?: Passphrase): Promise<BackupFacts> {
  const passphrase = given ?? (await passphraseOfCluster(cluster));
  return withTransport(cluster, (api) => saveBackup(api, { file, passphrase, scratchDirectory: scratchDirectory() }));
}

/** The passphrase of the cluster's scheduled backups. The request is audited. */
export function passphraseOfCluster(cluster: Target): Promise<KnownPassphrases> {
  return askCluster(cluster, { what: 'read the passphrase of backups', method: 'POST', path: backupPaths.passphrase });
}

/**
 * The scheduled backups on this machine, also of a cluster that does not run. From another machine: those of the member that
 * answers.
 */
export async function listBackups(cluster: Target): Promise<readonly BackupFile[]> {
  const filesHere = (given: string | undefined): readonly BackupFile[] =>
    (given ? [given] : cluster.members.map(({ directory }) => defaultBackupDirectory(directory)))
      .flatMap(backupFilesIn)
      .toSorted((a, b) => a.takenAtMs - b.takenAtMs);
  if (cluster.keeper) return filesHere(cluster.keeper.backupDirectory);
  try {
    const request = { what: 'list backups', path: backupPaths.files, signal: AbortSignal.timeout(askMs) };
    return (await withTransport(cluster, (api) => requestJson<BackupList>(api, request))).files;
  } catch (error) {
    if (cluster.members.length === 0) throw error;
    return filesHere(configuredPath('server', 'backup-dir'));
  }
}

/** A place for a decrypted snapshot. /tmp is often in memory, and a store can be larger than that. */
export function scratchDirectory(): string {
  try {
    accessSync('/var/tmp', constants.W_OK);
    return process.env.TMPDIR ? tmpdir() : '/var/tmp';
  } catch {
    return tmpdir();
  }
}
