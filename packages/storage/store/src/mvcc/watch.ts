import type { KvEvent, Revision, WatchRequest, WatchResponse } from '@trireme/ports';
import { DamagedValueError } from './damaged-value.ts';
import { IntervalIndex } from './interval-index.ts';
import type { KeySpace } from './key-space.ts';
import { isInTextRange, isSingleKey, type TextRange, textRange } from './key-text.ts';

/** The most events that wait for a watcher. A slower one reads the rest from history. */
const maxBuffered = 1024;
/** The most revisions and events in one poll of history, so that it does not block the event loop. */
const maxRevisionsPerPoll = 4096;
const maxEventsPerPoll = 256;
const maxBytesPerPoll = 1 << 20;

/** A watch. `poll` returns the next response, or undefined; `wake` is called when polling again may return one. */
export interface Watcher {
  /** Throws `DamagedValueError`, and ends the watch, if an event's value is damaged here. */
  poll(): WatchResponse | undefined;
  /** More history must be read, which takes time: poll in a later turn. */
  readonly isBehind: boolean;
  requestProgress(): void;
  cancel(): void;
}

export interface WatchHub {
  watch(request: WatchRequest, wake: () => void): Watcher;
  /** Offers the newest revision to the watchers. */
  publish(revision: Revision): void;
  /** A newer key space replaced the old one. Everything up to `told` was published before. */
  resync(told: Revision): void;
  /** To be called after a compaction, so that watchers of compacted revisions learn of it. */
  wakeAll(): void;
  /** Sends progress to the watchers that asked for it. To be called at intervals. */
  progress(): void;
  readonly size: number;
}

class HubWatcher implements Watcher {
  readonly range: TextRange;
  readonly request: WatchRequest;
  readonly wake: () => void;
  readonly #space: () => KeySpace;
  readonly #onCancel: (watcher: HubWatcher) => void;
  /** The first revision that was neither returned nor buffered. */
  #next: Revision;
  /** All events up to the newest revision were returned or buffered. Otherwise they are read from history. */
  #synced = false;
  #buffer: KvEvent[] = [];
  #bufferRevision: Revision = 0;
  #created = false;
  #ended = false;
  #progressWanted = false;

  constructor(space: () => KeySpace, request: WatchRequest, wake: () => void, onCancel: (watcher: HubWatcher) => void) {
    // As in etcd, the empty key stands for the smallest one.
    this.request = request.key.length > 0 ? request : { ...request, key: new Uint8Array([0]) };
    this.range = textRange(this.request);
    this.wake = wake;
    this.#space = space;
    this.#onCancel = onCancel;
    const newest = space().revision;
    this.#next = request.startRevision || newest + 1;
    this.#synced = this.#next > newest;
  }

  get isBehind(): boolean {
    return this.#created && !this.#synced && this.#buffer.length === 0;
  }

  /** The watcher starts beyond the next revision, as when it resumes at a member that lags. */
  get isAhead(): boolean {
    return this.#next > this.#space().revision + 1;
  }

  poll(): WatchResponse | undefined {
    if (this.#ended) return undefined;
    if (!this.#created) {
      this.#created = true;
      return { type: 'created', revision: this.#space().revision };
    }
    const response = this.#takeBuffer() ?? this.#readHistory();
    if (response) return response;
    // A client resumes after the last progress, so an older revision would make it receive events twice.
    if (!this.#progressWanted || !this.#synced || this.isAhead) return undefined;
    this.#progressWanted = false;
    return { type: 'progress', revision: this.#space().revision };
  }

  /** Offers an event of `revision`. Its value is read only if the watcher wants it. */
  offer(revision: Revision, event: LazyEvent): void {
    if (!this.#synced || revision < this.#next) return;
    if (this.request.filters?.includes(`no-${event.type}`)) return;
    if (this.#buffer.length >= maxBuffered && revision !== this.#bufferRevision) {
      // The reader is too slow: keep the buffer, and read the rest from history.
      this.#readFrom(this.#bufferRevision + 1);
      return;
    }
    try {
      this.#buffer.push(event.read(this.request));
    } catch (error) {
      if (!(error instanceof DamagedValueError)) throw error;
      // The reader gets the error when it reaches this revision. Remove the revision's other events from the buffer.
      dropRevision(this.#buffer, revision);
      this.#bufferRevision = revision - 1;
      this.#readFrom(revision);
      return;
    }
    this.#bufferRevision = revision;
  }

  #readFrom(revision: Revision): void {
    this.#synced = false;
    this.#next = revision;
  }

  resync(told: Revision): void {
    if (this.#synced) this.#next = Math.max(this.#next, told + 1);
    this.#synced = false;
    this.wake();
  }

  requestProgress(): void {
    this.#progressWanted = true;
    this.wake();
  }

  cancel(): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#buffer = [];
    this.#onCancel(this);
  }

  #takeBuffer(): WatchResponse | undefined {
    if (this.#buffer.length === 0) return undefined;
    const events = this.#buffer;
    this.#buffer = [];
    return { type: 'events', revision: this.#bufferRevision, events };
  }

  #readHistory(): WatchResponse | undefined {
    if (this.#synced) return undefined;
    const space = this.#space();
    if (this.#next < space.compactRevision) {
      const { compactRevision } = space;
      this.cancel();
      return { type: 'compacted', compactRevision };
    }
    const events: KvEvent[] = [];
    let last = 0;
    let bytes = 0;
    const end = Math.min(space.revision, this.#next + maxRevisionsPerPoll - 1);
    while (this.#next <= end && events.length < maxEventsPerPoll && bytes < maxBytesPerPoll) {
      const revision = this.#next;
      try {
        space.visitChange(revision, (text, id) => {
          if (!this.#wants(text, space.typeOf(id))) return;
          const event = space.event(id, (this.request.prevKv ?? false) && revision > space.compactRevision);
          events.push(event);
          bytes += event.kv.value.length + (event.prevKv?.value.length ?? 0);
        });
      } catch (error) {
        // Return the events before the damaged one first.
        dropRevision(events, revision);
        if (!(error instanceof DamagedValueError) || events.length === 0) {
          this.cancel();
          throw error;
        }
        break;
      }
      last = events.at(-1)?.kv.modRevision ?? 0;
      this.#next += 1;
    }
    if (this.#next > space.revision) this.#synced = true;
    if (events.length > 0) return { type: 'events', revision: last, events };
    // No matching events so far: continue in another turn.
    if (!this.#synced) this.wake();
    return undefined;
  }

  #wants(text: string, type: KvEvent['type']): boolean {
    return !this.request.filters?.includes(`no-${type}`) && isInTextRange(this.range, text);
  }
}

function dropRevision(events: KvEvent[], revision: Revision): void {
  while (events.at(-1)?.kv.modRevision === revision) events.pop();
}

/** An event whose value is read when the first watcher wants it, and then shared by all. */
class LazyEvent {
  readonly type: KvEvent['type'];
  readonly #space: KeySpace;
  readonly #id: number;
  readonly #hasPrevious: boolean;
  #plain: KvEvent | undefined;
  #withPrevious: KvEvent | undefined;

  constructor(space: KeySpace, revision: Revision, id: number) {
    this.type = space.typeOf(id);
    this.#space = space;
    this.#id = id;
    this.#hasPrevious = revision > space.compactRevision;
  }

  read({ prevKv, cachedValue }: WatchRequest): KvEvent {
    if (prevKv && this.#hasPrevious) {
      this.#withPrevious ??= this.#space.event(this.#id, true, this.#plain?.kv, cachedValue);
      return this.#withPrevious;
    }
    this.#plain ??= this.#space.event(this.#id, false, this.#withPrevious?.kv);
    return this.#plain;
  }
}

/** `space` is called each time, because a snapshot replaces the key space. */
export function createWatchHub(space: () => KeySpace): WatchHub {
  const byKey = new Map<string, Set<HubWatcher>>();
  const ranges = new IntervalIndex<HubWatcher>();
  const all = new Set<HubWatcher>();
  /** Woken when the key space reaches them, even without an event: they may wait to report progress. */
  const ahead = new Set<HubWatcher>();
  const drop = (watcher: HubWatcher): void => {
    all.delete(watcher);
    ahead.delete(watcher);
    if (!isOfOneKey(watcher)) {
      ranges.remove(watcher.range, watcher);
      return;
    }
    const sameKey = byKey.get(watcher.range.from);
    if (sameKey?.delete(watcher) && sameKey.size === 0) byKey.delete(watcher.range.from);
  };
  return {
    get size() {
      return all.size;
    },
    watch(request, wake) {
      const watcher = new HubWatcher(space, request, wake, drop);
      all.add(watcher);
      if (watcher.isAhead) ahead.add(watcher);
      if (!isOfOneKey(watcher)) ranges.add(watcher.range, watcher);
      else {
        const sameKey = byKey.get(watcher.range.from);
        if (sameKey) sameKey.add(watcher);
        else byKey.set(watcher.range.from, new Set([watcher]));
      }
      return watcher;
    },
    publish(revision) {
      if (all.size === 0) return;
      const told = new Set<HubWatcher>();
      const current = space();
      current.visitChange(revision, (text, id) => {
        const event = new LazyEvent(current, revision, id);
        const offer = (watcher: HubWatcher): void => {
          watcher.offer(revision, event);
          told.add(watcher);
        };
        byKey.get(text)?.forEach(offer);
        ranges.visit(text, offer);
      });
      for (const watcher of ahead) if (!watcher.isAhead && ahead.delete(watcher)) told.add(watcher);
      for (const watcher of told) watcher.wake();
    },
    resync(told) {
      for (const watcher of [...all]) watcher.resync(told);
      for (const watcher of all) if (watcher.isAhead) ahead.add(watcher);
    },
    wakeAll() {
      for (const watcher of [...all]) watcher.wake();
    },
    progress() {
      for (const watcher of all) if (watcher.request.progressNotify) watcher.requestProgress();
    },
  };
}

/** Watchers of a single key are found by that key. */
function isOfOneKey({ request }: HubWatcher): boolean {
  return isSingleKey(request);
}
