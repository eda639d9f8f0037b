import { createDeferred, createHeap, deepFreeze, messageOf } from '@trireme/base';
import type { Logger, World } from '@trireme/ports';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import type { ResourceClient, WatchEvent } from './api-client.ts';
import type { Informer, InformerHandler } from './informer.ts';
import { type Change, createObjectStore } from './object-store.ts';
import { type ReflectorOptions, runReflector } from './reflector.ts';

export interface InformerOptions extends ReflectorOptions {
  /** Freezes every object, so that a test fails if a reader changes the shared copy. */
  readonly freeze: boolean;
  readonly onStop?: () => void;
}

interface Waiter {
  readonly resourceVersion: number;
  resolve(): void;
}

/** Starts at once. After `stop` the lister keeps its objects, and pending promises stay pending. */
export function createInformer<T extends ApiObject>(
  deps: World,
  client: ResourceClient<T>,
  ref: ResourceRef<T>,
  options: InformerOptions,
): Informer<T> {
  const { time, random } = deps;
  const logger = deps.logger.with({ resource: ref.resource });
  const store = createObjectStore<T>();
  const handlers = new Set<InformerHandler<T>>();
  const firstList = createDeferred<void>();
  const stopped = new AbortController();
  const waiters = createHeap<Waiter>((a, b) => a.resourceVersion < b.resourceVersion);
  let synced = false;
  let resourceVersion = 0;

  const announce = (change: Change<T>): void => {
    for (const handler of [...handlers]) if (handlers.has(handler)) tell(logger, handler, change);
  };
  const moveTo = (version: string | undefined): void => {
    resourceVersion = Math.max(resourceVersion, Number(version) || 0);
    while ((waiters.peek()?.resourceVersion ?? Number.POSITIVE_INFINITY) <= resourceVersion) waiters.pop()?.resolve();
  };
  const own = (object: T): T => (options.freeze ? deepFreeze(object) : object);
  const changeOf = (event: WatchEvent<T>): Change<T> | undefined => {
    if (event.type === 'BOOKMARK') return undefined;
    return event.type === 'DELETED' ? store.remove(own(event.object)) : store.set(own(event.object));
  };

  const sink = {
    replace(objects: readonly T[], version: string): void {
      const changes = store.replace(objects.map(own));
      synced = true;
      for (const change of changes) announce(change);
      moveTo(version);
      firstList.resolve();
    },
    apply(event: WatchEvent<T>): void {
      const change = changeOf(event);
      if (change) announce(change);
      moveTo(event.object.metadata.resourceVersion);
    },
  };
  runReflector({ time, random, logger }, client, sink, options, stopped.signal).catch((error: unknown) => {
    logger.log('error', 'the informer stopped, which is a bug', { error: messageOf(error) });
  });

  return {
    ref,
    lister: store.lister,
    get synced() {
      return synced;
    },
    whenSynced: () => firstList.promise,
    get resourceVersion() {
      return resourceVersion;
    },
    whenAt(version) {
      if (resourceVersion >= version) return Promise.resolve();
      return new Promise((resolve) => waiters.push({ resourceVersion: version, resolve }));
    },
    subscribe(handler) {
      for (const object of store.lister.list()) tell(logger, handler, { type: 'added', object });
      handlers.add(handler);
      return () => handlers.delete(handler);
    },
    stop() {
      stopped.abort();
      handlers.clear();
      options.onStop?.();
    },
  };
}

function tell<T extends ApiObject>(logger: Logger, handler: InformerHandler<T>, change: Change<T>): void {
  try {
    if (change.type === 'added') handler.added?.(change.object);
    else if (change.type === 'updated') handler.updated?.(change.object, change.old);
    else handler.deleted?.(change.object);
  } catch (error) {
    // A bug in one subscriber must not stop the copy that the others read.
    logger.log('error', 'an informer handler threw', { error: messageOf(error) });
  }
}
