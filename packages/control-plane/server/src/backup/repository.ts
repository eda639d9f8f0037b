import { parseCredentials, type Repository, requireCredentials } from '@trireme/adapter-restic';
import { readUserText } from '@trireme/adapter-terminal';
import { CodedError, messageOf } from '@trireme/base';
import type { BackupOptions } from '../server-options.ts';

/** The repository that the options name, without its password. Reads the credentials each time, so new ones need no restart. */
export function readRepository(options: BackupOptions): Omit<Repository, 'password'> | undefined {
  const { backupRepository: url, backupCredentialsFile: file } = options;
  if (url === undefined) {
    if (file === undefined) return undefined;
    throw new CodedError(
      'bad-flag',
      'use --backup-credentials-file: --backup-repository is missing. Give both, or neither',
    );
  }
  const repository = { url, credentials: file === undefined ? {} : readCredentials(file) };
  requireCredentials(repository);
  return repository;
}

export function readCredentials(file: string): Repository['credentials'] {
  try {
    return parseCredentials(readUserText(file));
  } catch (cause) {
    throw new CodedError('bad-credentials', `read ${file}: ${messageOf(cause)}`, { cause });
  }
}
