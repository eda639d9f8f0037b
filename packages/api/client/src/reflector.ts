import { StatusError } from '@trireme/api-machinery';
import { messageOf } from '@trireme/base';
import { type CancelSignal, sleep, type World } from '@trireme/ports';
import type { ApiObject } from '@trireme/schema';
import type { ListOptions, ResourceClient, WatchEvent } from './api-client.ts';
import { type Backoff, createBackoff } from './backoff.ts';

/** Receives the objects of a reflector, in the order of the resource's history. */
export interface ReflectorSink<T extends ApiObject> {
  replace(objects: readonly T[], resourceVersion: string): void;
  apply(event: WatchEvent<T>): void;
}

export interface ReflectorOptions {
  readonly select: Pick<ListOptions, 'namespace' | 'fieldSelector' | 'labelSelector'>;
  readonly pageSize: number;
  /** Each watch lasts between this and twice as long. */
  readonly minWatchSeconds: number;
}

// If the server has not ended the watch by then, the connection is dead.
const watchGraceMs = 30_000;
/** Jitter can double it. Upstream waits up to 30 s, for clusters of thousands of nodes. */
const maxRetryMs = 5000;
// A watch that ends sooner without an event is retried with backoff, not in a tight loop.
const shortWatchMs = 1000;

/**
 * Lists the objects, then watches from that version, until `signal` aborts. A watch that ends is resumed from the last version;
 * after 410 (the history is gone) the objects are listed again. Lists always ask for the newest state, so the copy never goes
 * back in time.
 */
export async function runReflector<T extends ApiObject>(
  deps: World,
  client: ResourceClient<T>,
  sink: ReflectorSink<T>,
  options: ReflectorOptions,
  signal: CancelSignal,
): Promise<void> {
  const backoff = createBackoff(
    { clock: deps.time, random: deps.random },
    { initialMs: 800, maxMs: maxRetryMs, factor: 2, jitter: 1, resetAfterMs: 120_000 },
  );
  let resourceVersion: string | undefined;
  while (!signal.aborted) {
    try {
      if (resourceVersion === undefined) {
        const page = await client.listAll({ ...options.select, limit: options.pageSize, signal });
        if (signal.aborted) return;
        resourceVersion = page.metadata.resourceVersion ?? '0';
        sink.replace(page.items, resourceVersion);
      }
      await watchOnce(deps, client, options, signal, resourceVersion, (event) => {
        resourceVersion = event.object.metadata.resourceVersion ?? resourceVersion;
        sink.apply(event);
      });
    } catch (error) {
      if (signal.aborted) return;
      if (isHistoryGone(error)) resourceVersion = undefined;
      await pause(deps, backoff, signal, error);
    }
  }
}

async function watchOnce<T extends ApiObject>(
  deps: World,
  client: ResourceClient<T>,
  options: ReflectorOptions,
  signal: CancelSignal,
  resourceVersion: string,
  onEvent: (event: WatchEvent<T>) => void,
): Promise<void> {
  const startMs = deps.time.monotonic();
  const timeoutSeconds = Math.floor(options.minWatchSeconds * (1 + deps.random.float()));
  const attempt = new AbortController();
  const abort = (): void => attempt.abort();
  const deadline = deps.time.after(timeoutSeconds * 1000 + watchGraceMs, abort);
  signal.addEventListener('abort', abort);
  let seen = 0;
  try {
    const events = client.watch({
      ...options.select,
      resourceVersion,
      allowBookmarks: true,
      timeoutSeconds,
      signal: attempt.signal,
    });
    for await (const event of events) {
      if (signal.aborted) return;
      seen++;
      onEvent(event);
    }
  } finally {
    deadline.cancel();
    signal.removeEventListener('abort', abort);
  }
  if (seen === 0 && deps.time.monotonic() - startMs < shortWatchMs) throw new Error('the watch ended at once');
}

/** True for 410: the server has compacted the versions that the watch needs. */
function isHistoryGone(error: unknown): boolean {
  return error instanceof StatusError && (error.status.code === 410 || error.code === 'Expired');
}

async function pause(deps: World, backoff: Backoff, signal: CancelSignal, error: unknown): Promise<void> {
  const delayMs = backoff.nextDelayMs();
  deps.logger.log(isHistoryGone(error) ? 'info' : 'warn', 'the watch failed and will be resumed', {
    error: messageOf(error),
    delayMs: Math.round(delayMs),
  });
  await sleep(deps.time, delayMs, signal);
}
