import { createDeferred, type Deferred } from '@trireme/base';
import type { KvEvent, Revision, WatchRequest, WatchResponse, WatchStream } from '@trireme/ports';
import { type Change, inRange, type MemorySpace } from './memory-kv-space.ts';

export interface MemoryWatch {
  readonly stream: WatchStream;
  /** Called after every change and compaction. */
  wake(change?: Change): void;
  /** Called when the interval for automatic progress is over. */
  idle(): void;
}

/** A watch that reads history when its consumer asks, so a slow consumer uses no memory. */
export function createMemoryWatch(space: MemorySpace, request: WatchRequest, onEnd: () => void): MemoryWatch {
  let next: Revision = request.startRevision || space.revision + 1;
  let created = false;
  let ended = false;
  let progressWanted = false;
  let waiting: Deferred<IteratorResult<WatchResponse>> | undefined;

  const end = (): void => {
    if (ended) return;
    ended = true;
    waiting?.resolve({ done: true, value: undefined });
    waiting = undefined;
    onEnd();
  };

  const readHistory = (): WatchResponse | undefined => {
    if (next < space.compactRevision) return { type: 'compacted', compactRevision: space.compactRevision };
    for (const change of space.changesFrom(next)) {
      next = change.revision + 1;
      const events = wantedEvents(space, request, change);
      if (events.length > 0) return { type: 'events', revision: change.revision, events };
    }
    return undefined;
  };

  const poll = (): WatchResponse | undefined => {
    if (!created) {
      created = true;
      return { type: 'created', revision: space.revision };
    }
    const response = readHistory();
    if (response) return response;
    if (!progressWanted || space.revision < next - 1) return undefined;
    progressWanted = false;
    return { type: 'progress', revision: space.revision };
  };

  const wake = (change?: Change): void => {
    // A consumer that has read everything stays current while no event matches, even if history is compacted.
    if (change && next === change.revision && wantedEvents(space, request, change).length === 0) next += 1;
    if (!waiting) return;
    const response = poll();
    if (!response) return;
    const reader = waiting;
    waiting = undefined;
    reader.resolve({ done: false, value: response });
    if (response.type === 'compacted') end();
  };

  const read = (): Promise<IteratorResult<WatchResponse>> => {
    if (ended) return Promise.resolve({ done: true, value: undefined });
    waiting = createDeferred();
    const { promise } = waiting;
    wake();
    return promise;
  };

  const requestProgress = (): void => {
    progressWanted = true;
    wake();
  };

  return {
    stream: {
      cancel: end,
      requestProgress,
      [Symbol.asyncIterator]: () => ({
        next: read,
        return: () => {
          end();
          return read();
        },
      }),
    },
    wake,
    idle() {
      if (request.progressNotify) requestProgress();
    },
  };
}

function wantedEvents(space: MemorySpace, request: WatchRequest, change: Change): KvEvent[] {
  // As in etcd, the empty key means the smallest key.
  const range = request.key.length > 0 ? request : { ...request, key: new Uint8Array([0]) };
  const hasPrevKv = request.prevKv && change.revision > space.compactRevision;
  return change.events
    .filter((event) => inRange(range, event.kv.key) && !request.filters?.includes(`no-${event.type}`))
    .map((event) => (hasPrevKv ? event : { type: event.type, kv: event.kv }));
}
