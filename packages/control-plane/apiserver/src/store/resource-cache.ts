import { statusErrors } from '@trireme/api-machinery';
import { createSortedKeys } from '@trireme/base';
import type { CacheEvent, CacheListener } from './cache-event.ts';
import type { Gap } from './earlier-events.ts';
import type { StoredObject } from './stored-object.ts';
import { Subscriptions, type Topic } from './subscriptions.ts';

/** All objects of one resource in key order, and the latest events. Only the feed writes to it. */
export interface ResourceCache {
  readonly prefix: string;
  readonly size: number;
  /** The size of all objects as they are stored. */
  readonly sizeBytes: number;
  /** Grows with every change. If it is equal, the content is equal. */
  readonly changeRevision: number;
  /** The changes that the watch of the store has delivered. */
  readonly eventCount: number;
  get(key: string): StoredObject | undefined;
  /**
   * The objects whose keys start with `prefix`, in key order, from the key `from` on, which has the same prefix. A copy, so the
   * cache may change while the caller reads it.
   */
  list(prefix: string, from?: string, limit?: number): readonly StoredObject[];
  /** The objects for which `read` returns `value`, in key order. The first call with a function builds its index, which stays. */
  listBy(read: Topic['read'], value: string): readonly StoredObject[];
  /** The length of `list` without a limit. Visits no object. */
  count(prefix: string, from?: string): number;
  /**
   * Calls `listener` for all events after `revision`, at once for past ones. Throws 410 if they are no longer
   * available. With a topic, events that it does not concern may be left out. Returns a function that ends the subscription.
   */
  subscribe(listener: CacheListener, revision: number, topic?: Topic): () => void;
  /** Ends all subscriptions. No listener has missed an event. */
  endWatches(): void;
}

/** The entry for one key. `text` is the key; an update replaces only `stored`. */
interface Slot {
  readonly text: string;
  stored: StoredObject;
}

/** Above this size the history has fewer events, but at least `fewestEvents`, so that clients can resume their watches. */
const historyLimitBytes = 32 * 1024 * 1024;
const fewestEvents = 100;

export class WritableResourceCache implements ResourceCache {
  readonly prefix: string;
  sizeBytes = 0;
  changeRevision = 0;
  eventCount = 0;
  readonly #historySize: number;
  readonly #subscriptions = new Subscriptions();
  #slots = new Map<string, Slot>();
  /** The same slots in key order. */
  #ordered = createSortedKeys<Slot>();
  readonly #indexes = new Map<Topic['read'], Map<string, Set<Slot>>>();
  #history: CacheEvent[] = [];
  #historyBytes = 0;
  /** The history may lack events up to this revision, included. */
  #compactRevision = 0;
  /** The history can be extended back to revisions above this one. */
  #unreachable = 0;

  /** `historySize`: the number of past events that are kept for new subscriptions; more with thousands of objects. */
  constructor(prefix: string, historySize: number) {
    this.prefix = prefix;
    this.#historySize = historySize;
  }

  get size(): number {
    return this.#slots.size;
  }

  get(key: string): StoredObject | undefined {
    return this.#slots.get(key)?.stored;
  }

  list(prefix: string, from = prefix, limit = Number.POSITIVE_INFINITY): readonly StoredObject[] {
    const found: StoredObject[] = [];
    this.#ordered.visit({ from, to: endOf(prefix) }, ({ stored }) => found.push(stored) < limit);
    return found;
  }

  listBy(read: Topic['read'], value: string): readonly StoredObject[] {
    let index = this.#indexes.get(read);
    if (!index) {
      index = new Map();
      for (const slot of this.#slots.values()) move(index, slot, undefined, read(slot.stored));
      this.#indexes.set(read, index);
    }
    return [...(index.get(value) ?? [])].map(({ stored }) => stored).sort((a, b) => (a.key < b.key ? -1 : 1));
  }

  count(prefix: string, from = prefix): number {
    return this.#ordered.count(from, endOf(prefix));
  }

  subscribe(listener: CacheListener, revision: number, topic?: Topic): () => void {
    if (revision < this.#compactRevision) {
      throw statusErrors.resourceExpired(`too old resource version: ${revision} (${this.#compactRevision})`);
    }
    for (const event of eventsAfter(this.#history, revision)) listener.event(event);
    return this.#subscriptions.add(listener, topic);
  }

  /** The events from before its list that the history lacks for a watch from `revision`. Undefined if there are none, or too many. */
  gapFor(revision: number): Gap | undefined {
    if (revision >= this.#compactRevision || revision <= this.#unreachable) return undefined;
    return {
      prefix: this.prefix,
      after: revision,
      until: this.#compactRevision,
      mostEvents: this.#historySize - this.#history.length,
    };
  }

  /** Without events, the gap is not offered again. */
  fill({ after, until }: Gap, events: readonly CacheEvent[] | undefined): void {
    if (until !== this.#compactRevision) return;
    if (!events) {
      this.#unreachable = after;
      return;
    }
    this.#history = [...events, ...this.#history];
    this.#historyBytes += events.reduce((sum, { stored }) => sum + stored.raw.length, 0);
    this.#compactRevision = after;
  }

  endWatches(): void {
    for (const listener of this.#subscriptions.takeAll()) listener.lost('ended');
  }

  put(stored: StoredObject): void {
    const slot = this.#slots.get(stored.key);
    const before = slot?.stored;
    if (slot) slot.stored = stored;
    this.#reindex(slot ?? this.#add(stored), before, stored);
    this.sizeBytes += stored.raw.length - (before?.raw.length ?? 0);
    this.#publish({ type: before ? 'MODIFIED' : 'ADDED', revision: stored.revision, stored, before });
    before?.dropForms();
  }

  remove(key: string, revision: number): void {
    const slot = this.#slots.get(key);
    if (!slot) return;
    const before = slot.stored;
    this.#reindex(slot, before, undefined);
    this.#slots.delete(key);
    this.#ordered.remove(key);
    this.sizeBytes -= before.raw.length;
    this.#publish({ type: 'DELETED', revision, stored: before.at(revision), before });
    before.dropForms();
  }

  /** Replaces all objects. Drops the event history, and ends all subscriptions with a gap. */
  reset(objects: readonly StoredObject[], revision: number): void {
    this.#slots = new Map();
    this.#indexes.clear();
    this.#ordered = createSortedKeys();
    for (const stored of objects) this.#add(stored);
    this.sizeBytes = objects.reduce((sum, { raw }) => sum + raw.length, 0);
    this.#dropHistory(revision);
  }

  #reindex(slot: Slot, before: StoredObject | undefined, after: StoredObject | undefined): void {
    // The next reader builds the index again, and gets the error.
    if (after?.isReadable === false) this.#indexes.clear();
    for (const [read, index] of this.#indexes) move(index, slot, before && read(before), after && read(after));
  }

  #add(stored: StoredObject): Slot {
    const slot = { text: stored.key, stored };
    this.#slots.set(stored.key, slot);
    this.#ordered.insert(slot);
    return slot;
  }

  #dropHistory(revision: number): void {
    this.#history = [];
    this.#historyBytes = 0;
    this.#compactRevision = revision;
    this.changeRevision = revision;
    for (const listener of this.#subscriptions.takeAll()) listener.lost('gap');
  }

  #publish(event: CacheEvent): void {
    this.eventCount += 1;
    // Listeners cannot read such an object. Clients list again, and get the error.
    if (!event.stored.isReadable || event.before?.isReadable === false) {
      this.#dropHistory(event.revision);
      return;
    }
    this.changeRevision = event.revision;
    const length = this.#history.push(event);
    this.#historyBytes += event.stored.raw.length;
    // A list of 5,000 Leases can take seconds, in which thousands are renewed. Its watch must still find them.
    const wanted = this.#historySize * Math.min(5, 1 + Math.floor(this.size / 1250));
    const kept = this.#historyBytes > historyLimitBytes ? Math.min(fewestEvents, wanted) : wanted;
    if (length >= 2 * kept) {
      const dropped = length >> 1;
      this.#compactRevision = (this.#history[dropped - 1] as CacheEvent).revision;
      this.#unreachable = this.#compactRevision;
      this.#history = this.#history.slice(dropped);
      this.#historyBytes = this.#history.reduce((sum, { stored }) => sum + stored.raw.length, 0);
    }
    const listeners = this.#subscriptions.concernedBy(event);
    for (const listener of listeners) listener.event(event, listeners.length);
  }
}

function move(index: Map<string, Set<Slot>>, slot: Slot, from: string | undefined, to: string | undefined): void {
  if (from === to) return;
  if (from !== undefined && index.get(from)?.delete(slot) && index.get(from)?.size === 0) index.delete(from);
  if (to !== undefined) index.set(to, (index.get(to) ?? new Set<Slot>()).add(slot));
}

function eventsAfter(history: readonly CacheEvent[], revision: number): readonly CacheEvent[] {
  let low = 0;
  let high = history.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((history[middle] as CacheEvent).revision <= revision) low = middle + 1;
    else high = middle;
  }
  return history.slice(low);
}

/** A text after all keys that start with `prefix`. No key contains the last code unit. */
function endOf(prefix: string): string {
  return `${prefix}\uffff`;
}
