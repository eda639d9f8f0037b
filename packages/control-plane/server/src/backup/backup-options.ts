import { join } from 'node:path';
import type { BackupFlags } from '@trireme/backup-schedule';
import { CodedError } from '@trireme/base';
import type { BackupOptions } from '../server-options.ts';
import { readPassphraseFile } from './passphrase.ts';
import { readRepository } from './repository.ts';

export function defaultBackupDirectory(dataDir: string): string {
  return join(dataDir, 'backups');
}

export function readBackupFlags(options: BackupOptions): BackupFlags {
  const { backupPassphraseFile: file } = options;
  return { passphrase: file === undefined ? undefined : readPassphraseFile(file), repository: readRepository(options) };
}

/** Reads the files now, so that a mistake ends the command and is not found hours later in a log. */
export function checkBackupOptions(options: BackupOptions): void {
  if (readBackupFlags(options).repository && options.backupInterval === 0)
    throw new CodedError(
      'bad-flag',
      'use --backup-repository: --backup-interval is off, so nothing would be copied. Remove one of them',
    );
}
