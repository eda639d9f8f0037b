import { type Bytes, CodedError, concatBytes, emptyBytes, fromUtf8, invariant, utf8 } from '@trireme/base';
import type { DiskFile } from '@trireme/ports';
import type { Codec, SegmentInfo, SegmentStart } from '../ports.ts';
import type { Block, EncodedBlock } from './block.ts';
import { encodeFrame, readFrame, viewOf } from './frame.ts';

const format = 1;
/** The last eight bytes of a finished segment: the position of its table of blocks, and this number. */
const footerMark = 0x54524948;
const footerBytes = 8;

/**
 * One file: a header, a snapshot of all objects, and the changes after it. It needs no other file. A finished segment ends with a
 * table of its blocks, which is read on demand; the open one keeps that table in memory.
 */
export class Segment {
  info: SegmentInfo;
  /** The resources that have rows. */
  readonly resources = new Set<string>();
  /** Undefined once it is finished. Replaced and never changed, so readers can keep it. */
  openBlocks: readonly Block[] | undefined = [];
  readonly #codec: Codec;
  readonly #file: DiskFile;
  #users = 1;

  private constructor(codec: Codec, file: DiskFile, start: SegmentStart, bytes: number) {
    this.#codec = codec;
    this.#file = file;
    this.info = { ...startOf(start), toRevision: start.fromRevision, untilMs: start.sinceMs, bytes };
  }

  static async create(codec: Codec, file: DiskFile, start: SegmentStart): Promise<Segment> {
    const header = encodeFrame(codec, { format, ...startOf(start) }, emptyBytes);
    await file.write(0, header);
    return new Segment(codec, file, start, header.length);
  }

  /** Cuts off an unfinished file at its first damaged block. Throws `damaged` if that leaves no whole snapshot. */
  static async open(codec: Codec, file: DiskFile): Promise<Segment> {
    const size = await file.size();
    const header = await readFrame<SegmentStart & { format: number }>(codec, file, 0, size);
    if (header?.head.format !== format) throw new CodedError('damaged', `read ${file.path}: unknown header`);
    const segment = new Segment(codec, file, header.head, header.end);
    const table = await readTable(codec, file, size);
    if (table) {
      for (const block of table) segment.#include(block, size);
      segment.openBlocks = undefined;
      return segment;
    }
    for (;;) {
      const frame = await readFrame<Block>(codec, file, segment.info.bytes, size);
      if (!frame?.head.parts) break;
      segment.#add({ block: frame.head, body: frame.body }, frame.end);
    }
    // An empty block of changes follows each snapshot.
    if (segment.openBlocks?.at(-1)?.isSnapshot !== false)
      throw new CodedError('damaged', `read ${file.path}: the snapshot is incomplete`);
    if (segment.info.bytes < size) await file.truncate(segment.info.bytes);
    return segment;
  }

  /**
   * Writes a block, and returns the function that makes it a part of the segment. `makeRoom` gets the size of the write before it
   * happens. After a failure, the next write overwrites the remains.
   */
  async append(encoded: EncodedBlock, makeRoom?: (bytes: number) => Promise<void>): Promise<() => void> {
    const frame = encodeFrame(this.#codec, encoded.block, encoded.body);
    await makeRoom?.(frame.length);
    await this.#file.write(this.info.bytes, frame);
    return () => this.#add(encoded, this.info.bytes + frame.length);
  }

  /** Throws `damaged` unless all frames are intact. */
  async verify(): Promise<void> {
    const end = this.info.bytes - (this.openBlocks ? 0 : footerBytes);
    for (let offset = 0; offset < end; ) {
      const frame = await readFrame(this.#codec, this.#file, offset, end);
      if (!frame) throw new CodedError('damaged', `read ${this.#file.path}: damaged at byte ${offset}`);
      offset = frame.end;
    }
  }

  sync(): Promise<void> {
    return this.#file.sync();
  }

  async finish(): Promise<void> {
    if (!this.openBlocks) return;
    const footer = new Uint8Array(footerBytes);
    viewOf(footer).setUint32(0, this.info.bytes);
    viewOf(footer).setUint32(4, footerMark);
    const table = this.#codec.compress(utf8(JSON.stringify(this.openBlocks)));
    const tail = concatBytes([encodeFrame(this.#codec, {}, table), footer]);
    const bytes = this.info.bytes + tail.length;
    await this.#file.write(this.info.bytes, tail);
    await this.#file.truncate(bytes);
    await this.#file.sync();
    this.info = { ...this.info, bytes };
    this.openBlocks = undefined;
  }

  async blocks(): Promise<readonly Block[]> {
    const blocks = this.openBlocks ?? (await readTable(this.#codec, this.#file, this.info.bytes));
    if (!blocks) throw new CodedError('damaged', `read ${this.#file.path}: the table of blocks is damaged`);
    return blocks;
  }

  read(offset: number, length: number): Promise<Bytes> {
    return this.#file.read(offset, length);
  }

  /** Keeps the file readable until `release`, even if it is removed or replaced. */
  retain(): void {
    this.#users++;
  }

  async release(): Promise<void> {
    if (--this.#users === 0) await this.#file.close().catch(() => undefined);
  }

  #add({ block, body }: EncodedBlock, end: number): void {
    invariant(this.openBlocks, 'a finished segment takes no block');
    const parts = block.parts.map((part) => ({ ...part, offset: part.offset + end - body.length }));
    // Of blocks without rows, only the last says something.
    const kept = this.openBlocks.at(-1)?.rowCount === 0 ? this.openBlocks.slice(0, -1) : this.openBlocks;
    this.openBlocks = [...kept, { ...block, parts }];
    this.#include(block, end);
  }

  #include({ toRevision, untilMs, parts }: Block, bytes: number): void {
    this.info = { ...this.info, toRevision, untilMs, bytes };
    for (const { resource } of parts) this.resources.add(resource);
  }
}

function startOf({ era, fromRevision, sinceMs, lacking }: SegmentStart): SegmentStart {
  return { era, fromRevision, sinceMs, ...(lacking && { lacking }) };
}

async function readTable(codec: Codec, file: DiskFile, size: number): Promise<readonly Block[] | undefined> {
  const footer = viewOf(await file.read(size - footerBytes, footerBytes));
  if (footer.getUint32(4) !== footerMark) return undefined;
  const frame = await readFrame(codec, file, footer.getUint32(0), size);
  return frame?.end === size - footerBytes ? JSON.parse(fromUtf8(codec.decompress(frame.body))) : undefined;
}
