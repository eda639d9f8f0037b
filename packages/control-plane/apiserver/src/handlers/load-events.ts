import type { CacheEvent, CacheListener } from '../store/cache-event.ts';
import type { StoredObject } from '../store/stored-object.ts';

export interface LoadedEvents {
  /** Receives events from the cache. */
  readonly listener: CacheListener;
  /** True while there are events that were not passed on yet. */
  readonly isBehind: boolean;
}

/**
 * Passes events on after `load` has prepared their objects. Keeps their order, and loads all events together that arrive
 * during one call of `load`. If it fails, `onFailure` is called and no more events follow.
 */
export function loadEvents(
  target: CacheListener,
  load: (stored: readonly StoredObject[]) => Promise<void>,
  onFailure: (error: unknown) => void,
): LoadedEvents {
  /** Calls of the target, in order. */
  let waiting: { readonly objects: readonly StoredObject[]; pass(): void }[] = [];
  let isRunning = false;
  const run = async (): Promise<void> => {
    isRunning = true;
    try {
      while (waiting.length > 0) {
        const batch = waiting;
        waiting = [];
        await load(batch.flatMap(({ objects }) => objects));
        for (const { pass } of batch) pass();
      }
      isRunning = false;
    } catch (error) {
      onFailure(error);
    }
  };
  const add = (objects: readonly StoredObject[], pass: () => void): void => {
    waiting.push({ objects, pass });
    if (!isRunning) void run();
  };
  return {
    listener: {
      event: (event, audience) => add(objectsOf(event), () => target.event(event, audience)),
      lost: (why) => add([], () => target.lost(why)),
    },
    get isBehind() {
      return isRunning;
    },
  };
}

/** A deletion shows the state before it. */
function objectsOf({ type, stored, before }: CacheEvent): readonly StoredObject[] {
  const now = type === 'DELETED' ? [] : [stored];
  return before ? [...now, before] : now;
}
