import type { DiskFile } from '@trireme/ports';
import type { HistoryDeps } from '../ports.ts';
import {
  type Block,
  decodeRows,
  type EncodedPart,
  encodePart,
  joinParts,
  type Part,
  type RowInMemory,
} from './block.ts';
import { Segment } from './segment.ts';

export interface RowEdit {
  /** The namespaces that the copy lacks. Default: those that the original lacks. */
  readonly lacking?: readonly string[];
  concerns(part: Part): boolean;
  /** The row to keep in its place: the same one if nothing changes, undefined to remove it. */
  apply(row: RowInMemory): Promise<RowInMemory | undefined>;
}

type Deps = Pick<HistoryDeps, 'codec' | 'pause'>;

/** True if `rewriteSegments` would change a row. */
export async function needsRewrite(deps: Deps, segment: Segment, edit: RowEdit): Promise<boolean> {
  for (const { parts } of await segment.blocks()) {
    for (const part of parts.filter(edit.concerns)) {
      for (const row of rowsOf(deps, part, await readPart(segment, part)))
        if ((await edit.apply(row)) !== row) return true;
      await deps.pause?.();
    }
  }
  return false;
}

/**
 * Copies consecutive segments into `file` as one, with edited rows and only the first snapshot. The copy of an open segment is open.
 */
export async function rewriteSegments(
  deps: Deps,
  [first, ...later]: readonly [Segment, ...Segment[]],
  edit: RowEdit,
  file: DiskFile,
): Promise<Segment> {
  const copy = await Segment.create(deps.codec, file, { ...first.info, lacking: edit.lacking ?? first.info.lacking });
  await copyBlocks(deps, first, await first.blocks(), edit, copy);
  for (const segment of later) {
    const changes = (await segment.blocks()).filter(({ isSnapshot }) => !isSnapshot);
    await copyBlocks(deps, segment, changes, edit, copy);
  }
  if (!first.openBlocks) await copy.finish();
  return copy;
}

async function copyBlocks(
  deps: Deps,
  segment: Segment,
  blocks: readonly Block[],
  edit: RowEdit,
  copy: Segment,
): Promise<void> {
  for (const block of blocks) {
    const parts: EncodedPart[] = [];
    for (const part of block.parts) {
      const stored = await readPart(segment, part);
      if (!edit.concerns(part)) parts.push(stored);
      else {
        const rows = (await Promise.all(rowsOf(deps, part, stored).map(edit.apply))).filter((row) => row !== undefined);
        if (rows.length > 0) parts.push(encodePart(deps.codec, part.resource, rows));
      }
    }
    const isEmpty = parts.length === 0 && !block.isSnapshot;
    const head = isEmpty ? { ...block, firstRevision: 0, firstMs: 0, lastMs: 0, rowCount: 0 } : block;
    (await copy.append(joinParts(head, parts)))();
    await deps.pause?.();
  }
}

async function readPart(
  segment: Segment,
  { resource, counts, offset, indexBytes, valueBytes }: Part,
): Promise<EncodedPart> {
  const bytes = await segment.read(offset, indexBytes + valueBytes);
  return { resource, counts, index: bytes.subarray(0, indexBytes), values: bytes.subarray(indexBytes) };
}

function rowsOf({ codec }: Deps, part: Part, stored: EncodedPart): RowInMemory[] {
  const values = part.valueBytes > 0 ? codec.decompress(stored.values) : stored.values;
  return decodeRows(codec, part, stored.index).map((row) => {
    const { value } = row;
    return { ...row, value: 'part' in value ? values.subarray(value.start, value.end) : value };
  });
}
