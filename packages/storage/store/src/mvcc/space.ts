import { type Bytes, createSortedKeys, emptyBytes, type SortedKeys } from '@trireme/base';
import { type KeyValue, KvError, type KvEvent, type Revision, type WatchRequest } from '@trireme/ports';
import { ChangeLog } from './change-log.ts';
import { type DamagedValue, DamagedValueError } from './damaged-value.ts';
import { type KeyEntry, KeyTable, keyBytes } from './key-table.ts';
import { unpackLeases } from './lease-list.ts';
import { createLeases, type Leases } from './leases.ts';
import { createMarks, type Marks } from './marks.ts';
import { isWhole, readHead, recordHeadBytes, type VersionFields } from './record.ts';
import { RecordCache } from './record-cache.ts';
import { type VersionRow, VersionTable } from './version-table.ts';

const chunkBytes = 8 << 10;
const largest = 2 << 10;

/**
 * Copies values for readers. Small values share a buffer of 8 KiB, because creating a buffer for each takes several
 * times as long. A reader that keeps a value keeps at most that buffer in memory.
 */
class Handout {
  #chunk = new Uint8Array(0);
  #used = 0;

  copy(bytes: Uint8Array, from: number, to: number): Uint8Array<ArrayBuffer> {
    const length = to - from;
    if (length > largest) return bytes.slice(from, to) as Uint8Array<ArrayBuffer>;
    if (this.#used + length > this.#chunk.length) {
      this.#chunk = new Uint8Array(chunkBytes);
      this.#used = 0;
    }
    const copy = new Uint8Array(this.#chunk.buffer, this.#used, length);
    copy.set(bytes.subarray(from, to));
    this.#used += length;
    return copy;
  }
}

/** Access to the stored records of a key space. */
export interface StoredRecords {
  /** The record stored under this name; undefined if there is none. */
  read(revision: Revision, sub: number): Bytes | undefined;
  /** Called when a requested value is damaged on disk. */
  damaged(value: DamagedValue): void;
}

/** The data of a key space, which commands, reads and the sweeper share. */
export interface Space {
  revision: Revision;
  compactRevision: Revision;
  /** Compacted versions are freed up to this revision. */
  swept: Revision;
  /** Bytes of keys and values of all versions. */
  sizeBytes: number;
  readonly keys: SortedKeys<KeyEntry>;
  readonly keyTable: KeyTable;
  readonly versions: VersionTable;
  readonly cache: RecordCache;
  readonly stored: StoredRecords;
  readonly handout: Handout;
  readonly leases: Leases;
  readonly marks: Marks;
  readonly changes: ChangeLog;
  /** The number of reads in progress at each revision. Versions that they can see are not swept. */
  readonly pins: Map<Revision, number>;
}

/** The state that is stored beside the versions. */
export interface KeySpaceMeta {
  readonly revision: Revision;
  readonly compactRevision: Revision;
  /** In the form that `unpackLeases` reads. */
  readonly leases: Bytes;
  /** [revision, Unix time in ms], oldest first. */
  readonly marks?: readonly (readonly [Revision, number])[] | undefined;
}

export interface SpaceOptions {
  readonly stored?: StoredRecords | undefined;
  /** The size of the cache, without records that are not stored yet. */
  readonly cacheBytes?: number | undefined;
  /** The size of a slab: the cache drops this much at a time. */
  readonly slabBytes?: number | undefined;
}

const nothingStored: StoredRecords = { read: () => undefined, damaged: () => undefined };
/**
 * Enough for about 100,000 small values. A read from disk takes a few microseconds: little for a get of one key, but a
 * range of 100 keys takes five times as long without the cache.
 */
export const defaultCacheBytes = 32 << 20;

/** `firstChange`: the oldest revision whose changes watches may read. */
export function emptySpace(meta: KeySpaceMeta, options: SpaceOptions, firstChange = meta.revision + 1): Space {
  const leases = createLeases();
  for (const { id, ttlSeconds } of unpackLeases(meta.leases)) leases.add(id, ttlSeconds);
  const { revision, compactRevision } = meta;
  return {
    revision,
    compactRevision,
    swept: compactRevision,
    sizeBytes: 0,
    keys: createSortedKeys(),
    keyTable: new KeyTable(),
    versions: new VersionTable(),
    // Without stored records, memory holds the only copy.
    cache: new RecordCache(
      options.stored ? (options.cacheBytes ?? defaultCacheBytes) : Number.MAX_VALUE,
      revision,
      options.slabBytes,
    ),
    stored: options.stored ?? nothingStored,
    handout: new Handout(),
    leases,
    marks: createMarks(meta.marks),
    changes: new ChangeLog(firstChange - 1),
    pins: new Map(),
  };
}

/** Throws if the store cannot be read at `revision`; 0 stands for the newest. */
export function checkReadRevision(space: Pick<Space, 'revision' | 'compactRevision'>, revision: Revision): void {
  if (revision > space.revision)
    throw new KvError('future-revision', `Revision ${revision} does not exist yet: the store is at ${space.revision}.`);
  if (revision > 0 && revision < space.compactRevision)
    throw new KvError('compacted', `Revision ${revision} was compacted at ${space.compactRevision}. Read a newer one.`);
}

/** Adds the newest version of a key. `entry`: the key's entry, if it exists. */
export function insertVersion(space: Space, text: string, entry: KeyEntry | undefined, fields: VersionFields): number {
  const place = space.cache.write(fields);
  const found = space.cache.find(place);
  const digest = found ? found.view.getInt32(found.at, true) : 0;
  const { modRevision, createRevision, version, lease, sub, value } = fields;
  return insertRow(space, text, entry, {
    modRevision,
    createRevision,
    version,
    lease,
    sub,
    digest,
    valueLength: value.length,
    place,
  });
}

export function insertRow(space: Space, text: string, known: KeyEntry | undefined, row: VersionRow): number {
  const { versions } = space;
  const entry = known ?? space.keyTable.add(text);
  if (!known) space.keys.insert(entry);
  const before = entry.newest;
  const id = versions.add(row, entry.id, before);
  entry.newest = id;
  if (before === 0) entry.oldest = id;
  space.sizeBytes += text.length + row.valueLength;
  space.leases.move(entry.text, before === 0 ? 0n : versions.lease(before), row.lease);
  return id;
}

/** Removes a version that no reader can see any more. */
export function freeVersion(space: Space, id: number): void {
  const { versions, keyTable } = space;
  const entry = keyTable.get(versions.keyId(id));
  space.sizeBytes -= entry.text.length + versions.valueLength(id);
  if (entry.newest === id) entry.newest = versions.older(id);
  if (entry.oldest === id) entry.oldest = versions.newer(id);
  versions.remove(id);
  if (entry.newest !== 0) return;
  space.keys.remove(entry.text);
  keyTable.remove(entry);
}

/** The newest version, or 0 if the key is deleted. */
export function liveVersion({ versions }: Space, entry: KeyEntry | undefined): number {
  return entry && versions.version(entry.newest) > 0 ? entry.newest : 0;
}

/** The version that a read at `revision` sees, or 0 if the key does not exist there. */
export function liveAt({ versions }: Space, entry: KeyEntry, revision: Revision): number {
  let id = entry.newest;
  while (id !== 0 && versions.mod(id) > revision) id = versions.older(id);
  return id !== 0 && versions.version(id) > 0 ? id : 0;
}

export function isCold(space: Space, id: number): boolean {
  return space.versions.valueLength(id) > 0 && space.cache.find(space.versions.place(id)) === undefined;
}

/** A view for comparisons only. It must not be returned to callers or kept. */
export function valueView(space: Space, id: number): Bytes {
  const length = space.versions.valueLength(id);
  if (length === 0) return emptyBytes;
  const found = space.cache.find(space.versions.place(id));
  if (!found) return storedValue(space, id, true);
  const at = found.at + recordHeadBytes + space.keyTable.get(space.versions.keyId(id)).text.length;
  return found.bytes.subarray(at, at + length);
}

/**
 * Returns a version for readers, as a copy that never changes. `keep`: a value read from disk is cached at once; else
 * only when it is read again.
 */
export function keyValue(space: Space, id: number, keep: boolean, withValue = true): KeyValue {
  const { versions } = space;
  const { text } = space.keyTable.get(versions.keyId(id));
  return {
    key: keyBytes(text),
    value: withValue ? ownValue(space, id, text.length, keep) : emptyBytes,
    createRevision: versions.create(id),
    modRevision: versions.mod(id),
    version: versions.version(id),
    lease: versions.lease(id),
  };
}

function ownValue(space: Space, id: number, keyLength: number, keep: boolean): Bytes {
  const length = space.versions.valueLength(id);
  if (length === 0) return emptyBytes;
  const found = space.cache.find(space.versions.place(id));
  if (!found) return storedValue(space, id, keep);
  const at = found.at + recordHeadBytes + keyLength;
  return space.handout.copy(found.bytes, at, at + length);
}

function storedValue(space: Space, id: number, keep: boolean): Bytes {
  const { versions } = space;
  const revision = versions.mod(id);
  const record = space.stored.read(revision, versions.sub(id));
  const head = record && readHead(record);
  if (!record || !head || head.digest !== versions.digest(id) || !isWhole(record, head)) {
    const key = keyBytes(space.keyTable.get(versions.keyId(id)).text);
    const damaged = { key, revision, sub: versions.sub(id) };
    space.stored.damaged(damaged);
    throw new DamagedValueError(damaged);
  }
  versions.setPlace(id, keep ? space.cache.admit(record) : space.cache.admitAgain(record, versions.place(id)));
  return record.subarray(recordHeadBytes + head.keyLength);
}

/** The previous version, or 0 if it is missing or a tombstone. */
function previousLive({ versions }: Space, id: number): number {
  const older = versions.older(id);
  return older !== 0 && versions.version(older) > 0 ? older : 0;
}

/** Returns the watch event of a version. `known`: the version from an earlier call, which saves a copy of its value. */
export function eventOf(
  space: Space,
  id: number,
  withPrevious: boolean,
  known?: KeyValue,
  cachedValue?: WatchRequest['cachedValue'],
): KvEvent {
  const type = space.versions.version(id) === 0 ? 'delete' : 'put';
  const kv = known ?? keyValue(space, id, false);
  const previous = withPrevious ? previousLive(space, id) : 0;
  if (previous === 0) return { type, kv };
  const value = cachedValue?.(kv.key, space.versions.mod(previous));
  const prevKv = keyValue(space, previous, false, value === undefined);
  return { type, kv, prevKv: value ? { ...prevKv, value } : prevKv };
}

/** Keeps all versions that are readable at `revision` until the returned function is called. */
export function pin({ pins }: Space, revision: Revision): () => void {
  let held = true;
  pins.set(revision, (pins.get(revision) ?? 0) + 1);
  return () => {
    if (!held) return;
    held = false;
    const left = (pins.get(revision) ?? 1) - 1;
    if (left === 0) pins.delete(revision);
    else pins.set(revision, left);
  };
}
