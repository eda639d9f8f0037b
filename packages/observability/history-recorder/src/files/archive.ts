import { CodedError, hasCode, messageOf } from '@trireme/base';
import type { DiskFile } from '@trireme/ports';
import { scopeOf } from '../keys.ts';
import type { HistoryDeps, HistoryLimits, SegmentStart } from '../ports.ts';
import { canJoin, chooseShortening } from './fair-share.ts';
import { type RowEdit, rewriteSegments } from './rewrite-segment.ts';
import { Segment } from './segment.ts';
import { compareStarts, expiredSpans, spansOf } from './timeline.ts';

const suffix = '.history';
const draftSuffix = '.draft';

/** The history leaves this much of the file system to the store, and gives up its own files for it. */
const reserveBytes = 256 * 2 ** 20;

const nameOf = ({ era, fromRevision }: SegmentStart): string => `${era}-${fromRevision}${suffix}`;

export interface ArchiveDeps extends HistoryDeps {
  /** True if the snapshot of `later` can hold objects that `earlier` no longer shows. */
  needsSnapshot(earlier: SegmentStart, later: SegmentStart): boolean;
}

/** The segments on disk, within the limits. */
export class Archive {
  /** Sorted by era and revision. Replaced and never changed, so readers can keep it. Only the last can be open. */
  segments: readonly Segment[] = [];
  readonly #deps: ArchiveDeps;
  readonly #limits: HistoryLimits;
  #drafts = 0;

  constructor(deps: ArchiveDeps, limits: HistoryLimits) {
    this.#deps = deps;
    this.#limits = limits;
  }

  get bytes(): number {
    return this.segments.reduce((sum, { info }) => sum + info.bytes, 0);
  }

  /** Opens the files. Removes drafts and files that are damaged beyond use. */
  async load(): Promise<void> {
    const { disk, codec, logger, pause } = this.#deps;
    await this.close();
    for (const name of await disk.list('.')) {
      if (name.endsWith(draftSuffix)) await disk.remove(name);
      if (!name.endsWith(suffix)) continue;
      const file = await disk.open(name, 'existing');
      try {
        this.#insert(await Segment.open(codec, file));
      } catch (error) {
        await file.close();
        if (!hasCode(error, 'damaged')) throw error;
        logger.log('warn', 'removed a damaged file of the history', { error: messageOf(error) });
        await disk.remove(name);
      }
      await pause?.();
    }
  }

  /**
   * Adds the segment that `write` makes in a new file, whole or not at all. It replaces a segment with the same start.
   * `onAdded` runs in the same step in which readers begin to see it.
   */
  async add(write: (file: DiskFile) => Promise<Segment>, onAdded?: () => void): Promise<Segment> {
    const { disk } = this.#deps;
    const draft = `${++this.#drafts}${draftSuffix}`;
    const file = await disk.open(draft, 'create');
    let segment: Segment;
    try {
      segment = await write(file);
      await segment.sync();
      await disk.rename(draft, nameOf(segment.info));
    } catch (error) {
      await file.close();
      await disk.remove(draft);
      throw error;
    }
    const replaced = this.segments.find(({ info }) => compareStarts(info, segment.info) === 0);
    this.segments = this.segments.filter((each) => each !== replaced);
    this.#insert(segment);
    onAdded?.();
    await replaced?.release();
    await disk.syncDirectory('.');
    return segment;
  }

  async remove(segment: Segment): Promise<void> {
    if (!this.segments.includes(segment)) return;
    await this.#deps.disk.remove(nameOf(segment.info));
    this.segments = this.segments.filter((each) => each !== segment);
    await segment.release();
  }

  /** True if `bytes` more fit without a removal. */
  async hasRoom(bytes: number): Promise<boolean> {
    return this.bytes + bytes <= this.#limits.maxBytes && (await this.#missingOnDisk(bytes)) <= 0;
  }

  /**
   * Removes the oldest past of the largest namespace, or else the oldest segments, until `bytes` more fit. Keeps the last segment.
   * Throws if the disk stays too full.
   */
  async makeRoom(bytes: number): Promise<void> {
    let missing = await this.#missingOnDisk(bytes);
    while (missing <= 0 && this.bytes + bytes > this.#limits.maxBytes && (await this.#shortenLargestNamespace()));
    for (const oldest of this.segments.slice(0, -1)) {
      if (missing <= 0 && this.bytes + bytes <= this.#limits.maxBytes) break;
      await this.remove(oldest);
      missing -= oldest.info.bytes;
    }
    if (missing > 0)
      throw new CodedError('no-space', `the disk has less than ${reserveBytes / 2 ** 20} MiB free; free space on it`);
  }

  /** Keeps the last segment. */
  async removeExpired(): Promise<void> {
    const { segments } = this;
    const expired = expiredSpans(
      spansOf(segments.map(({ info }) => info)),
      this.#deps.time.now(),
      this.#limits.maxAgeMs,
    );
    for (const [i, segment] of segments.slice(0, -1).entries()) if (expired[i]) await this.remove(segment);
  }

  async close(): Promise<void> {
    const { segments } = this;
    this.segments = [];
    for (const segment of segments) await segment.release();
  }

  /** False if it has removed nothing. */
  async #shortenLargestNamespace(): Promise<boolean> {
    const chosen = await chooseShortening(this.segments, this.#limits);
    if (!chosen) return false;
    const { scope, segment } = chosen;
    const lacking = [...(segment.info.lacking ?? []), scope];
    const edit: RowEdit = {
      lacking,
      concerns: ({ counts }) => counts.some(([own]) => own === scope),
      apply: async (row) => (scopeOf(row) === scope ? undefined : row),
    };
    const earlier = this.segments[this.segments.indexOf(segment) - 1];
    const joins =
      earlier &&
      canJoin(earlier, segment, lacking, this.#limits) &&
      !this.#deps.needsSnapshot(earlier.info, segment.info);
    try {
      await this.add((file) => rewriteSegments(this.#deps, joins ? [earlier, segment] : [segment], edit, file));
    } catch (error) {
      if (hasCode(error, 'damaged') || hasCode(error, 'no-space')) return false;
      throw error;
    }
    if (joins) await this.remove(segment);
    else
      this.#deps.logger.log('info', 'the history is full: removed the oldest past of its largest namespace', {
        namespace: scope,
      });
    return true;
  }

  async #missingOnDisk(bytes: number): Promise<number> {
    return reserveBytes + bytes - ((await this.#deps.freeBytes?.()) ?? Number.POSITIVE_INFINITY);
  }

  #insert(segment: Segment): void {
    this.segments = [...this.segments, segment].sort((a, b) => compareStarts(a.info, b.info));
  }
}
