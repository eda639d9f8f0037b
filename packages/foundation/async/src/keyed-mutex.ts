/** One mutex per key. Waiters acquire it first in, first out. An unlocked key uses no memory. */
export class KeyedMutex {
  /** For each key, a promise that resolves when the last waiter unlocks. */
  readonly #last = new Map<string, Promise<void>>();

  /** Waits for the mutex of `key`, and returns the function that releases it. */
  async lock(key: string): Promise<() => void> {
    const previous = this.#last.get(key);
    const unlocked = Promise.withResolvers<void>();
    this.#last.set(key, unlocked.promise);
    await previous;
    return () => {
      if (this.#last.get(key) === unlocked.promise) this.#last.delete(key);
      unlocked.resolve();
    };
  }

  /** Holds the mutex of `key` while `task` runs. */
  async run<T>(key: string, task: () => Promise<T>): Promise<T> {
    const unlock = await this.lock(key);
    try {
      return await task();
    } finally {
      unlock();
    }
  }
}
