import { type Bytes, concatBytes, emptyBytes, fromUtf8, utf8 } from '@trireme/base';
import { type Place, scopeOf } from '../keys.ts';
import type { Codec } from '../ports.ts';

export interface ChangeFacts {
  readonly part: 'spec' | 'status' | 'metadata';
  readonly mark: 'rollout' | 'failure' | '';
  readonly apiVersion: string;
  readonly kind: string;
  readonly uid: string;
  readonly ownerUid: string;
}

export const noFacts: ChangeFacts = { part: 'spec', mark: '', apiVersion: '', kind: '', uid: '', ownerUid: '' };

/** One version of an object, or its deletion. */
export interface Row extends Place {
  readonly revision: number;
  /** Never less than that of an earlier revision in the same segment. */
  readonly timeMs: number;
  /** `present` is not a change: the object is in a snapshot, or was stored again with the same content. */
  readonly type: 'present' | 'created' | 'updated' | 'deleted';
  readonly facts: ChangeFacts;
  /** Empty if unknown. */
  readonly user: string;
  readonly manager: string;
  /** As the store had it, or its place among the values of a part. Empty for a deletion. */
  readonly value: Bytes | { readonly part: Part; readonly start: number; readonly end: number };
}

export type RowInMemory = Row & { readonly value: Bytes };

/**
 * The changes in one namespace. `statuses`, `rollouts` and `failures` are among `changes`. Files of 0.3 lack `rawBytes`, the
 * size of its rows before compression.
 */
export type Counts = [
  scope: string,
  changes: number,
  statuses: number,
  rollouts: number,
  failures: number,
  rawBytes?: number,
];

/** The rows of one resource in a block: their compressed index at `offset` of the file, then their compressed values. */
export interface Part {
  readonly resource: string;
  readonly offset: number;
  readonly indexBytes: number;
  readonly valueBytes: number;
  /** Has every namespace with a row. */
  readonly counts: readonly Counts[];
}

export interface BlockRange {
  readonly isSnapshot: boolean;
  /** With this block, the segment has all changes up to this revision and this time. */
  readonly toRevision: number;
  readonly untilMs: number;
}

export interface Block extends BlockRange {
  /** Of the first and the last row; 0 without rows. */
  readonly firstRevision: number;
  readonly firstMs: number;
  readonly lastMs: number;
  readonly rowCount: number;
  readonly parts: readonly Part[];
}

/** The offsets of the block's parts count from the start of `body`. */
export interface EncodedBlock {
  readonly block: Block;
  readonly body: Bytes;
}

export interface EncodedPart extends Pick<Part, 'resource' | 'counts'> {
  readonly index: Bytes;
  readonly values: Bytes;
}

/** Revision and time are differences to the previous row, which compress better. */
type StoredRow = [
  path: string,
  revision: number,
  timeMs: number,
  type: Row['type'],
  valueBytes: number,
  user: string,
  manager: string,
  part: ChangeFacts['part'],
  mark: ChangeFacts['mark'],
  apiVersion: string,
  kind: string,
  uid: string,
  ownerUid: string,
];

export function encodeBlock(codec: Codec, range: BlockRange, rows: readonly RowInMemory[]): EncodedBlock {
  const parts = [...Map.groupBy(rows, (row) => row.resource)].map(([resource, own]) =>
    encodePart(codec, resource, own),
  );
  const [first, last] = [rows[0], rows.at(-1)];
  const extent = { firstRevision: first?.revision ?? 0, firstMs: first?.timeMs ?? 0, lastMs: last?.timeMs ?? 0 };
  return joinParts({ ...range, ...extent, rowCount: rows.length }, parts);
}

export function joinParts(head: Omit<Block, 'parts'>, encoded: readonly EncodedPart[]): EncodedBlock {
  let end = 0;
  const parts = encoded.map(({ resource, counts, index, values }): Part => {
    const offset = end;
    end += index.length + values.length;
    return { resource, offset, indexBytes: index.length, valueBytes: values.length, counts };
  });
  return { block: { ...head, parts }, body: concatBytes(encoded.flatMap(({ index, values }) => [index, values])) };
}

export function encodePart(codec: Codec, resource: string, rows: readonly RowInMemory[]): EncodedPart {
  const stored = rows.map(({ path, revision, timeMs, type, value, user, manager, facts }, i): StoredRow => {
    const previous = rows[i - 1];
    const [revisionStep, timeStep] = [revision - (previous?.revision ?? 0), timeMs - (previous?.timeMs ?? 0)];
    const { part, mark, apiVersion, kind, uid, ownerUid } = facts;
    return [
      path,
      revisionStep,
      timeStep,
      type,
      value.length,
      user,
      manager,
      part,
      mark,
      apiVersion,
      kind,
      uid,
      ownerUid,
    ];
  });
  const values = concatBytes(rows.map(({ value }) => value));
  return {
    resource,
    counts: countRows(rows),
    index: codec.compress(utf8(JSON.stringify(stored))),
    values: values.length > 0 ? codec.compress(values) : emptyBytes,
  };
}

export function decodeRows(codec: Codec, part: Part, index: Bytes): Row[] {
  const { resource } = part;
  let [revision, timeMs, end] = [0, 0, 0];
  return (JSON.parse(fromUtf8(codec.decompress(index))) as StoredRow[]).map((stored) => {
    const [
      path,
      revisionStep,
      timeStep,
      type,
      valueBytes,
      user,
      manager,
      changed,
      mark,
      apiVersion,
      kind,
      uid,
      ownerUid,
    ] = stored;
    revision += revisionStep;
    timeMs += timeStep;
    end += valueBytes;
    const facts = type === 'present' ? noFacts : { part: changed, mark, apiVersion, kind, uid, ownerUid };
    return {
      resource,
      path,
      revision,
      timeMs,
      type,
      facts,
      user,
      manager,
      value: { part, start: end - valueBytes, end },
    };
  });
}

function countRows(rows: readonly RowInMemory[]): Counts[] {
  const byScope = new Map<string, Counts>();
  for (const row of rows) {
    const scope = scopeOf(row);
    let counts = byScope.get(scope);
    if (!counts) {
      counts = [scope, 0, 0, 0, 0];
      byScope.set(scope, counts);
    }
    counts[5] = (counts[5] ?? 0) + row.path.length + row.value.length;
    if (row.type === 'present') continue;
    counts[1]++;
    if (row.facts.part === 'status' && row.facts.mark === '') counts[2]++;
    if (row.facts.mark === 'rollout') counts[3]++;
    if (row.facts.mark === 'failure') counts[4]++;
  }
  return [...byScope.values()];
}
