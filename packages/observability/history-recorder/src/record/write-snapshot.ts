import { type Bytes, CodedError, concatBytes, fromUtf8, utf8 } from '@trireme/base';
import { type DiskFile, prefixEnd } from '@trireme/ports';
import type { Archive } from '../files/archive.ts';
import { encodeBlock, noFacts, type RowInMemory } from '../files/block.ts';
import { bytesByScope } from '../files/fair-share.ts';
import { Segment } from '../files/segment.ts';
import { isLacking, placeOf, registryPrefix } from '../keys.ts';
import type { HistoryDeps, HistoryLimits, SegmentStart } from '../ports.ts';
import type { Forgotten } from './forgotten.ts';

const pageSize = 250;

/** The size of a block before compression. To read one object, the values of its resource in the block are decompressed. */
export const blockBytesOf = ({ maxBytes }: HistoryLimits): number => Math.min(2 ** 20, maxBytes / 16);

export class SnapshotTooLarge extends CodedError {
  /** The namespace with a quarter of the snapshot or more. */
  readonly namespace: string | undefined;

  constructor({ info, openBlocks = [] }: Segment) {
    super('too-large', 'the objects need more than a third of its size; raise --history-max-size');
    const [scope, bytes = 0] = bytesByScope(openBlocks)[0] ?? [];
    this.namespace = scope && bytes >= info.bytes / 4 ? scope : undefined;
  }
}

/** Writes a new segment with all objects at the revision of `start`. */
export async function writeSnapshot(
  deps: HistoryDeps & { readonly archive: Archive; readonly forgotten: Forgotten; readonly signal: AbortSignal },
  limits: HistoryLimits,
  start: SegmentStart,
  file: DiskFile,
): Promise<Segment> {
  const { kv, codec, cipher, archive, forgotten, signal } = deps;
  const segment = await Segment.create(codec, file, start);
  let rows: RowInMemory[] = [];
  let bytes = 0;
  const write = async (isSnapshot: boolean): Promise<void> => {
    const encoded = encodeBlock(codec, { isSnapshot, toRevision: start.fromRevision, untilMs: start.sinceMs }, rows);
    [rows, bytes] = [[], 0];
    (await segment.append(encoded, (more) => archive.makeRoom(segment.info.bytes + more)))();
    // Two snapshots and the changes between them must fit.
    if (segment.info.bytes > limits.maxBytes / 3) throw new SnapshotTooLarge(segment);
  };
  let key: Bytes = utf8(registryPrefix);
  const rangeEnd = prefixEnd(key);
  for (;;) {
    const page = await kv.range(
      { key, rangeEnd, limit: pageSize, revision: start.fromRevision, withoutCount: true },
      { signal },
    );
    for (const { key: found, value: stored, modRevision: revision } of page.kvs) {
      const place = placeOf(fromUtf8(found));
      if (!place || isLacking(start, place)) continue;
      const { resource, path } = place;
      // The store may still have a value under a key that is about to be dropped.
      const value = cipher?.keyOf(resource) ? await cipher.encryptAgain(fromUtf8(found), stored) : stored;
      const row: RowInMemory = {
        resource,
        path,
        revision,
        timeMs: start.sinceMs,
        type: 'present',
        facts: noFacts,
        user: '',
        manager: '',
        value,
      };
      if (!forgotten.has(start, row)) rows.push(row);
      bytes += value.length;
      if (bytes >= blockBytesOf(limits)) await write(true);
    }
    const last = page.kvs.at(-1);
    if (!page.more || !last) break;
    key = concatBytes([last.key, new Uint8Array(1)]);
    await deps.pause?.();
  }
  await write(true);
  await write(false);
  return segment;
}
