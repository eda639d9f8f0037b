import { CodedError, hasCode, messageOf } from '@trireme/base';
import type { BackupSetup } from '@trireme/membership';
import { isReadOnly, keysOf, otherWriter } from '../backup-setup.ts';
import { byPosition, type Copy, comparePositions } from '../copy.ts';
import { type MemberBackups, readOnlyReason, requireRepository } from './member-backups.ts';

export interface Opened {
  readonly id: string;
  readonly isCreated: boolean;
  readonly copies: readonly Copy[];
}

/**
 * Opens the repository of `setup`. With `mayWrite`, it adds the one of the two keys that is missing. Throws with cause and remedy if the
 * repository is absent or another one.
 */
export async function openRepository(
  backups: MemberBackups,
  setup: BackupSetup,
  { mayCreate, mayWrite }: { readonly mayCreate: boolean; readonly mayWrite: boolean },
  signal: AbortSignal,
): Promise<Opened> {
  const { url, credentials, id: known } = requireRepository(setup);
  const { passphrase, password } = keysOf(setup, backups.derived);
  const openWith = (key: string) => backups.repository({ url, credentials, id: known, password: key }, signal);
  const [forMachines, forPeople] = [openWith(password), openWith(passphrase.text)];
  const ifOpen = (id: Promise<string>): Promise<string | undefined> =>
    id.catch((error: unknown) => (hasCode(error, 'wrong-password') ? undefined : Promise.reject(error)));
  let isCreated = false;
  const byPeople = await ifOpen(forPeople.identify()).catch(async (error: unknown) => {
    if (!mayCreate || !hasCode(error, 'no-repository')) throw withRemedy(error, url);
    await forPeople.create();
    isCreated = true;
    return forPeople.identify();
  });
  const byMachines = await ifOpen(forMachines.identify()).catch((error) => Promise.reject(withRemedy(error, url)));
  const id = byMachines ?? byPeople;
  if (id === undefined)
    throw new CodedError(
      'wrong-password',
      `open ${url}: it has another passphrase. Bring the cluster's own repository back, or give the cluster its own path. If the key was rotated after the backup that this cluster came from, run: ./trireme backup repository set ${url} --passphrase-file FILE`,
    );
  if ((mayWrite || isCreated) && !(byMachines && byPeople)) {
    // A server that is cut off must not bring back a key that was rotated.
    await backups.store.confirm();
    await (byMachines ? forMachines.addPassword(passphrase.text) : forPeople.addPassword(password));
  }
  return { id, isCreated, copies: await (byMachines ? forMachines : forPeople).copies() };
}

function withRemedy(cause: unknown, url: string): unknown {
  const set = `./trireme backup repository set ${url}`;
  if (hasCode(cause, 'no-repository'))
    return new CodedError(
      'no-repository',
      `find the repository (${messageOf(cause)}). Mount its disk, or check its server and credentials. Only if it is lost for good, create an empty one: ${set} --create`,
      { cause },
    );
  if (!hasCode(cause, 'other-repository')) return cause;
  const remedy = `Mount the right disk. Or go on with this repository, without the copies in the other: ${set}`;
  return new CodedError('other-repository', `${messageOf(cause)}. ${remedy}`, { cause });
}

/** Makes this store the writer. Its backups then rank above all that the repository has. */
export function takenOver(setup: BackupSetup, storeId: string, copies: readonly Copy[]): BackupSetup {
  const era = Math.max(setup.writer?.era ?? 0, byPosition(copies).at(-1)?.era ?? 0) + 1;
  return { ...setup, writer: { storeId, era } };
}

/** Records the identity of a repository that the cluster has not used before, and decides whether this store may write to it. */
export function identified(setup: BackupSetup, storeId: string, { id, copies }: Opened): BackupSetup {
  const next = { ...setup, repository: { ...requireRepository(setup), id, createOn: undefined } };
  if (setup.writer?.storeId === storeId) return next;
  // A store writes copies with a position only after it has become the writer.
  const isOfOther = setup.writer ? copies.length > 0 : byPosition(copies).length > 0;
  return isOfOther ? { ...next, writer: setup.writer ?? otherWriter } : takenOver(next, storeId, copies);
}

/** Opens the cluster's repository, records its identity the first time, and finds out whether this cluster owns it. */
export async function checkRepository(backups: MemberBackups, signal: AbortSignal): Promise<readonly Copy[]> {
  const { host, problems } = backups;
  await backups.shareFlags();
  const storeId = await backups.store.id();
  const known = backups.setup.current();
  const { url, id, createOn } = requireRepository(known);
  const mayWrite = !isReadOnly(known, storeId);
  const mayCreate = id === undefined && createOn === backups.member;
  if (!mayWrite) problems.set('owner', readOnlyReason);
  const opened = await openRepository(backups, known, { mayCreate, mayWrite }, signal);
  if (opened.isCreated) backups.logger.log('info', 'created the repository', { repository: url });
  const isSuccessor = hasReplacedWriter(backups, { url, id: opened.id }, storeId);
  const settle = (setup: BackupSetup): BackupSetup => {
    if (setup.repository?.url !== url) return setup;
    const next = setup.repository.id === undefined ? identified(setup, storeId, opened) : setup;
    return isSuccessor && isReadOnly(next, storeId) ? takenOver(next, storeId, opened.copies) : next;
  };
  const setup = settle(known) === known ? known : await backups.setup.change(settle);
  if (isReadOnly(setup, storeId)) problems.set('owner', readOnlyReason);
  else {
    backups.note({ writer: { host, storeId, repositoryId: opened.id } });
    // Without a majority, this member's revision says nothing.
    await isSoleWriter(backups, opened.copies).catch(() => undefined);
  }
  backups.problems.delete('open');
  return opened.copies;
}

/** Whether a restore has replaced a member that wrote to this very repository. The cluster is then no test beside its original. */
function hasReplacedWriter(
  { hasJoined, host, noted }: MemberBackups,
  { url, id }: { readonly url: string; readonly id: string },
  storeId: string,
): boolean {
  const { writer, ...copied } = noted();
  if (hasJoined) return false;
  // 0.3 noted only where it had copied to.
  if (!writer) return copied.url === url;
  return writer.host === host && writer.repositoryId === id && writer.storeId !== storeId;
}

/** False if `copies` has a backup that this store cannot have saved. Needs a majority. */
export async function isSoleWriter(backups: MemberBackups, copies: readonly Copy[]): Promise<boolean> {
  const revision = await backups.store.confirm();
  const { writer } = await backups.setup.change((setup) => setup);
  const best = byPosition(copies).at(-1);
  backups.problems.delete('owner');
  if (!best || comparePositions(best, { era: writer?.era ?? 0, revision }) <= 0) return true;
  backups.problems.set(
    'owner',
    `another cluster that was restored or recovered from this one writes to the repository, and "latest" is its backup. Stop the cluster that you do not want, and run on the other: ./trireme backup repository resume. If the only server was put back from a snapshot, restore "latest", or run that command to keep the older data`,
  );
  return false;
}
