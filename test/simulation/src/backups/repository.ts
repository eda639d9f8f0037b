import type { FileHandle } from 'node:fs/promises';
import { createRestic, type Repository, type Restic } from '@trireme/adapter-restic';
import { restore } from '@trireme/backup/engine';
import { chooseLatest } from '@trireme/backup-schedule/host';
import { invariant } from '@trireme/base';
import { createPlatformSha256 } from '@trireme/etcd-server';
import { openSnapshot, type RestoreReport } from '@trireme/store';
import type { Backup, Process } from './machine.ts';
import { resticOn } from './restic-program.ts';
import { dataDirectory, restorePortsOf } from './restore-ports.ts';
import type { World } from './world.ts';

export const repositoryUrl = '/nas/backups';
/** The cluster's name in the repository. */
export const host = 'simulated';
export const keys = { passphrase: { text: 'for people', isGenerated: true }, password: 'for machines' };
export const settings = {
  clusterName: host,
  network: {
    podCidr: '10.244.0.0/16',
    serviceCidr: '10.96.0.0/16',
    dnsAddress: '10.96.0.10',
    clusterDomain: 'cluster.local',
  },
};

/** The product's adapter on the simulated program. By default it opens the repository as a person does. */
export function resticOf(
  { storage }: World,
  process: Process,
  repository: Repository = { url: repositoryUrl, credentials: {}, password: keys.passphrase.text },
  signal?: AbortSignal,
): Restic {
  return createRestic(repository, { signal, run: resticOn(storage, process) });
}

export async function latestCopy(restic: Restic) {
  const unplaced = () => Promise.reject(new Error('each simulated copy states its revision'));
  return (await chooseLatest(await restic.snapshots(host), unplaced)).copy;
}

export async function downloadLatest({ storage }: World, restic: Restic): Promise<Backup & { readonly id: string }> {
  const { id } = await latestCopy(restic);
  const fd = ++storage.made;
  await restic.restoreFile(id, { fd } as FileHandle);
  const backup = storage.downloads.get(fd);
  invariant(backup, `the copy ${id} is no backup`);
  return { ...backup, id };
}

/** Runs the restore engine on the disk of this process, as `backup restore --force` does. */
export async function restoreBackup(process: Process, { snapshot: bytes, secrets }: Backup): Promise<RestoreReport> {
  const source = { sizeBytes: bytes.length, read: async (at: number, length: number) => bytes.slice(at, at + length) };
  const { report } = await restore(restorePortsOf(process), {
    destination: { type: 'server', directory: dataDirectory },
    snapshot: await openSnapshot(source, { createSha256: createPlatformSha256 }),
    given: { secrets },
    backup: { settings, hasEncryptionFile: false, force: true },
  });
  return report;
}
