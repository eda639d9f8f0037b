import { accessSync, constants } from 'node:fs';
import { tmpdir } from 'node:os';
import { configuredPath } from '@trireme/adapter-installation';
import { requestJson } from '@trireme/client';
import { askMember, type Cluster, homeOf, transportTo } from '@trireme/dev-cluster';
import {
  type BackupFile,
  type BackupList,
  backupFilesIn,
  backupPaths,
  defaultBackupDirectory,
  type Passphrase,
} from '@trireme/server';
import { type BackupFacts, saveBackup } from './save-backup.ts';

const askMs = 15_000;

/** Saves and verifies a backup of a running cluster. Without a passphrase, that of its scheduled backups is used. */
export async function backUpCluster(cluster: Cluster, file: string, given?: Passphrase): Promise<BackupFacts> {
  const passphrase = given ?? (await passphraseOfCluster(cluster));
  const transport = transportTo(cluster);
  try {
    return await saveBackup(transport, { file, passphrase, scratchDirectory: scratchDirectory() });
  } finally {
    await transport.close?.();
  }
}

/** The passphrase of the cluster's scheduled backups. The request is audited. */
export function passphraseOfCluster(cluster: Cluster): Promise<Passphrase> {
  return askMember(cluster, { what: 'read the passphrase of backups', method: 'POST', path: backupPaths.passphrase });
}

/**
 * The scheduled backups on this machine, also of a cluster that does not run. From another machine: those of the member that
 * answers.
 */
export async function listBackups(cluster: Cluster): Promise<readonly BackupFile[]> {
  if (cluster.by === 'up') {
    const { members, backup } = cluster.spec;
    const { memberDirectory } = homeOf(cluster.clusterName);
    const own = members.map(({ ordinal }) => defaultBackupDirectory(memberDirectory(ordinal)));
    const files = (backup?.backupDir ? [backup.backupDir] : own).flatMap(backupFilesIn);
    return files.toSorted((a, b) => a.takenAtMs - b.takenAtMs);
  }
  const transport = transportTo(cluster);
  try {
    const request = { what: 'list backups', method: 'GET', path: backupPaths.files } as const;
    return (await requestJson<BackupList>(transport, { ...request, signal: AbortSignal.timeout(askMs) })).files;
  } catch (error) {
    if (cluster.by === 'kubeconfig') throw error;
    return backupFilesIn(configuredPath('server', 'backup-dir') ?? defaultBackupDirectory(cluster.dataDir));
  } finally {
    await transport.close?.();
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
