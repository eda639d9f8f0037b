import type { Bytes } from '@trireme/base';

/** Positive and below 2^53. 0 stands for "none". */
export type MemberId = number;
export type Term = number;
/** The index of an entry in the log. The first is 1. */
export type LogIndex = number;

export const noMember: MemberId = 0;

export type Entry = {
  readonly index: LogIndex;
  readonly term: Term;
} & EntryContent;

export type EntryContent =
  /** Data that the host proposed. Empty for the first entry of a new leader's term. */
  | { readonly kind: 'normal'; readonly data: Bytes }
  /** A membership change. `data` is the host's (names and addresses). */
  | { readonly kind: 'config'; readonly change: ConfigChange; readonly data: Bytes };

/** The state beside the log that must survive a crash. */
export interface HardState {
  readonly term: Term;
  readonly vote: MemberId;
  readonly commit: LogIndex;
}

/**
 * The members. While `votersOutgoing` is not empty, the configuration is joint (thesis section 4.3): every decision
 * needs a majority of both sets.
 */
export interface Configuration {
  readonly voters: readonly MemberId[];
  readonly votersOutgoing: readonly MemberId[];
  readonly learners: readonly MemberId[];
  /** Voters of the outgoing set that will become learners when the joint configuration is left. */
  readonly learnersNext: readonly MemberId[];
  /** The leader leaves the joint configuration automatically once it is applied. */
  readonly autoLeave: boolean;
}

export interface ConfigChange {
  /** Empty: leave the joint configuration. */
  readonly changes: readonly {
    /** `update` changes only the host's data about a member, in order with the other changes. */
    readonly type: 'add-voter' | 'add-learner' | 'remove' | 'update';
    readonly id: MemberId;
  }[];
  /** `auto`: a single change is made directly, several through a joint configuration that is left automatically. */
  readonly transition: 'auto' | 'joint-implicit' | 'joint-explicit';
}

/** Replaces all log entries up to `index`. The host transfers the state itself. */
export interface SnapshotMark {
  readonly index: LogIndex;
  readonly term: Term;
  readonly config: Configuration;
}

/**
 * How far the sender knows the log to be committed. Leaders send it to followers, and elections carry it too: a voter
 * whose log ends with a membership change, and that never heard of its commit, could otherwise wait for ever for the
 * votes of removed members.
 */
export interface CommitMark {
  readonly index: LogIndex;
  readonly term: Term;
}

export interface AppendRefusal {
  /** The newest index up to which the logs may agree, and the follower's term there. */
  readonly hintIndex: LogIndex;
  readonly hintTerm: Term;
  /** The follower's disk lost acknowledged entries, so the leader's view of its log is wrong. */
  readonly lost?: boolean | undefined;
}

/**
 * The entries that a member with a damaged log must get back before it votes again (protocol-aware recovery, Alagappan
 * et al., FAST '18): all up to `floor` from a leader of this term or a later one, or all that a leader of a later term
 * has committed.
 */
export interface RepairNeed {
  readonly floor: LogIndex;
  /** The highest term in which this member may have acknowledged entries. */
  readonly term: Term;
}

/** `term` 0 marks messages outside of terms: proposals and reads on their way to the leader. */
export type Message = {
  readonly from: MemberId;
  readonly to: MemberId;
  readonly term: Term;
} & MessageContent;

export type MessageContent =
  | {
      readonly type: 'vote';
      readonly pre: boolean;
      readonly lastIndex: LogIndex;
      readonly lastTerm: Term;
      readonly commit: CommitMark;
      /** The leader itself asked for this election, so leader stickiness does not apply. */
      readonly transfer: boolean;
    }
  | {
      readonly type: 'vote-response';
      readonly pre: boolean;
      readonly granted: boolean;
      readonly commit: CommitMark;
    }
  | {
      readonly type: 'append';
      readonly prevIndex: LogIndex;
      readonly prevTerm: Term;
      readonly entries: readonly Entry[];
      readonly commit: LogIndex;
    }
  | {
      readonly type: 'append-response';
      /** The follower's disk has all entries up to here. On refusal: the refused `prevIndex`. */
      readonly index: LogIndex;
      readonly refusal?: AppendRefusal | undefined;
    }
  /**
   * A receiver that has the entry of this mark may commit all entries up to it. This is true whenever the message
   * arrives, whatever happened to the receiver's log. It needs no answer: the next heartbeat makes up for a lost one.
   */
  | { readonly type: 'commit'; readonly commit: CommitMark }
  | { readonly type: 'heartbeat'; readonly commit: LogIndex; readonly readRound: number }
  | { readonly type: 'heartbeat-response'; readonly readRound: number }
  | { readonly type: 'snapshot'; readonly snapshot: SnapshotMark }
  | { readonly type: 'timeout-now' }
  | { readonly type: 'transfer'; readonly target: MemberId }
  | { readonly type: 'propose'; readonly entries: readonly EntryContent[] }
  /** `askedInTerm`: the sender's term. Releases before 0.3 leave it out. */
  | { readonly type: 'read-index'; readonly context: number; readonly askedInTerm?: Term | undefined }
  | { readonly type: 'read-index-response'; readonly context: number; readonly index: LogIndex };

export type Role = 'follower' | 'pre-candidate' | 'candidate' | 'leader';

/**
 * The work for the host, in this order: send `messages` at once, so that followers write while the leader does; make
 * `snapshot`, `entries` and `hardState` durable; then send `messagesAfterPersist` and call `advance({ persisted: number
 * })`. `committed` may be applied at any time, in order.
 */
export interface Ready {
  /** Readies are numbered from 1 and must be persisted in order. */
  readonly number: number;
  readonly messages: readonly Message[];
  readonly messagesAfterPersist: readonly Message[];
  /** This mark replaced the log. The state that the host received with the snapshot is now its own. */
  readonly snapshot: SnapshotMark | undefined;
  /** Replace all entries of the log from the index of the first one on. */
  readonly entries: readonly Entry[];
  readonly hardState: HardState | undefined;
  /** False if nothing needs to reach the disk before the next step: only the commit index changed. */
  readonly mustSync: boolean;
  readonly committed: readonly Entry[];
  /** Reads that may be answered when everything up to `index` is applied. */
  readonly reads: readonly { readonly context: number; readonly index: LogIndex }[];
}

export type ProposalOutcome =
  | 'accepted'
  | 'forwarded'
  | 'no-leader'
  /** A leadership transfer is under way: try again after the election. */
  | 'transferring'
  /** Too many bytes are uncommitted. */
  | 'busy'
  /** Another membership change is under way, or this one is invalid now. */
  | 'config-refused';
