import { existsSync } from 'node:fs';
import { dataDirFlag, defaultConfigFile, readConfig } from '@trireme/adapter-installation';
import { keysOf, otherWriter } from '@trireme/backup-schedule';
import { CodedError, messageOf } from '@trireme/base';
import type { BackupSetup, ClusterSecrets, ClusterSettings } from '@trireme/membership';
import { type BackupContents, checkVirtualAddress, derivedKeys } from '@trireme/server';
import type { Target } from '@trireme/target';
import { type KnownPassphrases, withBackup } from './archive/open-backup.ts';
import { scratchDirectory } from './cluster-backups.ts';
import { inspectAll, restore } from './engine/engine.ts';
import { dataIn } from './engine/plan-recovery.ts';
import { presentSecrets, requireReplaceable } from './engine/plan-restore.ts';
import { destinationOf, machinePorts, whileStopped } from './machine-ports.ts';
import { clusterText, type RestoreDone, serverText } from './restore-from-snapshot.ts';
import { restoreSettings } from './restore-settings.ts';
import { type BackupFacts, factsOf } from './save-backup.ts';

type ClusterNetwork = ClusterSettings['network'];

export interface BackupRestoreOptions {
  /** Absent: those of the cluster, if the target still has its keys. */
  readonly passphrase: KnownPassphrases | undefined;
  /** Replaces the repository and keys in the backup, so that the cluster does not go back to a key that was rotated. */
  readonly newestSetup?: BackupSetup | undefined;
  /** Replaces the data that the target has, and keeps it beside. */
  readonly force: boolean;
  /** Gets the settings of a server. */
  readonly configFile: string;
}

/** `backup restore`, for a server or a cluster of `up`. Changes nothing before it has opened all of the backup. */
export async function restoreBackup(
  target: Target,
  file: string,
  options: BackupRestoreOptions,
): Promise<RestoreDone & { readonly facts: BackupFacts }> {
  const ports = machinePorts();
  const destination = destinationOf(target);
  const directories = await inspectAll(ports, destination);
  // A large backup takes minutes to open.
  if (destination.type === 'server') await ports.revisionIn(dataIn(destination.directory).state);
  requireReplaceable(destination, directories, options.force);
  const present = presentSecrets(directories);
  const passphrase = options.passphrase ?? (present && passphrasesIn(present));
  if (!passphrase)
    throw new CodedError(
      'no-passphrase',
      `restore ${file}: give its passphrase with --passphrase-file FILE. For scheduled backups, it is the one that ./trireme backup passphrase printed`,
    );
  return withBackup({ file, passphrase, scratchDirectory: scratchDirectory() }, async (opened) => {
    const { snapshot, contents } = opened;
    const { network, notes } = usableNetwork(contents.network);
    const backup = {
      settings: { clusterName: contents.clusterName, network },
      hasEncryptionFile: Boolean(contents.flags['encryption-provider-config']),
      force: options.force,
    };
    const files: string[] = [];
    const putBack = () =>
      void files.push(...restoreSettings(contents, readConfig(options.configFile), ports.clock.now()));
    const isInPlace = present?.sealingKey === contents.secrets.sealingKey;
    const secrets = isInPlace ? contents.secrets : secretsElsewhere(contents, options.newestSetup);
    const request = { destination, snapshot, given: { secrets }, backup };
    const isPaused = !isInPlace && (secrets.backup?.repository ?? contents.flags['backup-repository']) !== undefined;
    const done = await whileStopped(target, 'backup restore', () =>
      restore({ ...ports, restoreSettings: putBack }, request),
    );
    const next = target.keeper
      ? clusterText(target, done)
      : [
          ...files,
          ...notes,
          serverText(target, done),
          ...startLines(target, options.configFile, network),
          ...(isPaused ? [resumeLine] : []),
        ].join('\n');
    return { ...done, next, facts: factsOf(file, opened) };
  });
}

const resumeLine =
  'The cluster only reads its repository, because it may be a test beside the saved one. If it replaces that one, run after the start: ./trireme backup repository resume';

function passphrasesIn(secrets: ClusterSecrets): KnownPassphrases {
  const { backup = {} } = secrets;
  return { ...keysOf(backup, derivedKeys(secrets)).passphrase, former: backup.formerPassphrases };
}

/** A backup of 0.3 has its repository only among the flags, and does not name the store that writes to it. */
function secretsElsewhere({ secrets, flags }: BackupContents, newest: BackupSetup | undefined): ClusterSecrets {
  const isUnclaimed = flags['backup-repository'] !== undefined && !secrets.backup?.writer;
  const backup = newest ?? (isUnclaimed ? { ...secrets.backup, writer: otherWriter } : undefined);
  return backup ? { ...secrets, backup, generation: secrets.generation + 1 } : secrets;
}

function startLines({ directory }: Target, configFile: string, { virtualAddress }: ClusterNetwork): readonly string[] {
  const place = [
    dataDirFlag(directory),
    configFile === defaultConfigFile || !existsSync(configFile) ? '' : ` --config ${configFile}`,
  ].join('');
  return [
    'If other former servers still exist, stop them and delete their data: they would go on as a second cluster.',
    `Start it: ./trireme server${place}. Or, as a service and with a node: ./trireme setup${place}`,
    'Other servers then join with the first line of ./trireme token.',
    virtualAddress
      ? `Nodes return by themselves, through the virtual address ${virtualAddress}.`
      : 'Nodes return by themselves if this machine has the address or the DNS name of a former server. If not, run on each: ./trireme setup --join ADDRESS:6443, or restart its agent with that flag.',
    'Remove each node that is lost for good: ./trireme node remove NAME',
  ];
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
