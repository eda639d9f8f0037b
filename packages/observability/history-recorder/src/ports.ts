import type { Bytes } from '@trireme/base';
import type { Disk, Kv, Logger, Time, WatchRequest } from '@trireme/ports';

export interface HistoryLimits {
  readonly maxAgeMs: number;
  readonly maxBytes: number;
}

export const defaultHistoryLimits: HistoryLimits = { maxAgeMs: 7 * 86_400_000, maxBytes: 512 * 2 ** 20 };

/** Synchronous, because a block takes about a millisecond. */
export interface Codec {
  compress(bytes: Bytes): Bytes;
  /** Throws `damaged` if the bytes are. */
  decompress(bytes: Bytes): Bytes;
  checksum(bytes: Bytes): number;
}

export interface HistoryFiles {
  /** A directory that only the history uses. */
  readonly disk: Disk;
  readonly codec: Codec;
  /** The free space of the file system. Absent: unlimited. */
  readonly freeBytes?: (() => Promise<number>) | undefined;
}

/** The encryption of the store's values. The history keeps values as the store has them. */
export interface HistoryCipher {
  /** Undefined if the key is missing. */
  decrypt(key: string, value: Bytes): Promise<Bytes | undefined>;
  /** The decrypted value of a version, if a cache has it. */
  cached?(key: string, revision: number): Bytes | undefined;
  /** Names the key for new values of a resource. Empty: they are not encrypted. */
  keyOf(resource: string): string;
  /** The value under the key for new values. The same bytes if it has that key or cannot be decrypted. */
  encryptAgain(key: string, value: Bytes): Promise<Bytes>;
}

export interface SegmentStart {
  /** Revisions compare only within an era. A restore of the store begins a later one. */
  readonly era: number;
  /** The revision and the time of the snapshot. */
  readonly fromRevision: number;
  readonly sinceMs: number;
  /** The namespaces that the segment leaves out, because they took too much of the history. */
  readonly lacking?: readonly string[] | undefined;
}

export interface SegmentInfo extends SegmentStart {
  readonly toRevision: number;
  readonly untilMs: number;
  readonly bytes: number;
}

/** The history of another member. */
export interface HistoryPeer {
  readonly name: string;
  segments(): Promise<readonly SegmentInfo[]>;
  /** Some bytes of a segment from `offset` on. Rejects if the segment is gone. */
  read(segment: SegmentInfo, offset: number): Promise<Bytes>;
}

export interface HistoryDeps extends HistoryFiles {
  /** Without decryption. */
  readonly kv: Kv;
  readonly time: Time;
  readonly logger: Logger;
  readonly cipher?: HistoryCipher | undefined;
  readonly cachedValue?: WatchRequest['cachedValue'];
  /** Absent: gaps stay. */
  readonly peers?: (() => Promise<readonly HistoryPeer[]>) | undefined;
  /** Called between the pieces of long work, so that other events run. */
  readonly pause?: (() => Promise<void>) | undefined;
}
