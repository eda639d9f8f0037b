import { invariant } from '@trireme/base';
import {
  type Disk,
  foundedClusterId,
  type Logger,
  type PeerTransport,
  type Random,
  type StateLevel,
  type Time,
} from '@trireme/ports';
import { defaultCacheBytes } from '../mvcc/index.ts';
import type { Sha256 } from '../snapshot-file/index.ts';
import type { Calm } from './runtime/index.ts';
import type { OpenFreshLevel } from './storage/index.ts';

export interface MemberPeer {
  readonly id: bigint;
  /** 'https://host:port' of the member's peer transport. */
  readonly url: string;
  readonly name?: string | undefined;
}

/** Receives durations for metrics. */
export interface MemberMeasures {
  checkpointWritten(ms: number): void;
  /** Called only while this member leads. */
  heartbeatAnswered(peer: bigint, ms: number): void;
}

export interface MemberDeps {
  /** Positive and below 2^53. Must never have been used by another member of this cluster. */
  readonly id: bigint;
  /**
   * For a new cluster: all its members, with the same list on each. For a joining member: members to contact. Later the
   * members are read from the log, but addresses given here take precedence.
   */
  readonly peers: readonly MemberPeer[];
  /** A directory that only this member uses. */
  readonly disk: Disk;
  /** Opens the state database, with 'view' encodings for keys and values. */
  readonly level: () => StateLevel | Promise<StateLevel>;
  /**
   * Opens a second, empty database for a state that replaces a damaged one. Without it the new state goes into the same
   * database, which fails if that refuses writes.
   */
  readonly freshLevel?: OpenFreshLevel | undefined;
  readonly transport: PeerTransport;
  readonly time: Time;
  readonly random: Random;
  readonly logger: Logger;
  /**
   * Asked before each write. Returns a message for clients if this process has no resources for more keys, such as free
   * heap; otherwise undefined. With a message, the store refuses writes as if it had reached its quota.
   */
  readonly shortage?: (() => string | undefined) | undefined;
  /**
   * For the checksums of snapshots. The default is written in JavaScript and several times slower than a native one.
   */
  readonly createSha256?: (() => Sha256) | undefined;
  readonly measures?: MemberMeasures | undefined;
  readonly calm?: Calm | undefined;
  readonly options?: Partial<MemberOptions>;
}

export interface MemberOptions {
  /** True for a member that was added to a running cluster and gets its state from there. */
  readonly join: boolean;
  /**
   * True: stands for election at its start. Only for the founder of a new cluster: a member on an outdated copy of its data needs the
   * usual timeout to hear of its cluster's leader.
   */
  readonly campaignsAtStart?: boolean | undefined;
  readonly clusterId: bigint;
  /**
   * Whether a member with a damaged log starts, restores the lost entries from the others, and votes again when it has
   * them. Otherwise it does not start. It never starts if the others alone are not a majority.
   */
  readonly repairFromPeers: boolean;
  /** Published to the cluster if it knows other values. */
  readonly name: string | undefined;
  readonly clientUrls: readonly string[] | undefined;
  /** The most learners in the cluster. Each costs the leader as much as a voter. */
  readonly maxLearners: number;
  /** The interval of heartbeats from the leader. */
  readonly heartbeatMs: number;
  /**
   * A member that has not heard a leader for between one and two times this long starts an election. At least five
   * heartbeats.
   */
  readonly electionTimeoutMs: number;
  /**
   * How linearizable reads are confirmed. `read-index` asks a majority for each read and relies on no clock. `lease`
   * answers at once while a majority has answered the leader within three quarters of an election timeout. This is
   * correct if no member's clock runs a fifth faster than another's and none stops, as that of a suspended machine
   * does. All members of a cluster must use the same mode, because with leases no member starts an election early.
   */
  readonly readMode: 'read-index' | 'lease';
  /** Requests without an answer fail with `unavailable` after this time. */
  readonly requestTimeoutMs: number;
  readonly maxRequestBytes: number;
  readonly maxTxnOps: number;
  /** With more bytes of keys and values than this, only deletions and compactions are accepted. */
  readonly quotaBytes: number;
  /** How often the leader compares the members' key spaces; 0: never. */
  readonly hashCheckMs: number;
  /** How often all stored values are read and their checksums verified; 0: never. A start verifies them too. */
  readonly scrubMs: number;
  /** The rate of these reads. */
  readonly scrubBytesPerSecond: number;
  /** A checkpoint is written after this many applied entries, or this many bytes of them. */
  readonly checkpointEntries: number;
  readonly checkpointBytes: number;
  /**
   * The part of the log that is kept before a checkpoint for followers that lag. Four times as much is kept for a
   * member that is away.
   */
  readonly keepEntries: number;
  readonly keepBytes: number;
  readonly segmentBytes: number;
  readonly progressIntervalMs: number;
  /** The size of the cache for stored values: the newest writes and the latest reads. */
  readonly valueCacheBytes: number;
  /** The rate at which a member sends whole states to others, all transfers together. */
  readonly transferBytesPerSecond: number;
  /** The size of one message of a transfer. */
  readonly transferPartBytes: number;
  /** The most bytes of the log that are kept for followers that receive a whole state. */
  readonly catchUpBytes: number;
  /** How long compacted versions are kept for restores to an earlier time; 0: not at all. */
  readonly retentionMs: number;
  /** How often the leader records the time of the present revision, while that changes. */
  readonly timeMarkMs: number;
  /** How long a user's token lasts without use. */
  readonly tokenTtlMs: number;
}

/** More ticks would spread elections better, but cost more than they gain. */
const heartbeatTicks = 2;

export interface Ticks {
  readonly tickMs: number;
  readonly heartbeatTicks: number;
  readonly electionTicks: number;
  readonly leaseMs: number;
}

/** Converts the times of the options into ticks. */
export function ticksOf(options: Pick<MemberOptions, 'heartbeatMs' | 'electionTimeoutMs' | 'readMode'>): Ticks {
  const { heartbeatMs, electionTimeoutMs, readMode } = options;
  invariant(
    heartbeatMs > 0 && electionTimeoutMs >= 5 * heartbeatMs,
    `the election timeout must be at least five heartbeats, got ${electionTimeoutMs} ms and ${heartbeatMs} ms`,
  );
  const tickMs = heartbeatMs / heartbeatTicks;
  const electionTicks = Math.round(electionTimeoutMs / tickMs);
  // A follower's first tick may come right after the heartbeat, so it may wait one tick less.
  const leaseMs = readMode === 'lease' ? Math.floor((electionTicks - 1) * tickMs * 0.8) : 0;
  return { tickMs, heartbeatTicks, electionTicks, leaseMs };
}

export const defaultOptions: MemberOptions = {
  join: false,
  repairFromPeers: true,
  clusterId: foundedClusterId,
  name: undefined,
  clientUrls: undefined,
  maxLearners: 8,
  heartbeatMs: 100,
  electionTimeoutMs: 1_000,
  readMode: 'read-index',
  requestTimeoutMs: 7_000,
  maxRequestBytes: 1.5 * 1024 * 1024,
  maxTxnOps: 128,
  quotaBytes: 2 * 1024 * 1024 * 1024,
  hashCheckMs: 60_000,
  scrubMs: 86_400_000,
  scrubBytesPerSecond: 4 << 20,
  checkpointEntries: 5_000,
  checkpointBytes: 4 << 20,
  keepEntries: 5_000,
  keepBytes: 4 << 20,
  segmentBytes: 16 << 20,
  progressIntervalMs: 600_000,
  valueCacheBytes: defaultCacheBytes,
  transferBytesPerSecond: 64 << 20,
  transferPartBytes: 256 << 10,
  catchUpBytes: 64 << 20,
  retentionMs: 0,
  timeMarkMs: 1_000,
  tokenTtlMs: 300_000,
};
