import { CodedError, messageOf, toBase64Url } from '@trireme/base';
import type { BackupSetup, Passphrase } from '@trireme/membership';
import { sleep } from '@trireme/ports';
import {
  keysOf,
  passphraseBytes,
  passphraseFrom,
  passphrasesOf,
  withPassphrase,
  withRepository,
} from '../backup-setup.ts';
import type { Rehearsed } from '../rehearsal.ts';
import { type MemberBackups, requireAccess, requireRepository } from './member-backups.ts';
import { checkRepository, identified, openRepository, takenOver } from './open-repository.ts';
import { copiedMs, copy, rehearse, save } from './steps.ts';

export interface RepositoryRequest {
  readonly url: string;
  /** Absent: the stored credentials if the URL stays the same, and otherwise none. */
  readonly credentials?: Readonly<Record<string, string>> | undefined;
  /** Opens the repository, and becomes the cluster's passphrase. */
  readonly passphrase?: string | undefined;
  /** Creates an empty repository also at a URL that had one. */
  readonly create?: boolean | undefined;
}

export interface FinishedRotation {
  /** The passwords of the repository beside the cluster's two. Absent without a repository. */
  readonly otherPasswords?: number;
}

/** What a person can ask for. Each needs a majority, can be repeated after a crash, and throws with the remedy. */
export interface BackupCommands {
  /** Changes nothing unless the repository opens. */
  setRepository(request: RepositoryRequest): Promise<{ readonly isCreated: boolean }>;
  removeRepository(): Promise<void>;
  /** Makes this cluster the repository's writer. */
  resume(): Promise<void>;
  check(): Promise<Rehearsed>;
  /** Saves this member's next scheduled backup at once. The schedule copies it to the repository. */
  saveNow(): Promise<void>;
  /** Gives the cluster new keys. The former ones still open the repository. If a rotation is unfinished, returns its passphrase. */
  beginRotation(given?: string): Promise<Passphrase>;
  /** Call it once a person has the new passphrase. */
  finishRotation(): Promise<FinishedRotation>;
}

/** Servers and nodes get the new password within seconds. */
const spreadMs = 3000;

export function backupCommands(backups: MemberBackups, signal: AbortSignal): BackupCommands {
  return {
    setRepository: (request) => setRepository(backups, request, signal),
    async removeRepository() {
      await backups.shareFlags();
      await backups.setup.change((setup) => (setup.repository ? withRepository(setup, undefined) : setup));
    },
    async resume() {
      const copies = await checkRepository(backups, signal);
      const storeId = await backups.store.id();
      await backups.setup.change((setup) => takenOver(setup, storeId, copies));
      await checkRepository(backups, signal);
    },
    async check() {
      requireRepository(backups.inForce());
      const prepare = async (): Promise<void> => {
        const copies = await checkRepository(backups, signal);
        const hasBackup = copies.some(({ tags }) => tags.member !== undefined);
        // A new repository gets its first backup. One that has lost its backups must fail.
        if (!hasBackup && copiedMs(backups, backups.inForce()) === undefined) await saveAndCopy(backups, signal);
      };
      return backups.inTurn(() => rehearse(backups, signal, prepare));
    },
    async saveNow() {
      if (backups.intervalMs === 0)
        throw new CodedError(
          'bad-flag',
          `${backups.member} keeps no backups. Set --backup-interval, or run: ./trireme backup save FILE`,
        );
      await backups.inTurn(() => save(backups, signal));
    },
    beginRotation: (given) => backups.inTurn(() => beginRotation(backups, given, signal)),
    finishRotation: () => backups.inTurn(() => finishRotation(backups, signal)),
  };
}

async function saveAndCopy(backups: MemberBackups, signal: AbortSignal): Promise<void> {
  await save(backups, signal);
  await copy(backups, signal);
}

async function newestSetup(backups: MemberBackups): Promise<BackupSetup> {
  await backups.shareFlags();
  return backups.setup.change((setup) => setup);
}

const newPassword = ({ random }: MemberBackups): string => toBase64Url(random.bytes(32));

async function setRepository(backups: MemberBackups, request: RepositoryRequest, signal: AbortSignal) {
  const { url, passphrase: text, create = false } = request;
  const { derived } = backups;
  if (backups.intervalMs === 0)
    throw new CodedError(
      'bad-flag',
      `${backups.member} saves no backups, so nothing would be copied. Set --backup-interval. A server with --etcd-servers can use no repository`,
    );
  const known = await newestSetup(backups);
  const present = known.repository?.url === url ? known.repository : undefined;
  const credentials = request.credentials ?? present?.credentials ?? {};
  const password = newPassword(backups);
  const changed = (setup: BackupSetup, sinceMs: number): BackupSetup => {
    const next = withRepository(setup, { url, credentials, sinceMs });
    if (text === undefined || text === keysOf(setup, derived).passphrase.text) return next;
    // A rotation may have removed the present password from the repository.
    return { ...withPassphrase(next, { text, isGenerated: false }, derived), password };
  };
  const isUsed = (present !== undefined && present.createOn === undefined) || known.formerUrls?.includes(url) === true;
  const rights = { mayCreate: create || !isUsed, mayWrite: true };
  const opened = await openRepository(backups, changed(known, 0), rights, signal);
  const storeId = await backups.store.id();
  const sinceMs = known.repository?.id === opened.id ? known.repository.sinceMs : backups.time.now();
  await backups.setup.change((setup) => identified(changed(setup, sinceMs), storeId, opened));
  return { isCreated: opened.isCreated };
}

/** A test copy that changed the keys would lock its original out. */
async function requireOwnership(backups: MemberBackups, signal: AbortSignal): Promise<void> {
  await checkRepository(backups, signal);
  const problem = backups.problems.get('owner');
  if (problem !== undefined) throw new CodedError('read-only', problem);
}

/** The repository gets the new keys first. A crash then leaves only unused keys there, which is harmless. */
async function beginRotation(backups: MemberBackups, given: string | undefined, signal: AbortSignal) {
  const { derived, random } = backups;
  const known = await newestSetup(backups);
  const former = keysOf(known, derived);
  if (known.retiring && (given === undefined || given === former.passphrase.text)) return former.passphrase;
  if (given !== undefined && passphrasesOf(known, derived).includes(given))
    throw new CodedError('bad-passphrase', 'the cluster has used this passphrase before. Give a new one');
  const passphrase =
    given === undefined ? passphraseFrom(random.bytes(passphraseBytes)) : { text: given, isGenerated: false };
  const password = newPassword(backups);
  if (known.repository) {
    await requireOwnership(backups, signal);
    const repository = backups.repository(await requireAccess(backups), signal);
    for (const key of [passphrase.text, password]) await repository.addPassword(key);
  }
  await backups.setup.change((setup) => {
    if (setup.password !== known.password || setup.repository?.url !== known.repository?.url)
      throw new CodedError('conflict', 'the keys or the repository have changed meanwhile. Repeat this');
    const retiring = new Set([...(setup.retiring ?? []), ...passphrasesOf(setup, derived), former.password]);
    return { ...withPassphrase(setup, passphrase, derived), password, retiring: [...retiring] };
  });
  return passphrase;
}

/** The former keys go only when the repository has a backup that the new passphrase opens. That backup also has the former passphrases. */
async function finishRotation(backups: MemberBackups, signal: AbortSignal): Promise<FinishedRotation> {
  const { repository: hasRepository, retiring = [], password } = await newestSetup(backups);
  if (hasRepository) await requireOwnership(backups, signal);
  if (hasRepository) await saveAndCopy(backups, signal);
  else if (backups.intervalMs > 0) await save(backups, signal);
  const repository = hasRepository && backups.repository(await requireAccess(backups), signal);
  if (repository) await sleep(backups.time, spreadMs, signal);
  for (const key of retiring)
    await repository?.removePassword(key).catch((cause: unknown) => {
      const remedy = 'The former passphrase may still open the repository. Repeat this when no copy runs';
      throw new CodedError('rotation-unfinished', `cannot ${messageOf(cause)}. ${remedy}`, { cause });
    });
  await backups.setup.change((setup) => (setup.password === password ? { ...setup, retiring: undefined } : setup));
  return repository ? { otherPasswords: (await repository.countPasswords()) - 2 } : {};
}
