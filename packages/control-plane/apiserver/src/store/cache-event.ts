import type { StoredObject } from './stored-object.ts';

/** A change of an object. */
export interface CacheEvent {
  readonly type: 'ADDED' | 'MODIFIED' | 'DELETED';
  readonly revision: number;
  /** For a deletion: the last state of the object, at the revision of the deletion. */
  readonly stored: StoredObject;
  readonly before: StoredObject | undefined;
}

export interface CacheListener {
  /** Called synchronously for each change, in order. Must not throw. `audience`: the number of listeners that get it. */
  event(event: CacheEvent, audience?: number): void;
  /**
   * The subscription has ended. 'gap': the listener has missed events. 'ended': it has missed none and may subscribe
   * again.
   */
  lost(why: 'gap' | 'ended'): void;
}
