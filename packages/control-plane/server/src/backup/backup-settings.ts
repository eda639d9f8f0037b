import { join } from 'node:path';
import type { Repository } from '@trireme/adapter-restic';
import { defaults } from '@trireme/settings';
import type { Identity } from '../identify.ts';
import type { ServerOptions } from '../server-options.ts';
import { defaultBackupDirectory } from './backup-options.ts';
import {
  clusterMark,
  generatedPassphrase,
  type Passphrase,
  readPassphraseFile,
  repositoryPassword,
} from './passphrase.ts';
import { readRepository } from './repository.ts';

/** Where and how a member keeps backups. The functions read files, so a new passphrase or new credentials need no restart. */
export interface BackupSettings {
  readonly directory: string;
  /** 0: there is no schedule. */
  readonly intervalMs: number;
  readonly keep: number;
  /** Names the cluster in the repository. Its mark keeps a new cluster from pruning the backups of a former one of that name. */
  readonly host: string;
  /** The beginning of the names of this member's files. */
  readonly series: string;
  readonly cacheDirectory: string;
  passphrase(): Passphrase;
  repository(): Repository | undefined;
}

export function backupSettingsOf(
  options: ServerOptions,
  { record, held }: Pick<Identity, 'record' | 'held'>,
): BackupSettings {
  const { dataDir, backupPassphraseFile: file } = options;
  const host = `${record.clusterName}-${clusterMark(held.current())}`;
  return {
    directory: options.backupDir ?? defaultBackupDirectory(dataDir),
    intervalMs: options.backupInterval ?? defaults.backupInterval,
    keep: options.backupKeep ?? defaults.backupKeep,
    host,
    series: `${host}-${record.name}`.replaceAll(/[^\w.-]/g, '_'),
    cacheDirectory: join(dataDir, 'restic-cache'),
    passphrase: () => (file === undefined ? generatedPassphrase(held.current()) : readPassphraseFile(file)),
    repository() {
      const repository = readRepository(options);
      return repository && { ...repository, password: repositoryPassword(held.current()) };
    },
  };
}
