import { createProgress, withCommandName } from '@trireme/adapter-terminal';
import { isStatus, timeText } from '@trireme/api-machinery';
import type { Rehearsed } from '@trireme/backup-schedule';
import type { FinishedRotation, RepositoryRequest } from '@trireme/backup-schedule/host';
import { CodedError, counted } from '@trireme/base';
import { requestJson } from '@trireme/client';
import { type Passphrase, type RepositoryState, readCredentials, repositoryPaths } from '@trireme/server';
import { findMembers } from '@trireme/status';
import { askCluster, type Target, withTransport } from '@trireme/target';
import type { BackupCommandOptions as Options } from './command-options.ts';
import { givenPassphrase, print } from './run-backup.ts';

export async function show(options: Options): Promise<void> {
  const state = await stateOf(options.target());
  const { url, id = 'none yet, as no server has opened it', credentialNames = [], readOnly } = state;
  if (options.output === 'json') console.log(JSON.stringify(state, null, 2));
  else if (url === undefined) print('The cluster has no repository. Give it one: ./trireme backup repository set URL');
  else
    print(
      `Repository:  ${url}`,
      `Id:          ${id}`,
      `Credentials: ${credentialNames.join(', ') || 'none'}`,
      ...(readOnly ? [`No copies are made: ${readOnly}`] : []),
    );
}

export async function set(url: string, options: Options): Promise<void> {
  const { backupCredentialsFile: file, create } = options;
  const credentials = file === undefined ? undefined : readCredentials(file);
  const body: RepositoryRequest = { url, credentials, passphrase: givenPassphrase(options)?.text, create };
  const cluster = options.target();
  const { isCreated } = await createProgress().stage('open the repository', () =>
    order<{ readonly isCreated: boolean }>(cluster, 'set the repository', repositoryPaths.set, body),
  );
  const { readOnly } = await stateOf(cluster);
  print(
    `All servers and nodes now use the ${isCreated ? 'new, empty' : 'existing'} repository ${url}.`,
    readOnly
      ? `No copies are made: ${readOnly}`
      : 'Each needs restic, and must reach it. Try it: ./trireme backup check',
  );
}

export async function remove(options: Options): Promise<void> {
  await order(options.target(), 'remove the repository', repositoryPaths.remove);
  print(
    'The cluster has no repository now: backups stay on the servers, and volumes are not copied. No copy was deleted.',
  );
}

export async function resume(options: Options): Promise<void> {
  await order(options.target(), 'resume the copies', repositoryPaths.resume);
  print('This cluster now writes to the repository, and prunes it.');
}

export async function check(options: Options): Promise<void> {
  const cluster = options.target();
  const { copyId, revision, takenAtMs, claims } = await createProgress().stage('restore into a throw-away store', () =>
    order<Rehearsed>(cluster, 'rehearse a restore', repositoryPaths.check),
  );
  print(
    `The rehearsal passed. It restored the backup ${copyId.slice(0, 8)}, at revision ${revision} of ${timeText(takenAtMs)}.`,
    claims.length > 0
      ? `It read from the last copies of ${claims.join(', ')}.`
      : 'The repository has no copy of a claim.',
  );
}

/** The new passphrase is the only text on standard output, and is printed before the former one stops working. */
export async function rotateKey(options: Options): Promise<void> {
  const cluster = options.target();
  const body = { passphrase: givenPassphrase(options)?.text };
  const versions = new Set((await findMembers(cluster)).members.flatMap(({ version }) => version ?? []));
  // An older server would save the new keys under the former passphrase.
  if (versions.size > 1)
    throw new CodedError(
      'older-release',
      'rotate the key: the servers run different releases. Finish ./trireme upgrade first',
    );
  const progress = createProgress();
  const { text } = await progress.stage('give the cluster new keys', () =>
    order<Passphrase>(cluster, 'rotate the key', repositoryPaths.beginRotation, body),
  );
  if (body.passphrase === undefined) await new Promise((resolve) => process.stdout.write(`${text}\n`, resolve));
  const { otherPasswords } = await progress.stage('save a backup, and remove the former keys', () =>
    order<FinishedRotation>(cluster, 'finish the rotation', repositoryPaths.finishRotation),
  );
  const lines = [
    'Keep the new passphrase away from the machines. Keep the former one too, for the files that it encrypted.',
    otherPasswords !== undefined &&
      "restic's master key has not changed. A thief who has read it, and still reaches the storage, can read later copies of volumes. Against that, use a new repository: ./trireme backup repository set URL",
    otherPasswords &&
      `The repository has ${counted(otherPasswords, 'key')} that the cluster does not use. See: restic key list`,
  ];
  console.error(withCommandName(lines.filter(Boolean).join('\n')));
}

function stateOf(cluster: Target): Promise<RepositoryState> {
  const what = 'ask for the repository';
  return askCluster<RepositoryState>(cluster, { what, path: repositoryPaths.show }).catch(explainOlder(what));
}

/** The work can take an hour, so there is no time limit, and the request is not repeated. */
async function order<Answer>(cluster: Target, what: string, path: string, body: object = {}): Promise<Answer> {
  // Waits for a server that is ready.
  await stateOf(cluster);
  return withTransport(cluster, (api) => requestJson<Answer>(api, { what, method: 'POST', path, body })).catch(
    explainOlder(what),
  );
}

function explainOlder(what: string): (error: unknown) => never {
  return (error) => {
    if (!isStatus(error, 'NotFound')) throw error;
    throw new CodedError('older-release', `${what}: the server runs an older release. See ./trireme upgrade`);
  };
}
