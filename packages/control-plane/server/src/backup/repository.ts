import { createRestic, parseCredentials, type Repository, requireCredentials } from '@trireme/adapter-restic';
import { readUserText } from '@trireme/adapter-terminal';
import { CodedError, hasCode, messageOf } from '@trireme/base';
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

function readCredentials(file: string): Repository['credentials'] {
  try {
    return parseCredentials(readUserText(file));
  } catch (cause) {
    throw new CodedError('bad-credentials', `read ${file}: ${messageOf(cause)}`, { cause });
  }
}

/**
 * Makes sure that the repository exists and has two keys. The passphrase is for people. Machines use `repository.password`, so
 * nodes can save volumes without being able to decrypt the backups with the cluster's CAs.
 */
export async function prepareRepository(
  repository: Repository,
  passphrase: string,
  { mayCreate, signal }: { readonly mayCreate: boolean; readonly signal: AbortSignal },
): Promise<void> {
  const forMachines = createRestic(repository, { signal });
  const forPeople = createRestic({ ...repository, password: passphrase }, { signal });
  const opens = (check: Promise<unknown>): Promise<boolean> =>
    check.then(
      () => true,
      (error: unknown) => (hasCode(error, 'wrong-password') ? false : Promise.reject(error)),
    );
  const isOpenToPeople = await opens(forPeople.identify()).catch(async (error: unknown) => {
    if (!mayCreate || !hasCode(error, 'no-repository')) throw error;
    await forPeople.create();
    return true;
  });
  const isOpenToMachines = await opens(forMachines.identify());
  if (!isOpenToPeople && !isOpenToMachines)
    throw new CodedError(
      'wrong-password',
      `open ${repository.url}: it has another passphrase. Give this cluster its own path`,
    );
  if (!isOpenToMachines) await forPeople.addPassword(repository.password);
  if (!isOpenToPeople) await forMachines.addPassword(passphrase);
}
