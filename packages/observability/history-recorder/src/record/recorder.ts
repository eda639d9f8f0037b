import { Semaphore, withTimeout } from '@trireme/async';
import { type Bytes, CodedError, emptyBytes, fromUtf8, hasCode, messageOf, utf8 } from '@trireme/base';
import { type KvEvent, prefixEnd, sleep, type WatchStream } from '@trireme/ports';
import type { Archive } from '../files/archive.ts';
import { noFacts } from '../files/block.ts';
import { eraKey, forgottenPrefix, notesKey, ownPrefix, type Place, placeOf, registryPrefix } from '../keys.ts';
import type { HistoryDeps, HistoryLimits } from '../ports.ts';
import { type Description, describeChange } from './describe-change.ts';
import { agreeOnEra, parseEra } from './era.ts';
import type { Forgotten } from './forgotten.ts';
import { decodeNotes, type Note } from './notes.ts';
import { SegmentWriter } from './segment-writer.ts';

export interface RecorderDeps extends HistoryDeps {
  readonly archive: Archive;
  readonly forgotten: Forgotten;
  onBegin(): void;
}

const watched = { key: utf8(registryPrefix), rangeEnd: prefixEnd(utf8(ownPrefix)) };
const retry = { initialMs: 200, maxMs: 60_000 };
/** The store has no leader, or is busy. Reads wait for that. */
const passingCodes = ['unavailable', 'too-many-requests', 'stopped'];
const catchUpLimitMs = 10_000;
const openBrace = 123;

/** Follows the store's watch. After any failure it starts again from the last revision on disk. */
export class Recorder {
  /** Held by everything that writes segments. */
  readonly writing = new Semaphore(1);
  /** Undefined while it does not record. */
  writer: SegmentWriter | undefined;
  /** Why it does not record. */
  problem: string | undefined;
  /** True once the archive and the orders to forget were read. */
  isLoaded = false;
  readonly #deps: RecorderDeps;
  readonly #limits: HistoryLimits;
  readonly #waiters = new Set<() => void>();
  #stream: WatchStream | undefined;
  /** The writer that begins, which already takes notes. */
  #starting: SegmentWriter | undefined;
  #isCompacted = false;
  /** The last problem in the log. */
  #logged = '';

  constructor(deps: RecorderDeps, limits: HistoryLimits) {
    this.#deps = deps;
    this.#limits = limits;
  }

  async run(signal: AbortSignal): Promise<void> {
    const { time, logger } = this.#deps;
    signal.addEventListener('abort', () => this.#stream?.cancel());
    let delayMs = retry.initialMs;
    while (!signal.aborted) {
      try {
        await this.#record(signal);
        this.#logged = '';
        delayMs = retry.initialMs;
      } catch (error) {
        if (signal.aborted) return;
        const problem = messageOf(error);
        if (passingCodes.some((code) => hasCode(error, code))) delayMs = retry.initialMs;
        else {
          if (problem !== this.#logged) logger.log('warn', 'the history does not record, retrying', { error: problem });
          delayMs = problem === this.#logged ? Math.min(retry.maxMs, 2 * delayMs) : retry.initialMs;
          this.#logged = problem;
          this.problem = problem;
          this.#wake();
        }
      }
      await sleep(time, delayMs, signal);
    }
  }

  note(note: Note): void {
    this.#starting?.pending.note(note);
  }

  /** Resolves when the recorder has all changes that were committed before the call, or has failed. */
  async whenCurrent(): Promise<void> {
    const { kv, time } = this.#deps;
    const known = this.writer?.revision ?? 0;
    const { revision } = (await kv.range({ key: watched.key })).header;
    // The store was restored under the running server.
    if (revision < known) this.#stream?.cancel();
    const reached = Promise.withResolvers<void>();
    const check = (): void => {
      if (this.problem !== undefined || (this.writer?.revision ?? 0) >= revision) reached.resolve();
    };
    this.#waiters.add(check);
    check();
    this.#stream?.requestProgress();
    try {
      await withTimeout(time, catchUpLimitMs, reached.promise, () => {
        throw new CodedError('behind', 'the history of this member is catching up; try again');
      });
    } finally {
      this.#waiters.delete(check);
    }
  }

  async #record(signal: AbortSignal): Promise<void> {
    const { kv, archive, forgotten, cachedValue } = this.#deps;
    await forgotten.load(kv);
    if (!this.isLoaded) await archive.load();
    this.isLoaded = true;
    const onFailure = (): void => this.#stream?.cancel();
    const writer = new SegmentWriter({ ...this.#deps, signal, writing: this.writing, onFailure }, this.#limits);
    this.#starting = writer;
    try {
      const now = await agreeOnEra(this.#deps, archive.segments.at(-1)?.info);
      // Again, because the watch may begin after an order that came since.
      await forgotten.load(kv);
      await writer.begin(now, !this.#isCompacted);
      this.#isCompacted = false;
      if (signal.aborted) return;
      this.#stream = kv.watch({
        ...watched,
        startRevision: writer.revision + 1,
        prevKv: true,
        cachedValue,
        progressNotify: true,
      });
      this.writer = writer;
      this.problem = undefined;
      this.#deps.onBegin();
      this.#stream.requestProgress();
      await this.#follow(this.#stream, writer);
    } finally {
      this.#stream?.cancel();
      this.#stream = undefined;
      this.#starting = undefined;
      await writer.end().finally(() => {
        this.writer = undefined;
      });
    }
  }

  async #follow(stream: WatchStream, writer: SegmentWriter): Promise<void> {
    for await (const response of stream) {
      if (response.type === 'compacted') {
        this.#deps.logger.log(
          'warn',
          'the history has a gap: the store has compacted changes that this member missed',
          {},
        );
        this.#isCompacted = true;
        return;
      }
      if (response.type === 'created') continue;
      if (response.type === 'events') {
        const plain = response.events.some(isEncrypted) ? await this.#decrypt(response.events) : undefined;
        // No `await` from here to `advance`, so that a block has whole revisions.
        for (const event of response.events) if (!this.#take(event, writer, plain)) return;
      }
      const full = writer.advance(response.revision);
      if (this.#waiters.size > 0) this.#wake();
      if (full) await full;
    }
  }

  /** Maps the encrypted values of events to their content, or to undefined if the key is missing. */
  async #decrypt(events: readonly KvEvent[]): Promise<Map<Bytes, Bytes | undefined>> {
    const { cipher } = this.#deps;
    const versions = events
      .flatMap(({ kv, prevKv }) => (prevKv ? [kv, prevKv] : [kv]))
      .filter(({ value }) => isCiphertext(value))
      .map(({ key, value, modRevision }) => ({ key: fromUtf8(key), value, modRevision }));
    // Before the first `await`, the caches usually still have the previous versions.
    const plain = new Map(versions.map(({ key, value, modRevision }) => [value, cipher?.cached?.(key, modRevision)]));
    for (const { key, value, modRevision } of versions) {
      if (!plain.get(value))
        plain.set(value, cipher?.cached?.(key, modRevision) ?? (await cipher?.decrypt(key, value)));
    }
    return plain;
  }

  /** False if another era has begun. */
  #take(event: KvEvent, writer: SegmentWriter, plain: Map<Bytes, Bytes | undefined> | undefined): boolean {
    const key = fromUtf8(event.kv.key);
    const place = placeOf(key);
    if (place) this.#takeChange(place, event, writer, plain);
    else if (key === eraKey) return parseEra(event.kv.value)?.era === writer.era;
    else if (key === notesKey) for (const note of decodeNotes(event.kv.value)) writer.pending.note(note);
    else if (key.startsWith(forgottenPrefix) && event.type === 'put') this.#deps.forgotten.add(event.kv);
    return true;
  }

  #takeChange(
    { resource, path }: Place,
    { type: operation, kv, prevKv }: KvEvent,
    { pending, now }: SegmentWriter,
    plain: Map<Bytes, Bytes | undefined> | undefined,
  ): void {
    const { time } = this.#deps;
    const read = (value: Bytes | undefined) => (value && plain?.has(value) ? plain.get(value) : value);
    const isDeleted = operation === 'delete';
    const [before, after] = [read(prevKv?.value), isDeleted ? undefined : read(kv.value)];
    const described = (isDeleted ? before : after) ? describeSafely(resource, before, after) : noFacts;
    if (described === 'heartbeat') return;
    const isChange = typeof described !== 'string';
    pending.add({
      resource,
      path,
      revision: kv.modRevision,
      type: isDeleted ? 'deleted' : !isChange ? 'present' : kv.version === 1 ? 'created' : 'updated',
      facts: isChange ? described : noFacts,
      value: isDeleted ? emptyBytes : kv.value,
      seenMs: now(),
      seenMonotonicMs: time.monotonic(),
    });
  }

  #wake(): void {
    for (const check of this.#waiters) check();
  }
}

const isCiphertext = (value: Bytes): boolean => value.length > 0 && value[0] !== openBrace;

function isEncrypted({ kv, prevKv }: KvEvent): boolean {
  return isCiphertext(kv.value) || (prevKv !== undefined && isCiphertext(prevKv.value));
}

/** Any client of the store can write a value of an unexpected shape, which must not stop the recording. */
function describeSafely(resource: string, before: Bytes | undefined, after: Bytes | undefined): Description {
  try {
    return describeChange(resource, before, after);
  } catch {
    return noFacts;
  }
}
