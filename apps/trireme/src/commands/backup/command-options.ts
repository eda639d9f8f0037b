import type { BackupOptions } from '@trireme/server';
import type { ClusterOptions } from '../options/index.ts';

export interface BackupCommandOptions
  extends ClusterOptions,
    Pick<BackupOptions, 'backupRepository' | 'backupCredentialsFile'> {
  readonly passphraseFile?: string;
  readonly config?: string;
  readonly all?: boolean;
  readonly create?: boolean;
  readonly force?: boolean;
  readonly output?: 'table' | 'json';
  readonly snapshot?: string;
  readonly node?: string;
}
