import type { Bytes } from '@trireme/base';
import { type Block, decodeRows, type Part, type Row } from '../files/block.ts';
import type { Segment } from '../files/segment.ts';
import type { Span } from '../files/timeline.ts';
import { isLacking, keyOf } from '../keys.ts';
import type { HistoryDeps } from '../ports.ts';
import type { Forgotten } from '../record/forgotten.ts';
import type { ReadCache } from './read-cache.ts';

export interface ViewDeps extends Pick<HistoryDeps, 'codec' | 'cipher' | 'pause'> {
  readonly cache: ReadCache;
  readonly forgotten: Forgotten;
  onDamage(segment: Segment, error: unknown): void;
}

/** Estimates of the memory that decoded forms take. */
const rowBytes = 350;
const countsBytes = 150;

/** A segment as it was when a read began. */
export class SegmentView {
  readonly span: Span;
  readonly #deps: ViewDeps;
  readonly #segment: Segment;
  readonly #openBlocks: readonly Block[] | undefined;
  readonly #pending: readonly Row[];

  constructor(deps: ViewDeps, segment: Segment, span: Span, pending: readonly Row[]) {
    this.span = span;
    this.#deps = deps;
    this.#segment = segment;
    this.#openBlocks = segment.openBlocks;
    this.#pending = span.lacking ? pending.filter((row) => !isLacking(span, row)) : pending;
  }

  /** The changes after the last block. */
  get pending(): readonly Row[] {
    return this.#remembered(this.#pending);
  }

  async blocks(): Promise<readonly Block[]> {
    const sizeOf = (blocks: readonly Block[]): number =>
      blocks.flatMap(({ parts }) => parts).reduce((sum, { counts }) => sum + (1 + counts.length) * countsBytes, 0);
    return (
      this.#openBlocks ??
      (await this.#deps.cache.get(this.#segment, () => this.#load(() => this.#segment.blocks()), sizeOf))
    );
  }

  async rows(part: Part): Promise<readonly Row[]> {
    const read = async () => decodeRows(this.#deps.codec, part, await this.#segment.read(part.offset, part.indexBytes));
    const rows = await this.#deps.cache.get(
      part,
      () => this.#load(read),
      ({ length }) => length * rowBytes,
    );
    return this.#deps.forgotten.resources.has(part.resource) ? this.#remembered(rows) : rows;
  }

  /** Calls `visit` for the rows of a resource up to a revision, oldest first. With `scope`, it may leave out other namespaces. */
  async visitRows(
    resource: string,
    scope: string | undefined,
    revision: number,
    visit: (row: Row) => void,
  ): Promise<void> {
    for (const { isSnapshot, firstRevision, parts } of await this.blocks()) {
      if (!isSnapshot && firstRevision > revision) break;
      const part = parts.find((each) => each.resource === resource);
      if (!part || (scope !== undefined && !part.counts.some(([own]) => own === scope))) continue;
      for (const row of await this.rows(part)) if (row.revision <= revision) visit(row);
    }
    for (const row of this.pending) if (row.resource === resource && row.revision <= revision) visit(row);
  }

  /** The JSON of each row. Undefined if it cannot be decrypted. */
  async values(rows: readonly Row[]): Promise<Map<Row, Bytes | undefined>> {
    const { codec, cipher } = this.#deps;
    const found = new Map<Row, Bytes | undefined>();
    for (const [part, own] of Map.groupBy(rows, ({ value }) => ('part' in value ? value.part : undefined))) {
      const all =
        part &&
        (await this.#load(async () =>
          codec.decompress(await this.#segment.read(part.offset + part.indexBytes, part.valueBytes)),
        ));
      for (const row of own) {
        // A copy, so that the memory of the part is freed.
        const stored = 'part' in row.value ? (all as Bytes).slice(row.value.start, row.value.end) : row.value;
        found.set(row, stored[0] === openBrace ? stored : await cipher?.decrypt(keyOf(row), stored));
      }
    }
    return found;
  }

  #remembered(rows: readonly Row[]): readonly Row[] {
    const { forgotten } = this.#deps;
    return forgotten.version === '' ? rows : rows.filter((row) => !forgotten.has(this.span, row));
  }

  async #load<T>(read: () => Promise<T>): Promise<T> {
    await this.#deps.pause?.();
    try {
      return await read();
    } catch (error) {
      this.#deps.onDamage(this.#segment, error);
      throw error;
    }
  }
}

const openBrace = 123;
