import type { BackupSetup, Passphrase } from '@trireme/membership';
import type { World } from '@trireme/ports';
import type { BackupFlags, BackupKeys, FlagMarks } from '../backup-setup.ts';
import type { Copy } from '../copy.ts';
import type { RehearsalRecord, Rehearsed } from '../rehearsal.ts';

export interface KeeperOptions {
  readonly member: string;
  /** Names the cluster in the repository. */
  readonly host: string;
  /** 0: this member saves no backups. */
  readonly intervalMs: number;
  readonly keep: number;
  /** False for a member that has founded its cluster, or was restored. */
  readonly hasJoined: boolean;
  /** The keys of a cluster that has never changed them. */
  readonly derived: BackupKeys;
}

export interface KeeperPorts extends World {
  readonly store: {
    isLeader(): boolean;
    /** The same on all members. A restore changes it, and a recovery does not. Needs no majority. */
    id(): Promise<string>;
    /** The revision of a linearizable read. Rejects within seconds without a majority. */
    confirm(): Promise<number>;
  };
  readonly setup: {
    /** As this member last heard it. */
    current(): BackupSetup;
    /**
     * Applies `change` to the newest setup, perhaps several times, and stores the result unless it is the same object. `current` has it
     * afterwards. Rejects within seconds without a majority.
     */
    change(change: (setup: BackupSetup) => BackupSetup): Promise<BackupSetup>;
  };
  readonly rehearsals: {
    /** Needs no majority. */
    read(): Promise<RehearsalRecord | undefined>;
    write(record: RehearsalRecord): Promise<void>;
  };
  /** Throws if one of their files cannot be read. */
  flags(): BackupFlags;
  readonly notes: { read(): MemberNotes | undefined; write(notes: MemberNotes): void };
  /** This member's backups on its disk, by their times in whole seconds. */
  readonly files: {
    /** The oldest first. */
    times(): readonly number[];
    /** Resolves with the revision of the verified backup. */
    save(takenAtMs: number, passphrase: Passphrase, signal: AbortSignal): Promise<number>;
    remove(takenAtMs: number): Promise<void>;
  };
  repository(access: RepositoryAccess, signal: AbortSignal): RepositoryPort;
  /** Restores the latest backup into a throw-away store, and reads some copies of volumes. */
  rehearse(access: RepositoryAccess, passphrases: readonly string[], signal: AbortSignal): Promise<Rehearsed>;
}

export interface RepositoryAccess {
  readonly url: string;
  readonly credentials: Readonly<Record<string, string>>;
  readonly password: string;
  /** If given, another repository is refused. */
  readonly id?: string | undefined;
  /** Why nothing may be written, with the remedy. */
  readonly readOnly?: string | undefined;
}

/** The part of a repository that belongs to this cluster. Throws 'no-repository', 'other-repository', 'wrong-password' and others. */
export interface RepositoryPort {
  identify(): Promise<string>;
  create(): Promise<void>;
  addPassword(password: string): Promise<void>;
  /** Does nothing if the password does not open the repository. */
  removePassword(password: string): Promise<void>;
  countPasswords(): Promise<number>;
  upload(takenAtMs: number, tags: Copy['tags']): Promise<void>;
  /** Also the incomplete ones, the oldest first. */
  copies(): Promise<readonly Copy[]>;
  forget(ids: readonly string[]): Promise<void>;
}

/** A file in the member's data directory, which a restore leaves in place. */
export interface MemberNotes {
  /** Where the last backup was copied to, and when it was taken. 0.3 reads and writes only these two. */
  readonly url?: string | undefined;
  readonly takenAtMs?: number | undefined;
  readonly repositoryId?: string | undefined;
  readonly flags?: FlagMarks | undefined;
  /** The last backup. `origin` changes with the store, the era and the passphrase. */
  readonly saved?: { readonly takenAtMs: number; readonly revision: number; readonly origin: string } | undefined;
  /** The last store in this directory that was allowed to write to the repository. */
  readonly writer?: { readonly host: string; readonly storeId: string; readonly repositoryId: string } | undefined;
}
