import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type Config, dataDirectoryOf, defaultConfigFile, readConfig } from '@trireme/adapter-installation';
import { CodedError, messageOf } from '@trireme/base';
import { homeOf, readClusterSecrets, requireSpec } from '@trireme/dev-cluster';
import { requireUnused } from '@trireme/etcd-server';
import type { ClusterSecrets, ClusterSettings } from '@trireme/membership';
import { readSecrets } from '@trireme/membership/node';
import type { Clock } from '@trireme/ports';
import { checkVirtualAddress, generatedPassphrase, inspectDirectory, type Passphrase } from '@trireme/server';
import { type OpenedBackup, withBackup } from './archive/open-backup.ts';
import { scratchDirectory } from './cluster-backups.ts';
import { restoreCluster } from './restore-cluster.ts';
import type { RestoreDone } from './restore-request.ts';
import { replaceServerData } from './restore-server.ts';
import { restoreSettings } from './restore-settings.ts';
import type { RestoreTarget } from './restore-target.ts';
import { revisionBump } from './revision-bump.ts';
import { type BackupFacts, factsOf } from './save-backup.ts';
import { keyOfSnapshot, secretsWithKey } from './snapshot-key.ts';

type ClusterNetwork = ClusterSettings['network'];

export interface BackupRestoreOptions {
  readonly target: Exclude<RestoreTarget, { readonly type: 'store' }>;
  /** Absent: the generated one, if the target still has the cluster's keys. */
  readonly passphrase: Passphrase | undefined;
  /** Replaces the data that the target has, and keeps it beside. */
  readonly force: boolean;
  /** Gets the settings of a server. */
  readonly configFile: string;
}

/** Restores a backup for a server or a cluster of `up`. Changes nothing before it has opened all of the backup. */
export async function restoreBackup(
  clock: Pick<Clock, 'now'>,
  file: string,
  options: BackupRestoreOptions,
  note: (text: string) => void,
): Promise<RestoreDone & { readonly facts: BackupFacts }> {
  const { target } = options;
  await requireReplaceable(options);
  const present =
    target.type === 'up'
      ? readClusterSecrets(homeOf(target.clusterName), requireSpec(target.clusterName))
      : readSecrets(join(target.dataDir, 'pki'));
  const passphrase = options.passphrase ?? (present && generatedPassphrase(present));
  if (!passphrase)
    throw new CodedError(
      'no-passphrase',
      `restore ${file}: give its passphrase with --passphrase-file FILE. For scheduled backups, it is the one that ./trireme backup passphrase printed`,
    );
  return withBackup({ file, passphrase, scratchDirectory: scratchDirectory() }, async (backup) => {
    const done =
      target.type === 'up'
        ? await restoreForUp(clock, backup, target.clusterName, note)
        : await restoreForServer(clock, backup, target.dataDir, readConfig(options.configFile), present);
    return { ...done, facts: factsOf(file, backup) };
  });
}

async function requireReplaceable({ target, force }: BackupRestoreOptions): Promise<void> {
  if (target.type === 'server') await requireUnused(join(target.dataDir, 'state'));
  const facts = target.type === 'server' ? await inspectDirectory(target.dataDir) : undefined;
  const place = target.type === 'server' ? target.dataDir : `the cluster ${target.clusterName}`;
  if (facts?.holdsStore)
    throw new CodedError(
      'not-empty',
      `restore to ${place}: it holds a member of 'store serve'. Give another --data-dir`,
    );
  if (!force && (facts?.isUsed ?? true))
    throw new CodedError(
      'not-empty',
      `restore to ${place}: it has data. Nothing was changed. To replace the data and keep a copy of it, add --force`,
    );
}

function bumpOf({ snapshot }: OpenedBackup, nowMs: number): number {
  return revisionBump(snapshot.facts.revision ?? 0, nowMs);
}

/** The cluster keeps its own CAs and settings, because its nodes and its network were made for them. */
function restoreForUp(
  clock: Pick<Clock, 'now'>,
  backup: OpenedBackup,
  clusterName: string,
  note: (text: string) => void,
): Promise<RestoreDone> {
  const { network, flags, secrets } = backup.contents;
  const spec = requireSpec(clusterName);
  const needed = [
    ...(spec.podCidr === network.podCidr ? [] : [`--pod-cidr ${network.podCidr}`]),
    ...(spec.serviceCidr === network.serviceCidr ? [] : [`--service-cidr ${network.serviceCidr}`]),
    ...(flags['encryption-provider-config'] && !spec.encryptionProviderConfig
      ? ['--encryption-provider-config FILE']
      : []),
  ];
  if (needed.length > 0)
    throw new CodedError(
      'other-settings',
      `restore to ${clusterName}: the backup needs a cluster with other settings. Create it with: ./trireme up ${needed.join(' ')}`,
    );
  const request = { bumpRevision: bumpOf(backup, clock.now()), clusterSecrets: secrets };
  return restoreCluster(clock, backup.snapshot, clusterName, request, note);
}

async function restoreForServer(
  clock: Pick<Clock, 'now'>,
  backup: OpenedBackup,
  dataDir: string,
  config: Config,
  present: ClusterSecrets | undefined,
): Promise<RestoreDone> {
  const { snapshot, contents } = backup;
  // If the cluster has rotated its CAs since the backup, its nodes and kubeconfigs trust only the present ones.
  const isNewer =
    present?.sealingKey === contents.secrets.sealingKey && present.generation > contents.secrets.generation;
  const secrets = secretsWithKey(isNewer ? present : contents.secrets, await keyOfSnapshot(snapshot), contents.secrets);
  const { network, notes } = usableNetwork(contents.network);
  const files = restoreSettings(contents, config, clock.now());
  const settings = { clusterName: contents.clusterName, network };
  const { report, kept } = await replaceServerData(
    clock,
    snapshot,
    dataDir,
    { bumpRevision: bumpOf(backup, clock.now()) },
    { secrets, settings },
  );
  const place = [
    dataDir === dataDirectoryOf('server') ? '' : ` --data-dir ${dataDir}`,
    config.file === defaultConfigFile || !existsSync(config.file) ? '' : ` --config ${config.file}`,
  ].join('');
  const lines = [
    ...files,
    ...notes,
    `The server is restored in ${dataDir}, as the only member of its cluster.${kept ? ` What it had is kept in ${kept}.` : ''}`,
    'If other former servers still exist, stop them and delete their data: they would go on as a second cluster.',
    `Start it: ./trireme server${place}. Or, as a service and with a node: ./trireme setup${place}`,
    'Other servers then join with the first line of ./trireme token.',
    network.virtualAddress
      ? `Nodes return by themselves, through the virtual address ${network.virtualAddress}.`
      : 'Nodes return by themselves if this machine has the address or the DNS name of a former server. If not, run on each: ./trireme setup --join ADDRESS:6443, or restart its agent with that flag.',
    'Remove each node that is lost for good: ./trireme node remove NAME',
  ];
  return { report, next: lines.join('\n') };
}

function usableNetwork(saved: ClusterNetwork): { readonly network: ClusterNetwork; readonly notes: readonly string[] } {
  const { virtualAddress, ...network } = saved;
  try {
    checkVirtualAddress(virtualAddress);
    return { network: saved, notes: [] };
  } catch (error) {
    return {
      network,
      notes: [`The cluster has no virtual address now. Cannot ${messageOf(error)} with --virtual-address.`],
    };
  }
}
