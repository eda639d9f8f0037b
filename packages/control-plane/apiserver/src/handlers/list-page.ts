import { decodeContinue, encodeContinue, type ListRevision, statusErrors } from '@trireme/api-machinery';
import { fromUtf8, utf8 } from '@trireme/base';
import type { Kind } from '@trireme/kinds';
import { KvError, prefixEnd } from '@trireme/ports';
import type { ListMeta } from '@trireme/schema/types/meta/v1';
import { storageRef } from '../registry/stored-form.ts';
import type { ServerCore } from '../server-core.ts';
import { resourcePrefix } from '../store/keys.ts';
import { StoredObject } from '../store/stored-object.ts';
import { candidatesOf, type Selection } from './selection.ts';

type PageDeps = Pick<ServerCore, 'feed' | 'kv' | 'metrics'>;

export interface PageRequest {
  readonly at: ListRevision;
  /** 0: no limit. */
  readonly limit: number;
  /** The continue token of the previous page. '' for the first page. */
  readonly token: string;
  readonly pause: () => Promise<void>;
}

export interface Page {
  readonly items: readonly StoredObject[];
  readonly meta: ListMeta;
}

/** Reads one page of a list. All pages of a list show the same revision. */
export async function readPage(core: PageDeps, kind: Kind, selection: Selection, request: PageRequest): Promise<Page> {
  if (request.token !== '') return await continued(core, kind, selection, request);
  const { at } = request;
  if (at.type === 'exact') return await fromStore(core, kind, selection, request, at.revision, selection.prefix);
  if (at.type === 'newest') await core.feed.whenCurrent();
  if (at.type === 'at-least') await core.feed.whenAt(at.revision);
  if (at.type === 'any') await core.feed.whenReady();
  return await fromCache(core, kind, selection, request, core.feed.revision, selection.prefix);
}

async function continued(core: PageDeps, kind: Kind, selection: Selection, request: PageRequest): Promise<Page> {
  const { revision, startKey } = decodeContinue(request.token);
  const from = resourcePrefix(storageRef(kind)) + startKey;
  if (!from.startsWith(selection.prefix)) {
    throw statusErrors.badRequest(`continue key is not valid: ${startKey}`);
  }
  // -1 requests the latest revision.
  if (revision <= 0) {
    await core.feed.whenCurrent();
    return await fromCache(core, kind, selection, request, core.feed.revision, from);
  }
  const cache = core.feed.cache(storageRef(kind));
  const isCached = (): boolean => core.feed.revision >= revision && cache.changeRevision <= revision;
  // Tokens expire with their revision, although the cache still shows it: the resource has not changed since.
  if (isCached())
    await readRange(core, request, kind, { key: utf8(from), revision, keysOnly: true, serializable: true });
  // The resource can change during that read.
  return await (isCached() ? fromCache : fromStore)(core, kind, selection, request, revision, from);
}

/** Reads from the cache, which must show `revision` at the time of the call. */
async function fromCache(
  core: PageDeps,
  kind: Kind,
  selection: Selection,
  { limit, pause }: PageRequest,
  revision: number,
  from: string,
): Promise<Page> {
  const cache = core.feed.cache(storageRef(kind));
  const all = candidatesOf(cache, selection, from, selection.everything && limit > 0 ? limit + 1 : undefined);
  const count = cache.count(selection.prefix, from);
  await selection.load(all);
  const items: StoredObject[] = [];
  const pageOf = (evaluated: number, meta: ListMeta): Page => {
    core.metrics.listed(kind.ref, { source: 'cache', fetched: all.length, evaluated, returned: items.length });
    return { items, meta };
  };
  for (let i = 0; i < all.length; i++) {
    const stored = all[i] as StoredObject;
    if (limit > 0 && items.length === limit) {
      return pageOf(i, moreMeta(kind, selection, revision, stored.key, count - i));
    }
    // The answer begins before the items are encoded, so this is the last moment for an error.
    stored.requireReadable();
    if (selection.matches(stored)) items.push(stored);
    if (!selection.everything && i % 256 === 255) await pause();
  }
  return pageOf(all.length, { resourceVersion: String(revision) });
}

function moreMeta(kind: Kind, selection: Selection, revision: number, nextKey: string, remaining: number): ListMeta {
  const startKey = nextKey.slice(resourcePrefix(storageRef(kind)).length);
  return {
    resourceVersion: String(revision),
    continue: encodeContinue({ revision, startKey }),
    // With a selector, the number of remaining matches is unknown.
    ...(selection.everything && { remainingItemCount: remaining }),
  };
}

/** Reads from the store's history, for revisions that are no longer in the cache. */
async function fromStore(
  core: PageDeps,
  kind: Kind,
  selection: Selection,
  request: PageRequest,
  revision: number,
  from: string,
): Promise<Page> {
  const { limit } = request;
  const items: StoredObject[] = [];
  let [fetched, evaluated] = [0, 0];
  const pageOf = (meta: ListMeta): Page => {
    core.metrics.listed(kind.ref, { source: 'store', fetched, evaluated, returned: items.length });
    return { items, meta };
  };
  const end = prefixEnd(utf8(selection.prefix));
  let start = utf8(from);
  for (;;) {
    const page = await readRange(core, request, kind, {
      key: start,
      rangeEnd: end,
      revision,
      limit: limit > 0 ? limit + 1 : 1000,
      withoutCount: limit === 0 || !selection.everything,
    });
    let left = page.count;
    const found = page.kvs.map((kv) => new StoredObject(fromUtf8(kv.key), kv.modRevision, kv.value));
    fetched += found.length;
    await selection.load(found);
    for (const stored of found) {
      if (limit > 0 && items.length === limit) {
        return pageOf(moreMeta(kind, selection, revision, stored.key, left));
      }
      stored.requireReadable();
      if (selection.matches(stored)) items.push(stored);
      evaluated++;
      left--;
    }
    const last = page.kvs.at(-1);
    if (!page.more || !last) return pageOf({ resourceVersion: String(revision) });
    start = new Uint8Array([...last.key, 0]);
    await request.pause();
  }
}

async function readRange(
  core: PageDeps,
  request: PageRequest,
  kind: Kind,
  range: Parameters<ServerCore['kv']['range']>[0],
): ReturnType<ServerCore['kv']['range']> {
  try {
    return await core.kv.range(range);
  } catch (error) {
    if (!(error instanceof KvError)) throw error;
    if (error.code === 'compacted') {
      if (request.token === '') throw statusErrors.listExpired();
      const startKey = fromUtf8(range.key).slice(resourcePrefix(storageRef(kind)).length);
      throw statusErrors.continueExpired(encodeContinue({ revision: -1, startKey }));
    }
    if (error.code === 'future-revision') {
      throw statusErrors.resourceVersionTooLarge(String(range.revision), String(core.feed.revision));
    }
    throw error;
  }
}
