import { backoffMs, createHeap, type Heap } from '@trireme/base';

/**
 * Keys that wait for a worker, with the rules of client-go's workqueue:
 * - a key waits at most once, however often it is added;
 * - only one worker at a time has a key. If the key is added meanwhile, it waits again once that worker is done;
 * - a key that fails repeatedly returns with growing delays.
 * The queue starts no timer: its owner calls `take` after keys were added, when a worker is free, and at `nextDueMs`. All
 * milliseconds are of one monotonic clock.
 */
export interface WorkQueue {
  add(key: string): void;
  /** Adds the key at `nowMs + delayMs`. If the key has several delays, the earliest counts. */
  addAfter(key: string, delayMs: number, nowMs: number): void;
  /** Adds the key after its backoff, which doubles with each call until `forget`. Returns the delay. */
  addRateLimited(key: string, nowMs: number): number;
  /** Resets the backoff of a key that succeeded. */
  forget(key: string): void;
  failures(key: string): number;
  /** The next key in the order of arrival. Its worker must call `done`. */
  take(nowMs: number): string | undefined;
  done(key: string): void;
  /** When the next delayed key falls due. */
  nextDueMs(): number | undefined;
  /** Keys that wait for a worker, without delayed ones. */
  readonly size: number;
  readonly delayed: number;
  readonly processing: number;
}

export interface WorkQueueOptions {
  /** The delay after the first failure. Default 5. */
  readonly baseDelayMs?: number;
  /** Default 1 000 000 (1000 s). */
  readonly maxDelayMs?: number;
  readonly observer?: WorkQueueObserver | undefined;
}

/** Receives the events of a queue. See `createWorkQueueMetrics`. */
export interface WorkQueueObserver {
  /** The key now waits for a worker. Adding it again changes nothing and is not reported. */
  added(key: string): void;
  taken(key: string): void;
  done(key: string): void;
  /** A key was added with backoff. */
  retried(): void;
}

interface Delayed {
  readonly key: string;
  readonly dueMs: number;
  readonly order: number;
}

export function createWorkQueue(options: WorkQueueOptions = {}): WorkQueue {
  const { baseDelayMs = 5, maxDelayMs = 1_000_000, observer } = options;
  /** Keys that wait for a worker, in the order of arrival. */
  const ready = new Set<string>();
  /** A new iterator would first skip the places of all keys that were taken. */
  const arrivals = ready.values();
  /** Keys that were added while a worker had them. */
  const again = new Set<string>();
  const processing = new Set<string>();
  const failures = new Map<string, number>();
  const delayedByKey = new Map<string, Delayed>();
  const heap = createHeap<Delayed>((a, b) => a.dueMs < b.dueMs || (a.dueMs === b.dueMs && a.order < b.order));
  const next = () => nextDelayed(heap, delayedByKey);
  let made = 0;

  const add = (key: string): void => {
    const waiting = processing.has(key) ? again : ready;
    if (waiting.has(key)) return;
    waiting.add(key);
    observer?.added(key);
  };
  const release = (nowMs: number): void => {
    for (let entry = next(); entry && entry.dueMs <= nowMs; entry = next()) {
      delayedByKey.delete(entry.key);
      add(entry.key);
    }
  };
  const addAfter = (key: string, delayMs: number, nowMs: number): void => {
    if (delayMs <= 0) {
      add(key);
      return;
    }
    // A delay that has already passed must not replace this one.
    release(nowMs);
    const dueMs = nowMs + delayMs;
    const known = delayedByKey.get(key);
    if (known && known.dueMs <= dueMs) return;
    const entry = { key, dueMs, order: made++ };
    delayedByKey.set(key, entry);
    heap.push(entry);
  };
  return {
    add,
    addAfter,
    addRateLimited(key, nowMs) {
      const count = (failures.get(key) ?? 0) + 1;
      failures.set(key, count);
      const delayMs = backoffMs(count, { initialMs: baseDelayMs, maxMs: maxDelayMs });
      addAfter(key, delayMs, nowMs);
      observer?.retried();
      return delayMs;
    },
    forget: (key) => void failures.delete(key),
    failures: (key) => failures.get(key) ?? 0,
    take(nowMs) {
      release(nowMs);
      const key = ready.size > 0 ? arrivals.next().value : undefined;
      if (key === undefined) return undefined;
      ready.delete(key);
      processing.add(key);
      observer?.taken(key);
      return key;
    },
    done(key) {
      processing.delete(key);
      observer?.done(key);
      if (again.delete(key)) ready.add(key);
    },
    nextDueMs: () => next()?.dueMs,
    get size() {
      return ready.size;
    },
    get delayed() {
      return delayedByKey.size;
    },
    get processing() {
      return processing.size;
    },
  };
}

/** The heap may hold entries that an earlier one for the same key has replaced. They are dropped at the top. */
function nextDelayed(heap: Heap<Delayed>, byKey: ReadonlyMap<string, Delayed>): Delayed | undefined {
  for (let entry = heap.peek(); entry && byKey.get(entry.key) !== entry; entry = heap.peek()) heap.pop();
  return heap.peek();
}
