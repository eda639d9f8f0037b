import { KeyedMutex } from '@trireme/async';
import { CodedError, messageOf } from '@trireme/base';
import type { BackupSetup, ClusterRepository } from '@trireme/membership';
import {
  type BackupFlags,
  differingFlags,
  type FlagFacts,
  isReadOnly,
  keysOf,
  marksOf,
  withFlags,
} from '../backup-setup.ts';
import type { RehearsalRecord } from '../rehearsal.ts';
import type { KeeperOptions, KeeperPorts, MemberNotes, RepositoryAccess } from './ports.ts';

/** 'owner': another cluster writes to the repository, or may still do so. */
export type ProblemStep = 'save' | 'open' | 'copy' | 'owner' | 'flags';

/** What the steps of the schedule and the commands share. */
export interface MemberBackups extends KeeperPorts, KeeperOptions {
  /** Each is a sentence with its remedy, and stays until the step succeeds. */
  readonly problems: Map<ProblemStep, string>;
  /** As last read from the store. */
  rehearsal: RehearsalRecord | undefined;
  /** Of this member's backups, as last listed. A scrape must not wait for a disk on the network. */
  takenAtMs: readonly number[];
  /** One step at a time. */
  inTurn<T>(work: () => Promise<T>): Promise<T>;
  noted(): MemberNotes;
  note(changes: MemberNotes): void;
  /** The cluster's setup, with those flags of this server that have not reached the cluster yet. */
  inForce(): BackupSetup;
  /** Reads this server's flags again, and gives them to the cluster if they are new. Then it needs a majority. */
  shareFlags(): Promise<void>;
}

export const readOnlyReason =
  'this cluster was restored from a backup, and only reads the repository. If it replaces the saved cluster, run: ./trireme backup repository resume. If it is a test, run: ./trireme backup repository remove';

export function createMemberBackups(ports: KeeperPorts, options: KeeperOptions): MemberBackups {
  const { member, derived } = options;
  const mutex = new KeyedMutex();
  const problems = new Map<ProblemStep, string>();
  let notes = ports.notes.read();
  const takenAtMs = ports.files.times();
  const isFirstStart = !options.hasJoined && !notes && takenAtMs.length === 0;
  const note = (changes: MemberNotes): void => {
    const next = { ...notes, ...changes };
    if (JSON.stringify(next) !== JSON.stringify(notes)) ports.notes.write(next);
    notes = next;
  };
  let flags: BackupFlags | undefined;
  const readFlags = (): void => {
    try {
      flags = ports.flags();
    } catch (error) {
      flags = undefined;
      problems.set(
        'flags',
        `it cannot ${messageOf(error)}. Put the file back, or remove its flag: the cluster has the values`,
      );
    }
  };
  readFlags();
  const factsOf = (flags: BackupFlags): FlagFacts => {
    return { flags, before: notes?.flags, member, isFirstStart, derived, nowMs: ports.time.now() };
  };
  return {
    ...ports,
    ...options,
    problems,
    rehearsal: undefined,
    takenAtMs,
    inTurn: (work) => mutex.run('', work),
    noted: () => notes ?? {},
    note,
    inForce: () => (flags ? withFlags(ports.setup.current(), factsOf(flags)) : ports.setup.current()),
    async shareFlags() {
      readFlags();
      if (!flags) return;
      const facts = factsOf(flags);
      const known = ports.setup.current();
      if (withFlags(known, facts) !== known) await ports.setup.change((setup) => withFlags(setup, facts));
      note({ flags: marksOf(facts.flags) });
      const differing = differingFlags(ports.setup.current(), facts.flags, derived);
      problems.delete('flags');
      if (differing.length > 0)
        problems.set(
          'flags',
          `it has ${differing.join(' and ')}, but uses the other value of the cluster, which ./trireme backup repository shows. Keep the backups that it saved before and their passphrase, remove that from its configuration, and restart it`,
        );
    },
  };
}

function accessTo(
  { derived }: KeeperOptions,
  setup: BackupSetup,
  { url, credentials, id }: ClusterRepository,
  storeId: string,
): RepositoryAccess {
  const readOnly = isReadOnly(setup, storeId) ? readOnlyReason : undefined;
  return { url, credentials, id, readOnly, password: keysOf(setup, derived).password };
}

export function requireRepository({ repository }: BackupSetup): ClusterRepository {
  if (repository) return repository;
  throw new CodedError(
    'no-repository',
    'the cluster has no repository. Give it one: ./trireme backup repository set URL',
  );
}

/** The repository in force, as servers and nodes open it. Throws without one. */
export async function requireAccess(backups: MemberBackups): Promise<RepositoryAccess> {
  const storeId = await backups.store.id();
  const setup = backups.inForce();
  return accessTo(backups, setup, requireRepository(setup), storeId);
}
