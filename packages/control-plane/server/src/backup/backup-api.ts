import type { ApiClient } from '@trireme/client';
import {
  backupPath,
  type ClusterSecrets,
  type ClusterSettings,
  type VolumeBackupAnswer,
  volumeBackupPath,
} from '@trireme/membership';
import { json, type MemberRequest, type MemberRoute, text } from '@trireme/membership/host';
import type { HttpResponse } from '@trireme/ports';
import { askingNode } from '../asking-node.ts';
import type { Identity } from '../identify.ts';
import type { ServerOptions } from '../server-options.ts';
import { type BackupFile, backupFilesIn } from './backup-files.ts';
import { createCopyLister } from './list-copies.ts';
import { type MemberSettings, readMemberSettings } from './member-settings.ts';
import { canFillVolumes, listNodeVolumes } from './node-volumes.ts';
import { repositoryRoutes } from './repository-api.ts';
import type { ServerBackups } from './server-backups.ts';

/** Requests that reveal a secret are POSTs, because audit policies often leave out reads. */
export const backupPaths = {
  /** POST: `BackupContents`. */
  contents: `${backupPath}/contents`,
  /** POST: `Passphrase`, and the `former` ones. */
  passphrase: `${backupPath}/passphrase`,
  /** GET: `BackupList`. */
  files: `${backupPath}/files`,
  /** GET: `CopyList`. */
  copies: `${backupPath}/copies`,
  /** GET: `canFillVolumes` of `CopyList`, also while the repository is away. */
  nodes: `${backupPath}/nodes`,
} as const;

/** All of a backup but the snapshot of the store. */
export interface BackupContents extends ClusterSettings, MemberSettings {
  readonly memberName: string;
  readonly secrets: ClusterSecrets;
}

export interface BackupList {
  readonly files: readonly BackupFile[];
}

/** Those for administrators need no majority, so the last member can still be saved. */
export function backupRoutes(
  options: ServerOptions,
  identity: Identity,
  client: ApiClient,
  settings: ServerBackups,
): readonly MemberRoute[] {
  const { clusterName, network, name: memberName } = identity.record;
  const contents = (): BackupContents => ({
    clusterName,
    network,
    memberName,
    secrets: identity.held.current(),
    ...readMemberSettings(options),
  });
  const files = (): BackupList => ({ files: backupFilesIn(settings.directory) });
  const listCopies = createCopyLister(settings, client);
  return [
    ...repositoryRoutes(settings.keeper),
    { method: 'POST', path: backupPaths.contents, answer: async () => json(contents()) },
    { method: 'POST', path: backupPaths.passphrase, answer: async () => json(settings.keeper.passphrase()) },
    { method: 'GET', path: backupPaths.files, answer: async () => json(files()) },
    { method: 'GET', path: backupPaths.copies, answer: async () => json(await listCopies()) },
    {
      method: 'GET',
      path: backupPaths.nodes,
      answer: async () => json({ canFillVolumes: await canFillVolumes(client, AbortSignal.timeout(8000)) }),
    },
    {
      method: 'GET',
      path: volumeBackupPath,
      access: 'everybody',
      answer: (request) => answerNode(settings, client, request),
    },
  ];
}

/** Tells a node what to back up. A node without volumes does not learn the credentials. */
export async function answerNode(
  settings: Pick<ServerBackups, 'keeper' | 'host' | 'volumeIntervalMs'>,
  client: ApiClient,
  { peer }: Pick<MemberRequest, 'peer'>,
): Promise<HttpResponse> {
  const nodeName = askingNode(peer);
  if (!nodeName) return text(403, 'only nodes may ask for their volumes');
  const repository = await settings.keeper.access();
  const volumes = await listNodeVolumes(client, nodeName);
  const volumeNames = volumes.filter(({ isReplicated }) => !isReplicated).map(({ name }) => name);
  if (!repository) return json({ volumeNames } satisfies VolumeBackupAnswer);
  const { host, volumeIntervalMs: intervalMs } = settings;
  return json({
    volumeNames,
    intervalMs,
    ...(volumes.length > 0 && { work: { repository, host, volumes } }),
  } satisfies VolumeBackupAnswer);
}
