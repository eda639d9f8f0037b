import type { Kv, StoreAlarm, StoreAuth, StoreMember, StoreMemberInfo } from '@trireme/ports';
import type { DamagedValue } from '../mvcc/index.ts';
import type { Configuration, Role } from '../raft/index.ts';
import type { StoredCopy } from './storage/stored-copy.ts';

export interface MemberStatus {
  readonly id: bigint;
  readonly role: Role;
  readonly term: number;
  /** 0n if no leader is known. */
  readonly leaderId: bigint;
  readonly config: Configuration;
  /** As of the last entry that this member has applied. */
  readonly members: readonly StoreMemberInfo[];
  /** Only on the leader: the members that it has heard within an election timeout. */
  readonly heardIds?: readonly bigint[] | undefined;
  readonly lastIndex: number;
  readonly committedIndex: number;
  readonly appliedIndex: number;
  readonly revision: number;
  readonly compactRevision: number;
  /** Bytes of keys and values, all stored versions included. */
  readonly dataBytes: number;
  readonly logBytes: number;
  readonly keyCount: number;
  /** The most bytes of keys and values. */
  readonly quotaBytes: number;
  /** This member's requests without an answer, and those that failed since the start. */
  readonly pendingProposals: number;
  readonly failedProposals: number;
  /** How often the known leader has changed since the start. */
  readonly leaderChanges: number;
  readonly watchers: number;
  /** Its key space is damaged or differs from the others': it serves no reads or writes until it is repaired. */
  readonly outOfService: boolean;
  /** When a repair last replaced its key space by the leader's. */
  readonly repairedAtMs?: number | undefined;
  /** As of the last entry that this member has applied. */
  readonly alarms: readonly StoreAlarm[];
  /** Its log is damaged, and it does not vote until the lost entries are restored. */
  readonly repairing: boolean;
  /** If there is no leader because of damaged logs: what the member waits for, and what an operator can do. */
  readonly waitsFor: string | undefined;
  /** The disk has no space for the log. Writes are refused until it has. */
  readonly diskFull: boolean;
}

/** A member of a store: a replica of the key space and a voter or learner. */
export interface Member extends StoreMember {
  /** The whole store through this member. It forwards writes to the leader and serves reads and watches itself. */
  readonly kv: Kv;
  /** Users and roles, and the store as they may use it. */
  readonly auth: StoreAuth;
  status(): MemberStatus;
  /** Unlike `status`, cheap enough for each request. Without a leader, its id is 0. */
  standing(): { readonly leaderId: bigint; readonly isLearner: boolean };
  /** Calls the listener when this member becomes leader or loses leadership. Returns a function that removes it. */
  onLeadership(listener: (leads: boolean) => void): () => void;
  /** Copies the stored state as of now, to be read while writes go on. Must be released. */
  openCopy(): Promise<StoredCopy>;
  /**
   * Stores this member's state in the newest format from now on, so that earlier releases refuse to open it. It is for keys and
   * values that they would misread. False if the state cannot be written at the moment: call it again.
   */
  raiseFormat(): Promise<boolean>;
  /**
   * Calls the listener for each damaged stored value, including those found earlier. Returns a function that removes
   * it.
   */
  onDamage(listener: (value: DamagedValue) => void): () => void;
  /** Calls the listener once if the member stops because of an error, such as a failed disk. */
  onFailure(listener: (error: unknown) => void): void;
  stop(): Promise<void>;
}
