import { joinObjectKey, objectKey } from '@trireme/api-machinery';
import type { ApiObject } from '@trireme/schema';
import type { Lister, ObjectIndex } from './informer.ts';

/** A change of one object, as handlers receive it. */
export type Change<T extends ApiObject> =
  | { readonly type: 'added'; readonly object: T }
  | { readonly type: 'updated'; readonly object: T; readonly old: T }
  | { readonly type: 'deleted'; readonly object: T };

/** The objects behind a lister, with indexes. Each method returns the changes that it made. */
export interface ObjectStore<T extends ApiObject> {
  readonly lister: Lister<T>;
  set(object: T): Change<T>;
  remove(object: T): Change<T> | undefined;
  /** Replaces all objects in one step. */
  replace(objects: readonly T[]): readonly Change<T>[];
}

/** Holds the present state of an object, so that a change with the same keys touches no index. */
interface Slot<T> {
  object: T;
  buckets: readonly Bucket<T>[];
}

/** Objects under one key of an index. The array is created on demand and kept until a change. */
interface Bucket<T> {
  readonly slots: Set<Slot<T>>;
  array: readonly T[] | undefined;
  readonly key: string;
  readonly index: Map<string, Bucket<T>>;
}

const none: readonly never[] = [];
const byNamespace: ObjectIndex<ApiObject> = ({ metadata }) => [metadata.namespace ?? ''];
const byOwner: ObjectIndex<ApiObject> = ({ metadata }) => metadata.ownerReferences?.map(({ uid }) => uid) ?? none;
/** Controllers find the orphans that they may adopt under ''. */
const byController: ObjectIndex<ApiObject> = ({ metadata }) => [
  metadata.ownerReferences?.find((owner) => owner.controller)?.uid ?? '',
];

export function createObjectStore<T extends ApiObject>(): ObjectStore<T> {
  const slots = new Map<string, Slot<T>>();
  const indexes = new Map<ObjectIndex<T>, Map<string, Bucket<T>>>();
  let all: readonly T[] | undefined;

  const bucketsFor = (slot: Slot<T>): readonly Bucket<T>[] => {
    const buckets: Bucket<T>[] = [];
    for (const [keysOf, index] of indexes) {
      for (const key of keysOf(slot.object)) {
        const before = slot.buckets[buckets.length];
        buckets.push(before?.index === index && before.key === key ? before : bucketOf(index, key));
      }
    }
    return buckets;
  };
  const indexOf = (keysOf: ObjectIndex<T>): ReadonlyMap<string, Bucket<T>> => {
    let index = indexes.get(keysOf);
    if (!index) {
      index = new Map();
      indexes.set(keysOf, index);
      for (const slot of slots.values()) move(slot, bucketsFor(slot));
    }
    return index;
  };
  const put = (object: T): Change<T> => {
    const key = objectKey(object);
    const known = slots.get(key);
    const old = known?.object;
    const slot = known ?? { object, buckets: none };
    if (!known) slots.set(key, slot);
    slot.object = object;
    all = undefined;
    move(slot, bucketsFor(slot));
    return old ? { type: 'updated', object, old } : { type: 'added', object };
  };
  const removeKey = (key: string): T | undefined => {
    const slot = slots.get(key);
    if (!slot) return undefined;
    slots.delete(key);
    all = undefined;
    move(slot, none);
    return slot.object;
  };

  return {
    lister: {
      get: (name, namespace) => (slots.get(joinObjectKey(namespace, name)) ?? slots.get(name))?.object,
      list(namespace) {
        // Objects of a cluster-scoped resource have no namespace, so all of them are listed.
        if (namespace) return arrayOf(indexOf(byNamespace).get(namespace) ?? indexOf(byNamespace).get(''));
        all ??= [...slots.values()].map(({ object }) => object);
        return all;
      },
      controlledBy: (ownerUid) => arrayOf(indexOf(byController).get(ownerUid)),
      dependentsOf: (ownerUid) => arrayOf(indexOf(byOwner).get(ownerUid)),
      indexed: (index, keys) => inAll(keys.map((key) => indexOf(index).get(key))),
    },
    set: put,
    remove(object) {
      // The event carries the last state, which is newer than the stored one.
      return removeKey(objectKey(object)) ? { type: 'deleted', object } : undefined;
    },
    replace(objects) {
      const changes: Change<T>[] = [];
      const kept = new Set(objects.map(objectKey));
      for (const key of [...slots.keys()]) {
        if (kept.has(key)) continue;
        const object = removeKey(key);
        if (object) changes.push({ type: 'deleted', object });
      }
      for (const object of objects) changes.push(...replaceOne(slots.get(objectKey(object))?.object, object, put));
      return changes;
    },
  };
}

/** An object that was deleted and created again under the same name gives two changes. */
function replaceOne<T extends ApiObject>(
  known: T | undefined,
  object: T,
  put: (object: T) => Change<T>,
): readonly Change<T>[] {
  if (known && known.metadata.resourceVersion === object.metadata.resourceVersion) return none;
  const change = put(object);
  if (known && known.metadata.uid !== object.metadata.uid) {
    return [
      { type: 'deleted', object: known },
      { type: 'added', object },
    ];
  }
  return [change];
}

function bucketOf<T>(index: Map<string, Bucket<T>>, key: string): Bucket<T> {
  let bucket = index.get(key);
  if (!bucket) {
    bucket = { slots: new Set(), array: undefined, key, index };
    index.set(key, bucket);
  }
  return bucket;
}

/** Puts a new or changed object into these buckets, and takes it out of all others. */
function move<T>(slot: Slot<T>, buckets: readonly Bucket<T>[]): void {
  const before = slot.buckets;
  for (const bucket of buckets) bucket.array = undefined;
  if (buckets.length === before.length && buckets.every((bucket, at) => bucket === before[at])) return;
  const kept = new Set(buckets);
  for (const bucket of kept) bucket.slots.add(slot);
  for (const bucket of before) {
    if (kept.has(bucket)) continue;
    bucket.slots.delete(slot);
    bucket.array = undefined;
    if (bucket.slots.size === 0) bucket.index.delete(bucket.key);
  }
  // A copy has no spare capacity.
  slot.buckets = buckets.slice();
}

function inAll<T>(buckets: readonly (Bucket<T> | undefined)[]): readonly T[] {
  const [smallest, ...others] = buckets.toSorted((a, b) => (a?.slots.size ?? 0) - (b?.slots.size ?? 0));
  if (!smallest || others.length === 0) return arrayOf(smallest);
  return [...smallest.slots]
    .filter((slot) => others.every((each) => each?.slots.has(slot)))
    .map(({ object }) => object);
}

function arrayOf<T>(bucket: Bucket<T> | undefined): readonly T[] {
  if (!bucket) return none;
  bucket.array ??= [...bucket.slots].map(({ object }) => object);
  return bucket.array;
}
