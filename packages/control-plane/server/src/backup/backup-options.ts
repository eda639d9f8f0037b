import { join } from 'node:path';
import { CodedError } from '@trireme/base';
import type { BackupOptions } from '../server-options.ts';
import { readPassphraseFile } from './passphrase.ts';
import { readRepository } from './repository.ts';

export function defaultBackupDirectory(dataDir: string): string {
  return join(dataDir, 'backups');
}

/** Reads the files now, so that a mistake ends the command and is not found hours later in a log. */
export function checkBackupOptions(options: BackupOptions): void {
  if (options.backupPassphraseFile !== undefined) readPassphraseFile(options.backupPassphraseFile);
  if (readRepository(options) && options.backupInterval === 0)
    throw new CodedError(
      'bad-flag',
      'use --backup-repository: --backup-interval is off, so nothing would be copied. Remove one of them',
    );
}
