import { StatusError, statusErrors } from '@trireme/api-machinery';
import { type Bytes, concatBytes } from '@trireme/base';
import type { CancelSignal, Time, Timer } from '@trireme/ports';
import type { CacheEvent, CacheListener } from '../store/cache-event.ts';
import type { ResourceCache } from '../store/resource-cache.ts';
import type { StoredObject } from '../store/stored-object.ts';
import { type BroadcastQueue, watchesPerTurn } from './broadcast-queue.ts';
import { loadEvents } from './load-events.ts';
import type { Renderer } from './render.ts';
import type { Selection } from './selection.ts';

export interface WatchStreamOptions {
  readonly cache: ResourceCache;
  readonly selection: Selection;
  readonly renderer: Renderer;
  /** True if events have to be converted by another server before they can be sent. */
  readonly needsLoading: boolean;
  readonly time: Time;
  readonly broadcast: BroadcastQueue;
  /** The watch sends events after this revision. */
  readonly fromRevision: number;
  /** The watch sends those that match the selection first, as ADDED. */
  readonly initial: readonly StoredObject[];
  /** If set, a bookmark with this revision marks the end of the initial objects. */
  readonly initialEventsEnd?: number | undefined;
  /** Called when the initial objects are sent. */
  readonly onInitialized?: (() => void) | undefined;
  readonly bookmarks: boolean;
  readonly timeoutMs: number;
  /** Called for every event that is sent. */
  readonly onEvent: (sizeBytes: number) => void;
  /** The revision of the caches, for bookmarks. */
  currentRevision(): number;
  /** The limit for bytes that wait for a slow client. */
  readonly bufferBytes: number;
  readonly pause: () => Promise<void>;
  /** Aborts when the client disconnects. */
  readonly signal: CancelSignal | undefined;
}

/** A watch must not keep the objects that it began with in memory. */
type Lasting = Omit<WatchStreamOptions, 'initial'>;

const bookmarkEveryMs = 60_000;
/** The time between the last bookmark and the end of the watch. A client that resumes there misses little. */
const lastBookmarkBeforeMs = 2000;
const cork = 128 * 1024;

/**
 * The body of a watch. Each piece consists of whole frames. If a client is too slow for its buffer, the
 * watch ends, and the client resumes from the last revision that it received.
 */
export function createWatchStream({ initial, ...options }: WatchStreamOptions): AsyncIterable<Bytes> {
  const state = createWatchState(options);
  return new WatchBody(initialFrames(options, initial, state), state);
}

/** Not a generator: thousands of watches wait for their next event, and each step of one would keep several promises alive. */
class WatchBody implements AsyncIterableIterator<Bytes> {
  #initial: AsyncGenerator<Bytes> | undefined;
  readonly #state: WatchState;

  constructor(initial: AsyncGenerator<Bytes>, state: WatchState) {
    this.#initial = initial;
    this.#state = state;
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  next(): Promise<IteratorResult<Bytes>> {
    if (!this.#initial) return this.#state.take();
    return this.#initial.next().then((next) => {
      if (!next.done) return next;
      this.#initial = undefined;
      return this.#state.take();
    });
  }

  async return(): Promise<IteratorResult<Bytes>> {
    this.#state.abandon();
    return { done: true, value: undefined };
  }
}

/** Prepares objects for the selection and the renderer. */
async function load({ selection, renderer }: Lasting, stored: readonly StoredObject[]): Promise<void> {
  await selection.load(stored);
  await renderer.load(stored.filter((each) => selection.matches(each)));
}

interface WatchState {
  /** Returns waiting frames. Waits if there are none. */
  take(): Promise<IteratorResult<Bytes>>;
  /** Ends the watch without the waiting frames. */
  abandon(): void;
}

async function* initialFrames(
  options: Lasting,
  initial: readonly StoredObject[],
  state: WatchState,
): AsyncGenerator<Bytes> {
  const { renderer, selection } = options;
  try {
    let pieces: Bytes[] = [];
    let size = 0;
    if (options.needsLoading) await load(options, initial);
    for (const stored of initial) {
      if (!selection.matches(stored)) continue;
      const frame = renderer.frame('ADDED', stored);
      options.onEvent(frame.length);
      pieces.push(frame);
      size += frame.length;
      if (size < cork) continue;
      yield concatBytes(pieces);
      pieces = [];
      size = 0;
      await options.pause();
    }
    if (options.initialEventsEnd !== undefined) pieces.push(renderer.bookmark(options.initialEventsEnd, true));
    if (pieces.length > 0) yield concatBytes(pieces);
    options.onInitialized?.();
  } catch (error) {
    state.abandon();
    if (!(error instanceof StatusError)) throw error;
    yield renderer.error(error.status);
  }
}

function createWatchState(options: Lasting): WatchState {
  const { cache, renderer, selection, time } = options;
  const waiting: Bytes[] = [];
  let waitingBytes = 0;
  let ended = false;
  let reader: ((next: IteratorResult<Bytes>) => void) | undefined;
  let isDue = false;
  let isBroadcast = false;
  let lastSent = options.fromRevision;
  let bookmarks: Timer | undefined;
  let deadline: Timer | undefined;

  const end = (): void => {
    if (ended) return;
    ended = true;
    leave();
    bookmarks?.cancel();
    deadline?.cancel();
    options.signal?.removeEventListener('abort', end);
    deliver();
  };
  const deliver = (): void => {
    isDue = false;
    if (!reader || (waiting.length === 0 && !ended)) return;
    // Joined frames would be a copy for each watch of a broadcast. The connection still sends them in one write.
    const value = waiting.length > 1 && !isBroadcast ? concatBytes(waiting.splice(0)) : waiting.shift();
    reader(value ? { done: false, value } : { done: true, value });
    reader = undefined;
    waitingBytes -= value?.length ?? 0;
  };
  const read = (resolve: typeof reader): void => {
    reader = resolve;
    deliver();
  };
  const push = (frame: Bytes, audience = 1): void => {
    if (ended) return;
    waiting.push(frame);
    waitingBytes += frame.length;
    if (waitingBytes > options.bufferBytes) end();
    if (!reader || isDue) return;
    isDue = true;
    isBroadcast = audience > watchesPerTurn;
    // Later, so that the events of one commit make one write.
    if (isBroadcast) options.broadcast(deliver);
    else void resolved.then(deliver);
  };
  const listener: CacheListener = {
    event(event, audience) {
      const change = changeFor(selection, event);
      if (!change) return;
      lastSent = event.revision;
      const frame = renderer.frame(change.type, change.stored);
      options.onEvent(frame.length);
      push(frame, audience);
    },
    lost(why) {
      if (why === 'gap') push(renderer.error(statusErrors.watchExpired().status));
      // Nothing was missed. The bookmark lets the client resume without a list, perhaps on another server.
      // A watch with conversion is always behind here, and gets none.
      else if (options.bookmarks) bookmark();
      end();
    },
  };
  const fail = (error: unknown): void => {
    if (error instanceof StatusError) push(renderer.error(error.status));
    end();
  };
  const loaded = options.needsLoading ? loadEvents(listener, (stored) => load(options, stored), fail) : undefined;
  const bookmark = (): void => {
    const revision = options.currentRevision();
    if (revision <= lastSent || loaded?.isBehind) return;
    lastSent = revision;
    push(renderer.bookmark(revision, false));
  };
  let leave = (): void => undefined;
  leave = cache.subscribe(loaded?.listener ?? listener, options.fromRevision, selection.topic);
  if (options.bookmarks) bookmarks = scheduleBookmarks(time, options.timeoutMs, bookmark);
  deadline = time.after(options.timeoutMs, end);
  options.signal?.addEventListener('abort', end);
  if (options.signal?.aborted) end();

  return {
    take: () => new Promise(read),
    abandon() {
      waiting.length = 0;
      end();
    },
  };
}

const resolved = Promise.resolve();

function scheduleBookmarks(time: Time, timeoutMs: number, send: () => void): Timer {
  const lastMs = time.monotonic() + timeoutMs - lastBookmarkBeforeMs;
  let timer: Timer | undefined;
  const schedule = (): void => {
    const leftMs = lastMs - time.monotonic();
    if (leftMs <= 0) return;
    timer = time.after(Math.min(bookmarkEveryMs, leftMs), () => {
      schedule();
      send();
    });
  };
  schedule();
  return { cancel: () => timer?.cancel() };
}

/** The event as a watch with a selection sees it: an object that no longer matches is deleted. */
function changeFor(
  selection: Selection,
  event: CacheEvent,
): { readonly type: CacheEvent['type']; readonly stored: StoredObject } | undefined {
  if (!event.stored.key.startsWith(selection.prefix)) return undefined;
  if (selection.everything) return event;
  const before = event.before !== undefined && selection.matches(event.before);
  if (event.type === 'DELETED') return before ? event : undefined;
  const now = selection.matches(event.stored);
  if (now) return { type: before ? 'MODIFIED' : 'ADDED', stored: event.stored };
  return before && event.before ? { type: 'DELETED', stored: event.before.at(event.revision) } : undefined;
}
