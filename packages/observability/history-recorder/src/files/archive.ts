import { CodedError, hasCode, messageOf } from '@trireme/base';
import type { DiskFile } from '@trireme/ports';
import type { HistoryDeps, HistoryLimits, SegmentStart } from '../ports.ts';
import { Segment } from './segment.ts';
import { compareStarts, expiredSpans, spansOf } from './timeline.ts';

const suffix = '.history';
const draftSuffix = '.draft';

/** The history leaves this much of the file system to the store, and gives up its own files for it. */
const reserveBytes = 256 * 2 ** 20;

const nameOf = ({ era, fromRevision }: SegmentStart): string => `${era}-${fromRevision}${suffix}`;

/** The segments on disk, within the limits. */
export class Archive {
  /** Sorted by era and revision. Replaced and never changed, so readers can keep it. Only the last can be open. */
  segments: readonly Segment[] = [];
  readonly #deps: HistoryDeps;
  readonly #limits: HistoryLimits;
  #drafts = 0;

  constructor(deps: HistoryDeps, limits: HistoryLimits) {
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

  /** Removes the oldest segments until `bytes` more fit. Keeps the last one. Throws if the disk stays too full. */
  async makeRoom(bytes: number): Promise<void> {
    let missing = await this.#missingOnDisk(bytes);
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

  async #missingOnDisk(bytes: number): Promise<number> {
    return reserveBytes + bytes - ((await this.#deps.freeBytes?.()) ?? Number.POSITIVE_INFINITY);
  }

  #insert(segment: Segment): void {
    this.segments = [...this.segments, segment].sort((a, b) => compareStarts(a.info, b.info));
  }
}
