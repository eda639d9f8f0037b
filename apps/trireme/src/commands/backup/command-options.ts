import type { ClusterChoice } from '@trireme/dev-cluster';
import type { BackupOptions } from '@trireme/server';

export interface BackupCommandOptions
  extends ClusterChoice,
    Pick<BackupOptions, 'backupRepository' | 'backupCredentialsFile'> {
  readonly passphraseFile?: string;
  readonly config?: string;
  readonly force?: boolean;
  readonly output?: 'table' | 'json';
  readonly snapshot?: string;
  readonly node?: string;
}
