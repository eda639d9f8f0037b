import { statusErrors } from '@trireme/api-machinery';
import { KeyedMutex, RetryLoop, withTimeout } from '@trireme/async';
import { type Bytes, createDeferred, type Deferred, fromUtf8, messageOf, TupleMap, utf8 } from '@trireme/base';
import {
  type KeyValue,
  type Kv,
  type KvEvent,
  type Logger,
  prefixEnd,
  type Time,
  type WatchStream,
} from '@trireme/ports';
import { originOf } from '../encryption/value-origin.ts';
import { readEarlierEvents } from './earlier-events.ts';
import { prefixOfKey, registryPrefix, resourcePrefix, type StorageRef } from './keys.ts';
import { type ResourceCache, WritableResourceCache } from './resource-cache.ts';
import { StoredObject } from './stored-object.ts';

export interface ObjectFeedDeps {
  readonly kv: Kv;
  readonly time: Time;
  readonly logger: Logger;
}

interface Waiter {
  readonly revision: number;
  readonly reached: Deferred<void>;
}

const range = { key: utf8(registryPrefix), rangeEnd: prefixEnd(utf8(registryPrefix)) };
const pageSize = 1000;
const retryMs = 200;

/**
 * Caches every object with a single watch of the whole registry. So one revision describes the state of all caches, and
 * every write advances it.
 */
export class ObjectFeed {
  readonly #deps: ObjectFeedDeps;
  readonly #historySize: number;
  readonly #caches = new Map<string, WritableResourceCache>();
  readonly #byResource = new TupleMap(([group = '', resource = '']) =>
    this.#cacheAt(resourcePrefix({ group, resource })),
  );
  /** The results of this server's writes that the watch has not delivered yet, by revision. */
  readonly #written = new Map<number, StoredObject>();
  readonly #recalling = new KeyedMutex();
  readonly #ready = createDeferred<void>();
  readonly #waiters = new Set<Waiter>();
  readonly #loop: RetryLoop;
  // Any linearizable read tells the revision. A range would count its keys, even with a limit.
  readonly #storeRevision = shareNext(async () => (await this.#deps.kv.range({ key: range.key })).header.revision);
  #revision = 0;
  #stream: WatchStream | undefined;

  constructor(deps: ObjectFeedDeps, historySize = 1024) {
    this.#deps = deps;
    this.#historySize = historySize;
    this.#loop = new RetryLoop(deps.time, {
      run: (signal) => this.#follow(signal).then(() => ({ afterMs: retryMs })),
      onFailure: (error) =>
        deps.logger.log('warn', 'the watch of the store failed, retrying', { error: messageOf(error) }),
      retry: { initialMs: retryMs, maxMs: retryMs },
    });
    this.#loop.wake();
  }

  /** All events up to this revision are in the caches, and their listeners have handled them. 0 before the first list. */
  get revision(): number {
    return this.#revision;
  }

  get ready(): boolean {
    return this.#revision > 0;
  }

  whenReady(): Promise<void> {
    return this.#ready.promise;
  }

  cache(ref: StorageRef): ResourceCache {
    return this.#byResource.at([ref.group, ref.resource]);
  }

  objectAt(key: string): StoredObject | undefined {
    return this.#caches.get(prefixOfKey(key) ?? '')?.get(key);
  }

  /** Returns the one object for the result of a write, so that the answer and the watches share its encoded forms. */
  adopt(written: StoredObject): StoredObject {
    const known = this.objectAt(written.key);
    if (known?.revision === written.revision) return known;
    if (written.revision > this.#revision && this.#written.size < pageSize)
      this.#written.set(written.revision, written);
    return written;
  }

  /** Resolves once the caches have reached `revision`. Rejects with 504 after `timeoutMs`. */
  async whenAt(revision: number, timeoutMs = 3000): Promise<void> {
    if (this.#revision >= revision) return;
    const waiter: Waiter = { revision, reached: createDeferred<void>() };
    this.#waiters.add(waiter);
    this.#stream?.requestProgress();
    await withTimeout(this.#deps.time, timeoutMs, waiter.reached.promise, () => {
      this.#waiters.delete(waiter);
      throw statusErrors.resourceVersionTooLarge(String(revision), String(this.#revision));
    });
  }

  /**
   * Adds the events since `revision` from before this server's start to the history of a resource, if they are few. Otherwise all
   * nodes would list all Services and their endpoints after a restart.
   */
  async recall(ref: StorageRef, revision: number): Promise<void> {
    const cache = this.#byResource.at([ref.group, ref.resource]);
    if (!cache.gapFor(revision)) return;
    const unlock = await this.#recalling.lock(cache.prefix);
    const gap = cache.gapFor(revision);
    // After a failure the watch expires, and its client lists.
    if (gap) cache.fill(gap, await readEarlierEvents(this.#deps.kv, this.#deps.time, gap).catch(() => undefined));
    unlock();
  }

  /** Resolves once the caches show everything that was committed before the call. */
  async whenCurrent(): Promise<number> {
    await this.whenAt(await this.#storeRevision());
    return this.#revision;
  }

  /** Tells if the caches show everything that was committed before the call. Does not wait for them. */
  async isCurrent(): Promise<boolean> {
    const current = await this.#storeRevision();
    return this.#revision >= current;
  }

  /** Does not wait for a list in progress, which needs a quorum. */
  stop(): void {
    void this.#loop.stop();
    this.#stream?.cancel();
    for (const { reached } of this.#waiters) reached.reject(statusErrors.serviceUnavailable('the server is stopping'));
    this.#waiters.clear();
    for (const cache of this.#caches.values()) cache.endWatches();
  }

  #cacheAt(prefix: string): WritableResourceCache {
    let cache = this.#caches.get(prefix);
    if (!cache) {
      cache = new WritableResourceCache(prefix, this.#historySize);
      // The feed has seen no object of this resource, so a new cache is complete.
      cache.reset([], this.#revision);
      this.#caches.set(prefix, cache);
    }
    return cache;
  }

  #advanceTo(revision: number): void {
    this.#revision = Math.max(this.#revision, revision);
    for (const each of this.#written.keys()) if (each <= revision) this.#written.delete(each);
    for (const waiter of this.#waiters) {
      if (waiter.revision <= this.#revision && this.#waiters.delete(waiter)) waiter.reached.resolve();
    }
  }

  async #follow(signal: AbortSignal): Promise<void> {
    if (this.#revision === 0) await this.#relist();
    this.#stream = this.#deps.kv.watch({ ...range, startRevision: this.#revision + 1, progressNotify: true });
    try {
      if (this.#waiters.size > 0) this.#stream.requestProgress();
      for await (const response of this.#stream) {
        if (signal.aborted) return;
        if (response.type === 'compacted') {
          this.#deps.logger.log('warn', 'the revision of the watch was compacted, listing again', {});
          return await this.#relist();
        }
        if (response.type === 'events') for (const event of response.events) this.#apply(event);
        if (response.type !== 'created') this.#advanceTo(response.revision);
      }
    } finally {
      this.#stream = undefined;
    }
  }

  #apply({ type, kv: { key: bytes, modRevision, value } }: KvEvent): void {
    const key = fromUtf8(bytes);
    const prefix = prefixOfKey(key);
    if (!prefix) return;
    if (type === 'delete') this.#cacheAt(prefix).remove(key, modRevision);
    else this.#cacheAt(prefix).put(this.#objectOf(key, modRevision, value));
  }

  #objectOf(key: string, revision: number, value: Bytes): StoredObject {
    // A copy of decrypted bytes would lose their origin.
    if (originOf(value)) return new StoredObject(key, revision, value);
    const written = this.#written.get(revision);
    if (written?.key === key) return written;
    // A view would keep all of the store's buffer in memory.
    return new StoredObject(key, revision, value.buffer.byteLength > 2 * value.length ? new Uint8Array(value) : value);
  }

  async #relist(): Promise<void> {
    const listed = await listAll(this.#deps.kv);
    const byPrefix = new Map<string, StoredObject[]>([...this.#caches.keys()].map((prefix) => [prefix, []]));
    for (const { key: bytes, value, modRevision } of listed.kvs) {
      const key = fromUtf8(bytes);
      const prefix = prefixOfKey(key);
      if (!prefix) continue;
      const objects = byPrefix.get(prefix) ?? [];
      byPrefix.set(prefix, objects);
      objects.push(this.#objectOf(key, modRevision, value));
    }
    for (const [prefix, objects] of byPrefix) this.#cacheAt(prefix).reset(objects, listed.revision);
    this.#advanceTo(listed.revision);
    this.#ready.resolve();
  }
}

async function listAll(kv: Kv): Promise<{ readonly kvs: readonly KeyValue[]; readonly revision: number }> {
  const kvs: KeyValue[] = [];
  let revision = 0;
  let from: Uint8Array = range.key;
  for (;;) {
    const page = await kv.range({ key: from, rangeEnd: range.rangeEnd, limit: pageSize, revision, withoutCount: true });
    if (revision === 0) revision = page.header.revision;
    for (const one of page.kvs) kvs.push(one);
    const last = page.kvs.at(-1);
    if (!page.more || !last) return { kvs, revision };
    from = new Uint8Array([...last.key, 0]);
  }
}

/**
 * Shares one call among many callers. A caller that arrives during a call gets the result of the next one, because the
 * current one may have started before the caller's last write.
 */
export function shareNext<T>(call: () => Promise<T>): () => Promise<T> {
  let running: Promise<T> | undefined;
  let next: Promise<T> | undefined;
  const start = (): Promise<T> => {
    const made = call();
    running = made;
    const done = (): void => {
      if (running === made) running = undefined;
    };
    made.then(done, done);
    return made;
  };
  return () => {
    if (!running) return start();
    if (!next) {
      const startNext = (): Promise<T> => {
        next = undefined;
        return start();
      };
      next = running.then(startNext, startNext);
    }
    return next;
  };
}
