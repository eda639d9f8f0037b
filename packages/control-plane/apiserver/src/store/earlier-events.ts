import { fromUtf8, utf8 } from '@trireme/base';
import { type Kv, type KvEvent, prefixEnd, type Time } from '@trireme/ports';
import type { CacheEvent } from './cache-event.ts';
import { StoredObject } from './stored-object.ts';

export interface Gap {
  readonly prefix: string;
  /** The events after this revision, and up to `until`, are wanted. */
  readonly after: number;
  readonly until: number;
  readonly mostEvents: number;
}

/** Five thousand nodes write a third of these revisions between two bookmarks. A restore skips far more. */
const limits = { revisions: 100_000, sizeBytes: 16 * 1024 * 1024, timeMs: 5000 };

/** Reads past events of a resource from the store. Undefined if they are too many, or if one cannot be had. */
export async function readEarlierEvents(
  kv: Kv,
  time: Time,
  { prefix, after, until, mostEvents }: Gap,
): Promise<readonly CacheEvent[] | undefined> {
  if (until - after > limits.revisions) return undefined;
  const key = utf8(prefix);
  const stream = kv.watch({ key, rangeEnd: prefixEnd(key), startRevision: after + 1, prevKv: true });
  const deadline = time.after(limits.timeMs, () => stream.cancel());
  const events: CacheEvent[] = [];
  let sizeBytes = 0;
  try {
    for await (const response of stream) {
      if (response.type === 'compacted') return undefined;
      for (const change of response.type === 'events' ? response.events : []) {
        if (change.kv.modRevision > until) break;
        const event = eventOf(change);
        sizeBytes += event?.stored.raw.length ?? 0;
        if (!event || events.push(event) > mostEvents || sizeBytes > limits.sizeBytes) return undefined;
      }
      if (response.type === 'created') stream.requestProgress();
      else if (response.revision >= until) return events;
    }
    return undefined;
  } finally {
    deadline.cancel();
  }
}

function eventOf({ type, kv, prevKv }: KvEvent): CacheEvent | undefined {
  const [key, revision] = [fromUtf8(kv.key), kv.modRevision];
  const before = prevKv && new StoredObject(key, prevKv.modRevision, prevKv.value);
  const isNew = type === 'put' && kv.createRevision === revision;
  if (!isNew && !before?.isReadable) return undefined;
  if (type === 'delete') return before && { type: 'DELETED', revision, stored: before.at(revision), before };
  const stored = new StoredObject(key, revision, kv.value);
  return stored.isReadable ? { type: isNew ? 'ADDED' : 'MODIFIED', revision, stored, before } : undefined;
}
