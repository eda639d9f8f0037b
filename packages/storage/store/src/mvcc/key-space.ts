import { type Bytes, emptyBytes } from '@trireme/base';
import type {
  Header,
  KeySpaceHash,
  KvEvent,
  RangeRequest,
  RangeResponse,
  Revision,
  WatchRequest,
} from '@trireme/ports';
import { SpaceAudit } from './audit.ts';
import { type Command, type CommandOutcome, runCommand } from './command.ts';
import type { Leases } from './leases.ts';
import type { Marks } from './marks.ts';
import { type RangeRead, readRange, startRange } from './range.ts';
import { recordHeadBytes } from './record.ts';
import { SpaceBuilder } from './restore.ts';
import {
  checkReadRevision,
  emptySpace,
  eventOf,
  type KeySpaceMeta,
  pin,
  type Space,
  type SpaceOptions,
} from './space.ts';
import { SpaceHasher } from './space-hash.ts';
import { type GoneVersion, Sweeper, sweepLimit } from './sweep.ts';

/** A version's record with the name under which it is stored. */
export interface NamedRecord {
  readonly revision: Revision;
  readonly sub: number;
  readonly record: Bytes;
}

/**
 * A revisioned key space. Commands are applied in the order of the log, and members that applied the same commands are
 * equal. It is synchronous and pure. The numbers of all versions are in memory; values are only if they are not stored
 * yet or were used lately. Other values are read through `SpaceOptions.stored`.
 */
export interface KeySpace {
  readonly revision: Revision;
  readonly compactRevision: Revision;
  /** Bytes of keys and values of all versions. */
  readonly sizeBytes: number;
  readonly keyCount: number;
  readonly versionCount: number;
  /** Bytes of the records in memory. */
  readonly cachedBytes: number;
  readonly leases: Leases;
  readonly marks: Marks;
  /** Applies a command that `checkTxn` has accepted. With a header, the result includes the full response. */
  apply(command: Command, header?: Header): CommandOutcome;
  /** Reads a range that `checkRange` has accepted. Throws `compacted` or `future-revision`. */
  range(request: RangeRequest, header: Header): RangeResponse;
  /** The same in steps. The revision must be pinned between them. */
  startRange(request: RangeRequest, header: Header): RangeRead;
  /** Keeps all versions that a read at `revision` can see, until the returned function is called. */
  pin(revision: Revision): () => void;
  /** Visits the versions that a revision created, with key text and id. The revision must not be compacted. */
  visitChange(revision: Revision, visit: (text: string, id: number) => void): void;
  typeOf(id: number): KvEvent['type'];
  /** Returns the watch event of a version. Reads its values, but not `known`, the version from an earlier call. */
  event(id: number, withPrevious: boolean, known?: KvEvent['kv'], cachedValue?: WatchRequest['cachedValue']): KvEvent;
  /** The records of the revisions (`after`, `upTo`]. They must not be stored yet. */
  records(after: Revision, upTo: Revision): Iterable<NamedRecord>;
  /** Tells that all versions up to `revision` are stored, so that they may be dropped from memory. */
  storedTo(revision: Revision): void;
  /**
   * Frees compacted versions, and looks at `maxVersions` at most. Returns false when nothing is left to do for now.
   */
  sweep(maxVersions: number, gone?: (version: GoneVersion) => void): boolean;
  /** There are compacted versions that no read needs. */
  readonly canSweep: boolean;
  /** There are no compacted versions. */
  readonly isSwept: boolean;
  meta(): KeySpaceMeta;
  /**
   * A hash over all readable versions at `revision`. Equal on equal members with the same compact revision, whether
   * they have swept or not.
   */
  hash(revision?: Revision): KeySpaceHash;
  /** The same in steps. The compact revision must be pinned between them. */
  startHash(revision?: Revision): SpaceHasher;
  /** Compares the stored records with memory. All versions up to `upTo` must be stored. */
  startAudit(upTo: Revision): SpaceAudit;
}

export function createKeySpace(options: SpaceOptions = {}): KeySpace {
  return faceOf(emptySpace({ revision: 1, compactRevision: 0, leases: emptyBytes }, options));
}

/** Builds a key space from stored records. `add` takes them in the order of (revision, sub). */
export interface KeySpaceBuilder {
  add(revision: Revision, sub: number, record: Bytes): void;
  finish(): KeySpace;
}

/** `gone`: called for each compacted version that is still stored. */
export function buildKeySpace(
  meta: KeySpaceMeta,
  options: SpaceOptions,
  gone?: (version: GoneVersion) => void,
): KeySpaceBuilder {
  const builder = new SpaceBuilder(meta, options, gone);
  return {
    add: (revision, sub, record) => builder.add(revision, sub, record),
    finish: () => faceOf(builder.finish()),
  };
}

function faceOf(space: Space): KeySpace {
  const sweeper = new Sweeper(space);
  const start = (request: RangeRequest, header: Header): RangeRead => {
    checkReadRevision(space, request.revision ?? 0);
    return startRange(space, request, request.revision || space.revision, header);
  };
  const startHash = (revision = space.revision): SpaceHasher => {
    checkReadRevision(space, revision);
    return new SpaceHasher(space, revision || space.revision);
  };
  return {
    get revision() {
      return space.revision;
    },
    get compactRevision() {
      return space.compactRevision;
    },
    get sizeBytes() {
      return space.sizeBytes;
    },
    get keyCount() {
      return space.keys.size;
    },
    get versionCount() {
      return space.versions.size;
    },
    get cachedBytes() {
      return space.cache.sizeBytes;
    },
    get canSweep() {
      return space.swept < sweepLimit(space);
    },
    get isSwept() {
      return space.swept >= space.compactRevision;
    },
    leases: space.leases,
    marks: space.marks,
    apply: (command, header) => runCommand(space, command, header),
    range(request, header) {
      checkReadRevision(space, request.revision ?? 0);
      return readRange(space, request, request.revision || space.revision, header);
    },
    startRange: start,
    pin: (revision) => pin(space, revision),
    visitChange: (revision, visit) => visitChange(space, revision, visit),
    typeOf: (id) => (space.versions.version(id) === 0 ? 'delete' : 'put'),
    event: (id, withPrevious, known, cachedValue) => eventOf(space, id, withPrevious, known, cachedValue),
    records: (after, upTo) => records(space, after, upTo),
    storedTo: (revision) => space.cache.storedTo(revision),
    sweep: (maxVersions, gone) => sweeper.sweep(maxVersions, gone),
    meta: () => ({
      revision: space.revision,
      compactRevision: space.compactRevision,
      leases: space.leases.packed(),
      marks: space.marks.all(),
    }),
    hash: (revision) => startHash(revision).step(Number.POSITIVE_INFINITY) as KeySpaceHash,
    startHash,
    startAudit: (upTo) => new SpaceAudit(space, upTo),
  };
}

function visitChange(space: Space, revision: Revision, visit: (text: string, id: number) => void): void {
  const { changes, versions, keyTable } = space;
  if (revision < space.compactRevision || !changes.has(revision)) return;
  const end = changes.end(revision);
  for (let place = changes.start(revision); place < end; place++) {
    const id = changes.idAt(place);
    visit(keyTable.get(versions.keyId(id)).text, id);
  }
}

function* records(space: Space, after: Revision, upTo: Revision): Iterable<NamedRecord> {
  const { changes, versions, keyTable, cache, handout } = space;
  for (let revision = Math.max(after + 1, changes.first); revision <= Math.min(upTo, changes.last); revision++) {
    const end = changes.end(revision);
    for (let place = changes.start(revision); place < end; place++) {
      const id = changes.idAt(place);
      const found = cache.find(versions.place(id));
      if (!found) throw new Error(`version ${revision} is neither in memory nor stored`);
      const { length } = keyTable.get(versions.keyId(id)).text;
      const size = recordHeadBytes + length + versions.valueLength(id);
      yield { revision, sub: versions.sub(id), record: handout.copy(found.bytes, found.at, found.at + size) };
    }
  }
}
