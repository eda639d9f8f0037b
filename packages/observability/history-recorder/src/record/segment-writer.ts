import type { Semaphore } from '@trireme/async';
import { hasCode } from '@trireme/base';
import type { Timer } from '@trireme/ports';
import type { Archive } from '../files/archive.ts';
import { encodeBlock } from '../files/block.ts';
import type { Segment } from '../files/segment.ts';
import { isLacking } from '../keys.ts';
import type { HistoryDeps, HistoryLimits, SegmentStart } from '../ports.ts';
import type { Forgotten } from './forgotten.ts';
import { PendingRows } from './pending-rows.ts';
import { clockToleranceMs, createSteadyClock } from './steady-clock.ts';
import { blockBytesOf, SnapshotTooLarge, writeSnapshot } from './write-snapshot.ts';

export interface SegmentWriterDeps extends HistoryDeps {
  readonly archive: Archive;
  readonly forgotten: Forgotten;
  readonly writing: Semaphore;
  readonly signal: AbortSignal;
  /** The writer takes nothing more, and `end` throws the cause. */
  onFailure(): void;
}

/** The store keeps changes for five minutes at least, so a crash loses none that were not written. */
const writeEveryMs = 60_000;
const syncEveryMs = 10_000;
/** With more blocks than this in memory, changes no longer wait for notes, and the watch waits for the disk. */
const maxPendingBlocks = 16;

/** Writes the changes of one run of the watch into the last segment, and begins a new segment when that is due. */
export class SegmentWriter {
  readonly pending = new PendingRows();
  era = 0;
  /** All changes up to this revision are pending or written. */
  revision = 0;
  /** The time for changes. */
  now: () => number;
  readonly #deps: SegmentWriterDeps;
  readonly #limits: HistoryLimits;
  readonly #blockBytes: number;
  /** When the store last answered. */
  #heardMs = 0;
  #syncedMs = 0;
  #writeAtBytes: number;
  #timer: Timer | undefined;
  #running: Promise<void> | undefined;
  #failure: { readonly cause: unknown } | undefined;

  constructor(deps: SegmentWriterDeps, limits: HistoryLimits) {
    this.#deps = deps;
    this.#limits = limits;
    this.now = createSteadyClock(deps.time, 0);
    this.#blockBytes = blockBytesOf(limits);
    this.#writeAtBytes = this.#blockBytes;
  }

  /** Continues the last segment if that is allowed and possible. Otherwise begins one at the present revision, after a gap. */
  begin(now: { readonly era: number; readonly revision: number }, mayContinue: boolean): Promise<void> {
    const { archive, time, writing } = this.#deps;
    return writing.run(async () => {
      const last = archive.segments.at(-1);
      // A segment gets this large only if the limit was lowered, or if no new one could begin.
      const isTooLarge = last !== undefined && last.info.bytes > 0.6 * this.#limits.maxBytes;
      if (!mayContinue || isTooLarge || last?.info.era !== now.era || !last.openBlocks)
        await this.#beginSegment({ era: now.era, fromRevision: now.revision, sinceMs: Math.floor(time.now()) });
      else await archive.makeRoom(0);
      const { info, openBlocks = [] } = this.#segment;
      this.era = info.era;
      this.revision = info.toRevision;
      this.#heardMs = info.untilMs;
      this.now = createSteadyClock(time, info.untilMs);
      this.pending.reset(
        info.toRevision,
        openBlocks.reduce((ms, { lastMs }) => Math.max(ms, lastMs), info.sinceMs),
      );
      this.#schedule();
    });
  }

  /** Notes that all changes up to `revision` were added. Returns a promise if the caller must wait for the disk. */
  advance(revision: number): Promise<void> | undefined {
    this.revision = Math.max(this.revision, revision);
    this.#heardMs = this.now();
    if (this.pending.bytes < this.#writeAtBytes) return undefined;
    this.#running ??= this.#guarded(() => this.#write('full blocks')).finally(() => {
      this.#running = undefined;
    });
    return this.#isOverfull ? this.#running : undefined;
  }

  /** Writes the changes that do not wait for a note. */
  flush(): Promise<void> {
    return this.#guarded(() => this.#write('ready'));
  }

  /** As `flush`, and then begins a new segment, if the written changes reach `revision`. */
  cut(revision = 0): Promise<void> {
    return this.#guarded(async () => {
      await this.#write('ready');
      const { fromRevision, toRevision } = this.#segment.info;
      if (toRevision >= revision && (revision === 0 || fromRevision < revision)) await this.#continueInNewSegment();
    });
  }

  /** Changes that wait for a note are left to the next writer, which reads them from the store again. */
  async end(): Promise<void> {
    const hasBegun = this.#timer !== undefined;
    this.#timer?.cancel();
    this.#timer = undefined;
    if (hasBegun) await this.#guarded(() => this.#write('ready'));
    const failure = this.#failure;
    this.#failure ??= { cause: undefined };
    if (failure) throw failure.cause;
  }

  get #segment(): Segment {
    return this.#deps.archive.segments.at(-1) as Segment;
  }

  get #isOverfull(): boolean {
    return this.pending.bytes > maxPendingBlocks * this.#blockBytes;
  }

  #schedule(): void {
    this.#timer = this.#deps.time.after(writeEveryMs, () => {
      this.#schedule();
      void this.flush();
    });
  }

  #guarded(work: () => Promise<void>): Promise<void> {
    return this.#deps.writing.run(async () => {
      if (this.#failure) return;
      try {
        await work();
      } catch (cause) {
        this.#failure = { cause };
        this.#deps.onFailure();
        // The store needs the space more.
        const { archive } = this.#deps;
        const [oldest, next] = archive.segments;
        if (hasCode(cause, 'no-space') && oldest && next) await archive.remove(oldest).catch(() => undefined);
      }
    });
  }

  async #write(which: 'full blocks' | 'ready'): Promise<void> {
    const { time, signal } = this.#deps;
    let left = this.pending.length;
    do {
      const waitsForNotes = !this.#isOverfull;
      const count = this.pending.countReady(
        waitsForNotes ? time.monotonic() : Number.POSITIVE_INFINITY,
        this.#blockBytes,
      );
      if (count === 0 && this.pending.length > 0) break;
      await this.#writeBlock(count);
      left -= count;
      if (!signal.aborted && this.#isSegmentFull()) await this.#continueInNewSegment();
    } while (which === 'full blocks' ? this.pending.bytes >= this.#blockBytes : left > 0);
    this.#writeAtBytes = Math.max(this.#blockBytes, this.pending.bytes + this.#blockBytes / 2);
    if (which === 'full blocks' && time.monotonic() - this.#syncedMs < syncEveryMs) return;
    await this.#segment.sync();
    this.#syncedMs = time.monotonic();
  }

  async #writeBlock(count: number): Promise<void> {
    const { codec, archive, forgotten } = this.#deps;
    const rows = this.pending.rows(count);
    const last = rows.at(-1);
    const lastMs = last?.timeMs ?? this.pending.floorMs;
    const isAll = count === this.pending.length;
    const toRevision = isAll || !last ? this.revision : last.revision;
    if (toRevision === this.#segment.info.toRevision) return;
    const untilMs = isAll ? Math.max(lastMs, Math.floor(this.#heardMs)) : lastMs;
    const { info } = this.#segment;
    const kept = rows.filter((row) => !forgotten.has(info, row) && !isLacking(info, row));
    const encoded = encodeBlock(codec, { isSnapshot: false, toRevision, untilMs }, kept);
    const publish = await this.#segment.append(encoded, (bytes) => archive.makeRoom(bytes));
    // In one step, so that readers see each row once.
    publish();
    this.pending.drop(count, toRevision);
    this.pending.floorMs = lastMs;
  }

  /** A segment is the unit of removal, and a read goes through its rows. But each new one costs a snapshot. */
  #isSegmentFull(): boolean {
    const { maxBytes, maxAgeMs } = this.#limits;
    const { info, openBlocks = [] } = this.#segment;
    const snapshot = { bytes: 0, rows: 0 };
    let rows = 0;
    for (const { isSnapshot, rowCount, parts } of openBlocks) {
      if (!isSnapshot) rows += rowCount;
      else {
        snapshot.rows += rowCount;
        snapshot.bytes += parts.reduce((sum, part) => sum + part.indexBytes + part.valueBytes, 0);
      }
    }
    return (
      this.#hasClockGoneBack ||
      info.bytes - snapshot.bytes >= Math.max(maxBytes / 32, Math.min(4 * snapshot.bytes, maxBytes / 8)) ||
      rows >= Math.max(50_000, 5 * snapshot.rows) ||
      info.untilMs - info.sinceMs >= maxAgeMs / 7
    );
  }

  get #hasClockGoneBack(): boolean {
    return this.now() < this.pending.floorMs - clockToleranceMs;
  }

  async #continueInNewSegment(): Promise<void> {
    const { era, fromRevision, toRevision, untilMs } = this.#segment.info;
    if (toRevision === fromRevision) return;
    // The note of the next change may have a slightly earlier time than the last answer of the store.
    const sinceMs = this.#hasClockGoneBack ? Math.floor(this.now()) : Math.max(this.pending.floorMs, untilMs - 1000);
    await this.#beginSegment({ era, fromRevision: toRevision, sinceMs });
  }

  async #beginSegment(start: SegmentStart): Promise<void> {
    const { archive, logger } = this.#deps;
    try {
      await archive.add(
        (file) => writeSnapshot(this.#deps, this.#limits, start, file),
        () => {
          this.pending.floorMs = start.sinceMs;
        },
      );
    } catch (error) {
      const namespace = error instanceof SnapshotTooLarge ? error.namespace : undefined;
      if (namespace === undefined) throw error;
      logger.log('warn', 'the history leaves out a namespace that is too large; raise --history-max-size', {
        namespace,
      });
      return await this.#beginSegment({ ...start, lacking: [...(start.lacking ?? []), namespace] });
    }
    for (const earlier of archive.segments.slice(0, -1)) await earlier.finish();
    await archive.makeRoom(0);
  }
}
