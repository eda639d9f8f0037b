import { statusErrors } from '@trireme/api-machinery';
import { KeyedMutex } from '@trireme/async';
import { equalBytes, equalJson, utf8 } from '@trireme/base';
import type { History } from '@trireme/history-recorder';
import { type Compare, type KeyValue, type Kv, KvError, type Op, type Time } from '@trireme/ports';
import type { ApiObject } from '@trireme/schema';
import { contendedKey, type WriteSet } from './guarded-writes.ts';
import { objectKey, type StorageRef } from './keys.ts';
import type { ObjectFeed } from './object-feed.ts';
import type { ResourceCache } from './resource-cache.ts';
import { createSharedLeases, type SharedLeases } from './shared-leases.ts';
import { encodeForStore, StoredObject } from './stored-object.ts';

/** What to do with the current object, or in its absence. */
export type Decision =
  | { readonly type: 'put'; readonly object: ApiObject; readonly writes?: WriteSet | undefined }
  | { readonly type: 'remove'; readonly writes?: WriteSet | undefined }
  | { readonly type: 'keep' };

export interface Written {
  readonly before: StoredObject | undefined;
  /** The object after the write. For a removal: its last state, at the revision of the removal. */
  readonly after: StoredObject | undefined;
}

export interface ObjectStore {
  readonly feed: ObjectFeed;
  /** Linearizable. */
  read(ref: StorageRef, namespace: string | undefined, name: string): Promise<StoredObject | undefined>;
  /** From this server's cache, which may be behind the store. */
  cached(ref: StorageRef, namespace: string | undefined, name: string): StoredObject | undefined;
  /**
   * Carries out the decision of `decide` if the object has not changed since, and otherwise asks again. The first
   * decision may be based on a cached object. An error that it throws is returned only if the latest object leads to
   * it, too.
   */
  write(target: WriteTarget, decide: (current: StoredObject | undefined) => Promise<Decision>): Promise<Written>;
}

export interface WriteTarget {
  readonly ref: StorageRef;
  readonly namespace: string | undefined;
  readonly name: string;
  /** The result of the caller's last write, which the cache may not have yet. The first decision is based on it. */
  readonly known?: StoredObject | undefined;
  /** True: return the result of the decision without writing anything. */
  readonly dryRun?: boolean | undefined;
  /** The store deletes the object this long after its last write. */
  readonly ttlSeconds?: number | undefined;
  /** For the history. */
  readonly author?:
    | { readonly user: { readonly name: string }; readonly fieldManager?: string | undefined }
    | undefined;
}

/** Attempts that may fail because the object itself has changed. */
const maxAttempts = 40;
/** Attempts that may fail because another write won a guarded key. Many objects may compete for one quota. */
const maxRefusals = 1000;

/** An object for which `mustRewrite` is true is stored again even if a write changes nothing. */
export function createObjectStore(
  kv: Kv,
  feed: ObjectFeed,
  time: Time,
  mustRewrite: (stored: StoredObject) => boolean = () => false,
  history?: Pick<History, 'note'>,
): ObjectStore {
  const leases = createSharedLeases(kv, time);
  const mutex = new KeyedMutex();
  const fetch = async (ref: StorageRef, key: string): Promise<StoredObject | undefined> => {
    const { kvs } = await kv.range({ key: utf8(key) });
    return storedOf(feed.cache(ref), key, kvs[0]);
  };

  let readers = 0;
  /** Concurrent reads share one request for the store's revision, and use the cache if it has reached that revision. */
  const read: ObjectStore['read'] = async (ref, namespace, name) => {
    const key = objectKey(ref, namespace, name);
    readers++;
    try {
      return readers > 1 && (await feed.isCurrent()) ? feed.cache(ref).get(key) : await fetch(ref, key);
    } finally {
      readers--;
    }
  };

  const write: ObjectStore['write'] = async (target, decide) => {
    const key = objectKey(target.ref, target.namespace, target.name);
    let current = target.known ?? feed.cache(target.ref).get(key);
    let isLatest = false;
    let unlock: (() => void) | undefined;
    const takeLatest = async (): Promise<boolean> => {
      const latest = await fetch(target.ref, key);
      const changed = latest?.revision !== current?.revision;
      isLatest = true;
      if (changed) current = latest;
      return changed;
    };
    try {
      for (let attempts = 0, refusals = 0; attempts < maxAttempts && refusals < maxRefusals; attempts++) {
        let decision: Decision;
        try {
          decision = await decide(current);
        } catch (error) {
          if (isLatest || !(await takeLatest())) throw error;
          continue;
        }
        const value = decision.type === 'put' ? encodeForStore(decision.object) : undefined;
        const isOutdated = decision.type === 'put' && current !== undefined && mustRewrite(current);
        const isUnchanged = !isOutdated && changesNothing(decision, current, value);
        // No transaction follows that would check whether the cached object is the latest.
        if (!isLatest && (isUnchanged || target.dryRun) && (await takeLatest())) continue;
        const outcome = isUnchanged
          ? ({ done: true, after: current } as const)
          : await carryOut({ kv, feed, key, current, decision, value, target, leases, time, history });
        if (outcome.done) return { before: current, after: outcome.after };
        const writes = 'writes' in decision ? decision.writes : undefined;
        if (writes && outcome.latest?.modRevision === current?.revision) {
          // Another write won a guarded key. Writes that compete for it now run one by one, each with current caches.
          refusals++;
          attempts--;
          unlock ??= await mutex.lock(contendedKey(writes) ?? key);
          await feed.whenCurrent();
        }
        current = storedOf(feed.cache(target.ref), key, outcome.latest);
        isLatest = true;
      }
    } finally {
      unlock?.();
    }
    throw statusErrors.conflict(target.ref, target.name, 'the object is being changed too often; please try again');
  };

  return {
    feed,
    read,
    cached: (ref, namespace, name) => feed.cache(ref).get(objectKey(ref, namespace, name)),
    write,
  };
}

/** Returns the cache's own copy if it has this revision, so that its decoded and encoded forms are shared. */
function storedOf(cache: ResourceCache, key: string, found: KeyValue | undefined): StoredObject | undefined {
  if (!found) return undefined;
  const known = cache.get(key);
  return known?.revision === found.modRevision ? known : new StoredObject(key, found.modRevision, found.value);
}

type Outcome =
  | { readonly done: true; readonly after: StoredObject | undefined }
  | { readonly done: false; readonly latest: KeyValue | undefined };

interface Attempt {
  readonly feed: ObjectFeed;
  readonly kv: Kv;
  readonly key: string;
  readonly current: StoredObject | undefined;
  readonly decision: Decision;
  /** The encoded object of a put. */
  readonly value: Uint8Array | undefined;
  readonly target: WriteTarget;
  readonly leases: SharedLeases;
  readonly time: Time;
  readonly history: Pick<History, 'note'> | undefined;
}

async function carryOut(attempt: Attempt): Promise<Outcome> {
  const { key, current, decision, value, target, leases } = attempt;
  if (decision.type === 'put' && value) {
    if (target.dryRun) return { done: true, after: new StoredObject(key, current?.revision ?? 0, value) };
    const { ttlSeconds } = target;
    const lease = ttlSeconds === undefined ? {} : { lease: await leases.leaseFor(ttlSeconds) };
    const request = { key: utf8(key), value, ...lease };
    const answer = await guarded(attempt, decision.writes, { type: 'put', request });
    if (!answer.succeeded) return { done: false, latest: answer.latest };
    const after = attempt.feed.adopt(new StoredObject(key, answer.revision, value));
    after.noteSource(decision.object);
    return { done: true, after };
  }
  if (decision.type !== 'remove' || target.dryRun || !current) return { done: true, after: current };
  const remove: Op = { type: 'delete-range', request: { key: utf8(key) } };
  const answer = await guarded(attempt, decision.writes, remove);
  if (!answer.succeeded) return { done: false, latest: answer.latest };
  return { done: true, after: current.at(answer.revision) };
}

function changesNothing(decision: Decision, current: StoredObject | undefined, value: Uint8Array | undefined): boolean {
  if (decision.type === 'keep') return true;
  if (decision.type === 'remove') return current === undefined;
  const writesMore = (decision.writes?.ops.length ?? 0) > 0;
  if (!current || !value || writesMore || value.length !== current.raw.length) return false;
  // A client may send the same fields in another order.
  return equalBytes(value, current.raw) || equalJson(decision.object, current.object);
}

async function guarded(
  { kv, key, current, target, time, history }: Attempt,
  writes: WriteSet | undefined,
  op: Op,
): Promise<{ readonly succeeded: boolean; readonly revision: number; readonly latest: KeyValue | undefined }> {
  const bytes = utf8(key);
  const guard: Compare = { key: bytes, target: 'mod', result: 'equal', value: current?.revision ?? 0 };
  const sentMs = time.now();
  const answer = await kv.txn({
    compare: [guard, ...(writes?.compare ?? [])],
    success: [op, ...(writes?.ops ?? [])],
    failure: [{ type: 'range', request: { key: bytes } }],
  });
  if (history && answer.succeeded && target.ref.group !== 'coordination.k8s.io') {
    // A time before the answer and after the request: a read at the time of either has the state that the client knew then.
    const timeMs = Math.floor(Math.min(sentMs + 1, time.now()));
    const { user, fieldManager: manager = '' } = target.author ?? {};
    history.note({ revision: answer.header.revision, timeMs, user: user?.name ?? '', manager });
  }
  const first = answer.responses[0];
  const latest = !answer.succeeded && first?.type === 'range' ? first.response.kvs[0] : undefined;
  return { succeeded: answer.succeeded, revision: answer.header.revision, latest };
}

/** The Status for a failure of the store. Undefined for errors of other kinds. */
export function statusOfKvError(error: unknown): Error | undefined {
  if (!(error instanceof KvError)) return undefined;
  switch (error.code) {
    case 'compacted':
      return statusErrors.listExpired();
    case 'future-revision':
      return statusErrors.badRequest('the requested resourceVersion is newer than the newest one');
    case 'request-too-large':
    case 'too-many-operations':
      return statusErrors.requestEntityTooLarge('the object is larger than the store accepts');
    case 'no-space':
      return statusErrors.internalError('the store is out of space; writes are refused until there is room again');
    case 'too-many-requests':
      return statusErrors.tooManyRequests('the store is overloaded, please try again later', 1);
    case 'unavailable':
    case 'cancelled':
    case 'stopped':
      return statusErrors.serviceUnavailable(`the store is not available: ${error.message}`);
    default:
      return undefined;
  }
}
