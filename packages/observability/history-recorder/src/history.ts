import { Semaphore, TaskGroup } from '@trireme/async';
import { type Bytes, CodedError, hasCode, messageOf } from '@trireme/base';
import { sleep } from '@trireme/ports';
import { Archive } from './files/archive.ts';
import type { Segment } from './files/segment.ts';
import { compareStarts, coveredPeriods, type Period, type Span, spansOf } from './files/timeline.ts';
import type { Place } from './keys.ts';
import type { HistoryDeps, HistoryLimits, SegmentInfo, SegmentStart } from './ports.ts';
import type { ChangeFilter } from './read/change-filter.ts';
import { type Bucket, countActivity } from './read/count-activity.ts';
import { type ChangePage, findChanges, type PageRequest } from './read/find-changes.ts';
import { type PastMoment, type PastState, stateAt } from './read/past-state.ts';
import { ReadCache } from './read/read-cache.ts';
import { SegmentView } from './read/segment-view.ts';
import { storedEra } from './record/era.ts';
import { Forgotten } from './record/forgotten.ts';
import { Maintenance } from './record/maintenance.ts';
import { type Note, NotePublisher } from './record/notes.ts';
import { Recorder } from './record/recorder.ts';

export interface HistoryState {
  /** The periods that can be read, in order. Gaps are between them. */
  readonly periods: readonly Period[];
  readonly bytes: number;
  /** Why this member does not record now. */
  readonly problem: string | undefined;
}

/** Begins to record at once. Reads wait for the changes that were committed before them, or reject with `behind`. */
export function createHistory(deps: HistoryDeps, limits: HistoryLimits): History {
  return new History(deps, limits);
}

const maintainEveryMs = 10_000;
const fillEveryMs = 3_600_000;
/** After a start, the other members need this long to write the changes that this member missed. */
const fillDelayMs = 5000;
const chunkBytes = 2 ** 20;

export class History {
  readonly limits: HistoryLimits;
  readonly #deps: HistoryDeps;
  readonly #archive: Archive;
  readonly #forgotten = new Forgotten();
  readonly #cache: ReadCache;
  readonly #recorder: Recorder;
  readonly #maintenance: Maintenance;
  readonly #notes: NotePublisher;
  readonly #tasks: TaskGroup;
  /** A read can take tens of megabytes. */
  readonly #reading = new Semaphore(4);
  readonly #maintaining = new Semaphore(1);
  #fill = { atMs: Number.POSITIVE_INFINITY, retryMs: maintainEveryMs };

  constructor(deps: HistoryDeps, limits: HistoryLimits) {
    this.limits = limits;
    this.#deps = deps;
    this.#archive = new Archive({ ...deps, needsSnapshot: (a, b) => this.#forgotten.hasOrderBetween(a, b) }, limits);
    this.#cache = new ReadCache(deps.time);
    this.#notes = new NotePublisher(deps);
    const shared = { ...deps, archive: this.#archive, forgotten: this.#forgotten };
    this.#recorder = new Recorder({ ...shared, onBegin: () => this.#fillSoon() }, limits);
    this.#maintenance = new Maintenance(
      { ...shared, recorder: this.#recorder, onRewritten: () => this.#cache.clear() },
      limits,
    );
    this.#tasks = new TaskGroup((name, error) =>
      deps.logger.log('error', `${name} failed`, { error: messageOf(error) }),
    );
    this.#tasks.start('recording the history', (signal) => this.#recorder.run(signal));
    this.#tasks.start('maintaining the history', (signal) => this.#maintain(signal));
  }

  /** The era of the store. Undefined while this member does not record. */
  get era(): number | undefined {
    return this.#recorder.writer?.era;
  }

  /** Tells all members the author and the time of a write that this member served. */
  note(note: Note): void {
    this.#recorder.note(note);
    this.#notes.add(note);
  }

  /** The state as far as this member knows it, without a wait. */
  state(): HistoryState {
    const nowMs = Math.floor(this.#deps.time.now());
    const periods = coveredPeriods(this.#spans(), { sinceMs: nowMs - this.limits.maxAgeMs, untilMs: nowMs });
    return { periods, bytes: this.#archive.bytes, problem: this.#recorder.problem };
  }

  /** The end of the last period that leaves out this namespace, or any for ''. Undefined if there is none. */
  lacksUntilMs(namespace: string): number | undefined {
    const last = this.#spans().findLast(({ lacking }) =>
      namespace === '' ? lacking?.length : lacking?.includes(namespace),
    );
    return last && Math.min(last.untilMs, Math.floor(this.#deps.time.now()));
  }

  whenCurrent(): Promise<void> {
    return this.#recorder.whenCurrent();
  }

  /** Calls `read` with the objects at a moment, which are readable until it settles. Rejects with `unknown-moment`. */
  async at<T>(moment: PastMoment, read: (past: PastState) => Promise<T>): Promise<T> {
    const { writer } = this.#recorder;
    // The older past needs no quorum.
    const isWritten = writer && 'timeMs' in moment && moment.timeMs < writer.pending.floorMs;
    if (!isWritten) await this.whenCurrent();
    return await this.#read(async (views) => {
      const past = await stateAt(views, moment);
      const isOutside = 'timeMs' in moment && (moment.timeMs < this.#oldestMs || moment.timeMs > this.#deps.time.now());
      if (past && !isOutside) return await read(past);
      throw new CodedError('unknown-moment', 'the history does not have this moment');
    });
  }

  async changes(filter: ChangeFilter, page: PageRequest): Promise<ChangePage> {
    await this.whenCurrent();
    return await this.#read((views) =>
      findChanges(views, { ...filter, sinceMs: Math.max(filter.sinceMs, this.#oldestMs) }, page),
    );
  }

  async activity(filter: ChangeFilter, buckets: number): Promise<readonly Bucket[]> {
    await this.whenCurrent();
    return await this.#read((views) => countActivity(views, filter, buckets));
  }

  /**
   * Orders all members to forget the past of an object. They stop serving it at once, and remove it from their files within seconds.
   * Resolves when this member has done so.
   */
  async forget(place: Place): Promise<void> {
    const { kv } = this.#deps;
    await Forgotten.order(kv, place, await storedEra(kv), this.limits.maxAgeMs);
    await this.#forgotten.load(kv);
    await this.#maintaining.run(() => this.#maintenance.rewriteOutdated(this.#tasks.signal));
  }

  /** For other members. */
  async segments(): Promise<readonly SegmentInfo[]> {
    await this.#recorder.writer?.flush();
    return this.#archive.segments.map(({ info }) => info);
  }

  /** For other members: some bytes of a segment. Undefined if there is no such segment. */
  async readSegment(start: Omit<SegmentStart, 'sinceMs'>, offset: number): Promise<Bytes | undefined> {
    const segment = this.#archive.segments.find(({ info }) => compareStarts(info, { ...start, sinceMs: 0 }) === 0);
    segment?.retain();
    return await segment
      ?.read(offset, Math.max(0, Math.min(chunkBytes, segment.info.bytes - offset)))
      .finally(() => segment.release());
  }

  async stop(): Promise<void> {
    await Promise.all([this.#notes.stop(), this.#tasks.stop()]);
    this.#cache.clear();
    await this.#archive.close();
  }

  get #oldestMs(): number {
    return this.#deps.time.now() - this.limits.maxAgeMs;
  }

  #spans(): readonly Span[] {
    const infos: Span[] = this.#archive.segments.map(({ info }) => info);
    const { writer } = this.#recorder;
    const last = writer && infos.pop();
    if (last) infos.push({ ...last, toRevision: writer.revision, untilMs: Number.POSITIVE_INFINITY });
    return spansOf(infos);
  }

  #read<T>(read: (views: readonly SegmentView[]) => Promise<T>): Promise<T> {
    return this.#reading.run(async () => {
      const { segments } = this.#archive;
      const deps = { ...this.#deps, cache: this.#cache, forgotten: this.#forgotten, onDamage: this.#onDamage };
      const pending = this.#recorder.writer?.pending.rows() ?? [];
      const views = this.#spans().map(
        (span, i) => new SegmentView(deps, segments[i] as Segment, span, i === segments.length - 1 ? pending : []),
      );
      for (const segment of segments) segment.retain();
      try {
        return await read(views);
      } finally {
        if (!this.#tasks.signal.aborted) this.#cache.clearWhenIdle();
        await Promise.all(segments.map((segment) => segment.release()));
      }
    });
  }

  /** A damaged segment becomes a gap, which another member may fill. */
  readonly #onDamage = (segment: Segment, error: unknown): void => {
    if (!hasCode(error, 'damaged')) return;
    this.#deps.logger.log('warn', 'removing a damaged file of the history', { error: messageOf(error) });
    this.#tasks.start('removing a damaged file of the history', async () => {
      const isLast = (): boolean => segment === this.#archive.segments.at(-1);
      if (isLast()) await this.#recorder.writer?.cut();
      await this.#recorder.writing.run(async () => isLast() || this.#archive.remove(segment));
      this.#fillSoon();
    });
  };

  #fillSoon(): void {
    this.#fill = { atMs: this.#deps.time.monotonic() + fillDelayMs, retryMs: maintainEveryMs };
  }

  async #maintain(signal: AbortSignal): Promise<void> {
    const { time, logger } = this.#deps;
    for (;;) {
      await sleep(time, maintainEveryMs, signal);
      if (signal.aborted) return;
      try {
        await this.#maintaining.run(() => this.#maintainOnce(signal));
      } catch (error) {
        if (!signal.aborted)
          logger.log('warn', 'could not maintain the history, retrying', { error: messageOf(error) });
      }
    }
  }

  async #maintainOnce(signal: AbortSignal): Promise<void> {
    const { time } = this.#deps;
    if (!this.#recorder.isLoaded) return;
    await this.#maintenance.removeExpired();
    await this.#maintenance.rewriteOutdated(signal);
    const fill = this.#fill;
    if (!this.#recorder.writer || time.monotonic() < fill.atMs) return;
    const isComplete = await this.#maintenance.fillGaps(signal);
    fill.retryMs = isComplete ? fillEveryMs : Math.min(fillEveryMs, 2 * fill.retryMs);
    fill.atMs = time.monotonic() + fill.retryMs;
  }
}
