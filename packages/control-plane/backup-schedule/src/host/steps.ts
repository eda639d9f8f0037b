import { CodedError, invariant, messageOf } from '@trireme/base';
import type { BackupSetup } from '@trireme/membership';
import { keysOf, passphrasesOf } from '../backup-setup.ts';
import { tagsOfBackup } from '../copy.ts';
import { backupsToPrune } from '../plan-backups.ts';
import type { Rehearsed } from '../rehearsal.ts';
import { copiesToForget } from '../retention.ts';
import { type MemberBackups, requireAccess } from './member-backups.ts';
import { isSoleWriter } from './open-repository.ts';

const keyCountOf = (setup: BackupSetup): number => setup.formerPassphrases?.length ?? 0;

export function originOf(setup: BackupSetup, storeId: string): string {
  return [storeId, setup.writer?.era ?? 0, keyCountOf(setup)].join('/');
}

/** The time of this member's last backup that reached the repository in force. */
export function copiedMs(backups: MemberBackups, { repository }: BackupSetup): number | undefined {
  const { url, repositoryId, takenAtMs } = backups.noted();
  const isSame = repositoryId === undefined ? url === repository?.url : repositoryId === repository?.id;
  return isSame ? takenAtMs : undefined;
}

/** The newest setup. Once a majority has confirmed it, this member has all writes. */
async function requireMajority(backups: MemberBackups): Promise<BackupSetup> {
  const fail = (cause: unknown): never => {
    const why = `no majority of the servers answers, so the data of this one may be stale (${messageOf(cause)})`;
    throw new CodedError('no-majority', `${why}. To save it anyway: ./trireme backup save FILE`, { cause });
  };
  await backups.store.confirm().catch(fail);
  await backups.shareFlags();
  return backups.setup.change((setup) => setup).catch(fail);
}

export async function save(backups: MemberBackups, signal: AbortSignal): Promise<void> {
  const { time, files, keep, derived } = backups;
  const setup = await requireMajority(backups);
  const origin = originOf(setup, await backups.store.id());
  const takenAtMs = Math.floor(time.now() / 1000) * 1000;
  const revision = await files.save(takenAtMs, keysOf(setup, derived).passphrase, signal);
  try {
    // The former passphrase must not open a file that has the new keys.
    if (keyCountOf(await requireMajority(backups)) !== keyCountOf(setup))
      throw new CodedError('backup-failed', 'the passphrase has changed meanwhile');
  } catch (error) {
    await files.remove(takenAtMs);
    throw error;
  }
  backups.note({ saved: { takenAtMs, revision, origin } });
  backups.takenAtMs = files.times();
  backups.problems.delete('save');
  for (const ms of backupsToPrune(backups.takenAtMs, keep, time.now())) await files.remove(ms);
}

/** Copies the last backup. */
export async function copy(backups: MemberBackups, signal: AbortSignal): Promise<void> {
  const access = await requireAccess(backups);
  const setup = backups.inForce();
  const { saved } = backups.noted();
  invariant(saved, 'a backup is saved before it is copied');
  if (!setup.writer || access.id === undefined || saved.origin !== originOf(setup, await backups.store.id()))
    throw new CodedError('backup-failed', 'the repository or the passphrase has changed meanwhile');
  const { takenAtMs, revision } = saved;
  const tags = tagsOfBackup(backups.member, { era: setup.writer.era, revision }, takenAtMs);
  await backups.repository(access, signal).upload(takenAtMs, tags);
  backups.note({ url: access.url, repositoryId: access.id, takenAtMs });
  backups.problems.delete('copy');
  backups.logger.log('info', 'copied a backup', { revision, repository: access.url });
}

export async function prune(backups: MemberBackups, signal: AbortSignal): Promise<void> {
  const repository = backups.repository(await requireAccess(backups), signal);
  const copies = await repository.copies();
  if (!(await isSoleWriter(backups, copies))) return;
  const unneeded = copiesToForget(copies, backups.keep, backups.time.now());
  if (unneeded.length > 0) await repository.forget(unneeded.map(({ id }) => id));
}

/** Records the result for all members, and throws a failure. `prepare` runs first, and its failure is that of the rehearsal. */
export async function rehearse(
  backups: MemberBackups,
  signal: AbortSignal,
  prepare?: () => Promise<void>,
): Promise<Rehearsed> {
  const record = async (problem?: string): Promise<void> => {
    const last = { repositoryId: backups.inForce().repository?.id, atMs: backups.time.now(), problem };
    await backups.rehearsals.write(last);
    backups.rehearsal = last;
  };
  try {
    await prepare?.();
    const setup = backups.inForce();
    const rehearsed = await backups.rehearse(
      await requireAccess(backups),
      passphrasesOf(setup, backups.derived),
      signal,
    );
    const { saved } = backups.noted();
    if (saved && saved.takenAtMs === copiedMs(backups, setup) && rehearsed.revision < saved.revision)
      throw new CodedError(
        'copies-lost',
        `the latest backup in the repository has the revision ${rehearsed.revision}, but ${backups.member} has copied one with ${saved.revision}. Find out what deleted or replaced it`,
      );
    await record();
    backups.logger.log('info', 'rehearsed a restore', {
      revision: rehearsed.revision,
      claims: rehearsed.claims.length,
    });
    return rehearsed;
  } catch (error) {
    if (!signal.aborted) await record(messageOf(error)).catch(() => undefined);
    throw error;
  }
}
