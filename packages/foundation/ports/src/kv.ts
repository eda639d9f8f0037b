import { type Bytes, CodedError } from '@trireme/base';
import type { CancelSignal } from './time.ts';

/**
 * The storage interface: an ordered key space with revisions and the semantics of etcd v3. Every change gets the next revision.
 * Reads can use an old revision, and watches can start at one, until it is compacted. Three implementations pass the same test
 * suite: in memory, the embedded Raft member, and any etcd v3 server over gRPC.
 */
export interface Kv {
  range(request: RangeRequest, options?: CallOptions): Promise<RangeResponse>;
  /** Applies `success` if all comparisons are true, otherwise `failure`, at one revision. */
  txn(request: TxnRequest, options?: CallOptions): Promise<TxnResponse>;
  /** Starts immediately. The first response of the stream is `created`. */
  watch(request: WatchRequest): WatchStream;
  leaseGrant(
    request: { readonly ttlSeconds: number; readonly id?: LeaseId },
    options?: CallOptions,
  ): Promise<LeaseStatus>;
  /** Deletes the lease and all keys attached to it, at one revision. */
  leaseRevoke(id: LeaseId, options?: CallOptions): Promise<void>;
  /** Renews the lease to the granted TTL. Throws `lease-not-found` if it has expired. */
  leaseKeepAlive(id: LeaseId, options?: CallOptions): Promise<LeaseStatus>;
  leaseTimeToLive(id: LeaseId, options?: CallOptions & { readonly keys?: boolean }): Promise<LeaseStatus>;
  leases(options?: CallOptions): Promise<readonly LeaseId[]>;
  /** Allows the store to delete history below `revision`. Reads and watches below it fail with `compacted`. */
  compact(revision: Revision, options?: CallOptions): Promise<void>;
  status(options?: CallOptions): Promise<KvStatus>;
}

/** The number of a change of the key space. An empty store has revision 1, as in etcd. Always below 2^53. */
export type Revision = number;
/** 64-bit, positive. 0n means no lease. */
export type LeaseId = bigint;

export interface CallOptions {
  /** Cancels the wait for an answer. A cancelled write may still happen. */
  readonly signal?: CancelSignal;
}

export interface KeyValue {
  readonly key: Bytes;
  readonly value: Bytes;
  readonly createRevision: Revision;
  readonly modRevision: Revision;
  /** 1 at creation, increased by each change. Starts at 1 again after a deletion. */
  readonly version: number;
  readonly lease: LeaseId;
}

/** The `clusterId` of our own store until a restore draws another. */
export const foundedClusterId = 0x7472_6972_656d_65n;

export interface Header {
  readonly clusterId: bigint;
  readonly memberId: bigint;
  /** The current revision at the time of the answer. */
  readonly revision: Revision;
  readonly raftTerm: number;
}

/**
 * Without `rangeEnd`, one key. If `rangeEnd` is a single zero byte, all keys from `key` on. Otherwise the keys in
 * [key, rangeEnd). `prefixEnd` computes the end for a prefix.
 */
export interface KeyRange {
  readonly key: Bytes;
  readonly rangeEnd?: Bytes | undefined;
}

export interface RangeRequest extends KeyRange {
  /** 0 or absent: no limit. */
  readonly limit?: number | undefined;
  /** 0 or absent: the newest revision. */
  readonly revision?: Revision | undefined;
  /** Reads the current state of this replica, which may be outdated. Default false: the read is linearizable. */
  readonly serializable?: boolean | undefined;
  readonly keysOnly?: boolean | undefined;
  readonly countOnly?: boolean | undefined;
  /** The caller does not need `count`, which may then lack keys beyond the limit. Saves a visit of the whole range. */
  readonly withoutCount?: boolean | undefined;
  readonly sort?:
    | { readonly by: 'key' | 'version' | 'create' | 'mod' | 'value'; readonly descending?: boolean }
    | undefined;
  readonly minModRevision?: Revision | undefined;
  readonly maxModRevision?: Revision | undefined;
  readonly minCreateRevision?: Revision | undefined;
  readonly maxCreateRevision?: Revision | undefined;
}

export interface RangeResponse {
  readonly header: Header;
  readonly kvs: readonly KeyValue[];
  /** The range has more keys than `limit`. */
  readonly more: boolean;
  /** The number of keys in the range, regardless of the limit. */
  readonly count: number;
}

export type Compare = KeyRange & { readonly result: 'equal' | 'not-equal' | 'greater' | 'less' } & (
    | { readonly target: 'version' | 'create' | 'mod'; readonly value: number }
    | { readonly target: 'value'; readonly value: Bytes }
    | { readonly target: 'lease'; readonly value: LeaseId }
  );

export type PutRequest = {
  readonly key: Bytes;
  readonly value: Bytes;
  readonly lease?: LeaseId | undefined;
  readonly prevKv?: boolean | undefined;
  /** Keeps the current value, or lease. Fails with `key-not-found` if the key does not exist. */
  readonly ignoreValue?: boolean | undefined;
  readonly ignoreLease?: boolean | undefined;
};

export interface DeleteRangeRequest extends KeyRange {
  readonly prevKv?: boolean | undefined;
}

export type Op =
  | { readonly type: 'range'; readonly request: RangeRequest }
  | { readonly type: 'put'; readonly request: PutRequest }
  | { readonly type: 'delete-range'; readonly request: DeleteRangeRequest }
  | { readonly type: 'txn'; readonly request: TxnRequest };

export type OpResponse =
  | { readonly type: 'range'; readonly response: RangeResponse }
  | { readonly type: 'put'; readonly response: { readonly prevKv?: KeyValue | undefined } }
  | {
      readonly type: 'delete-range';
      readonly response: { readonly deleted: number; readonly prevKvs: readonly KeyValue[] };
    }
  | { readonly type: 'txn'; readonly response: TxnResponse };

export interface TxnRequest {
  readonly compare?: readonly Compare[];
  /** A key may be put only once in one transaction (`duplicate-key`). */
  readonly success?: readonly Op[];
  readonly failure?: readonly Op[];
}

export interface TxnResponse {
  readonly header: Header;
  readonly succeeded: boolean;
  readonly responses: readonly OpResponse[];
}

export interface WatchRequest extends KeyRange {
  /** The first revision to send. 0 or absent: the next one. */
  readonly startRevision?: Revision | undefined;
  readonly prevKv?: boolean | undefined;
  /**
   * For `prevKv`: returns the value that a key had at this `modRevision`, if the caller has its exact bytes in memory. A store in the
   * same process then need not read it from disk.
   */
  readonly cachedValue?: ((key: Bytes, modRevision: Revision) => Bytes | undefined) | undefined;
  readonly filters?: readonly ('no-put' | 'no-delete')[] | undefined;
  /** Sends `progress` when there were no events for some time. */
  readonly progressNotify?: boolean | undefined;
}

export interface KvEvent {
  readonly type: 'put' | 'delete';
  /** For a delete: the key, modRevision of the deletion, and an empty value. */
  readonly kv: KeyValue;
  readonly prevKv?: KeyValue | undefined;
}

export type WatchResponse =
  | { readonly type: 'created'; readonly revision: Revision }
  /** All events of one or more whole revisions, in order; `revision` is the last. */
  | { readonly type: 'events'; readonly revision: Revision; readonly events: readonly KvEvent[] }
  /** All events up to `revision` have been delivered. */
  | { readonly type: 'progress'; readonly revision: Revision }
  /** The requested revision was compacted. The stream ends; list again, and watch from there. */
  | { readonly type: 'compacted'; readonly compactRevision: Revision };

/**
 * Delivers each event once, in revision order and without a gap, or ends with `compacted`. A slow reader does not need unbounded
 * memory, since the store reads old events from history. Has one reader; leaving the loop cancels the watch.
 */
export interface WatchStream extends AsyncIterable<WatchResponse> {
  cancel(): void;
  /** Requests a `progress` response after all events up to now. It waits until the store has reached `startRevision - 1`. */
  requestProgress(): void;
}

export interface LeaseStatus {
  readonly id: LeaseId;
  readonly grantedTtlSeconds: number;
  /** The remaining time; -1 if the lease does not exist. */
  readonly ttlSeconds: number;
  readonly keys?: readonly Bytes[] | undefined;
}

export interface KvStatus {
  readonly header: Header;
  /** 0n if no leader is known. */
  readonly leaderId: bigint;
  readonly raftIndex: number;
  readonly raftAppliedIndex: number;
  /** The size on disk, as far as it is known. */
  readonly dbSizeBytes: number;
  /** The size of the stored keys and values, which quotas limit. Absent if the server does not report it. */
  readonly dbSizeInUseBytes?: number | undefined;
  readonly compactRevision: Revision;
  readonly isLearner: boolean;
  /** The reason why there is no leader, if it is known, and how to repair that. */
  readonly waitsFor?: string | undefined;
}

export type KvErrorCode =
  | 'compacted'
  | 'future-revision'
  | 'no-space'
  /** There is no leader, or it has changed. A write may have happened. */
  | 'unavailable'
  | 'too-many-requests'
  | 'request-too-large'
  | 'too-many-operations'
  | 'lease-not-found'
  | 'lease-exists'
  | 'lease-ttl-too-large'
  | 'empty-key'
  | 'key-not-found'
  | 'duplicate-key'
  | 'value-provided'
  | 'lease-provided'
  | 'invalid-sort'
  /** The data for the answer is damaged on this member. Other members may have it. */
  | 'corrupt'
  | 'cancelled'
  | 'stopped';

/** The errors of `Kv`. After `unavailable` or `cancelled` the outcome of a write is unknown. */
export class KvError extends CodedError<KvErrorCode> {
  override readonly name = 'KvError';
}

/** The end of the range of all keys with this prefix; a single zero byte if no key can be above them. */
export function prefixEnd(prefix: Bytes): Uint8Array<ArrayBuffer> {
  const end = new Uint8Array(prefix);
  for (let i = end.length - 1; i >= 0; i--) {
    const byte = end[i] as number;
    if (byte < 0xff) {
      end[i] = byte + 1;
      return end.slice(0, i + 1);
    }
  }
  return new Uint8Array([0]);
}
