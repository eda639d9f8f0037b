import { createDeferred, type Deferred } from './deferred.ts';

/**
 * A stream with one reader and a synchronous producer. `for await` reads the items in order. After `end` and `fail` the reader
 * first gets the remaining items. The queue has no limit; the producer must check `size`.
 */
export interface AsyncQueue<T> extends AsyncIterable<T> {
  readonly size: number;
  readonly closed: boolean;
  push(item: T): void;
  end(): void;
  fail(error: unknown): void;
}

/** `onReturn` is called if the reader leaves its loop early, so that the producer can release its source. */
export function createAsyncQueue<T>(onReturn?: () => void): AsyncQueue<T> {
  return new Queue(onReturn);
}

/** A class, because V8 keeps all that the getters of an object literal refer to until a collection of the whole heap. */
class Queue<T> implements AsyncQueue<T> {
  readonly #onReturn: (() => void) | undefined;
  #items: T[] = [];
  #head = 0;
  #waiting: Deferred<IteratorResult<T>> | undefined;
  #ending: { readonly error?: unknown; readonly failed: boolean } | undefined;

  constructor(onReturn: (() => void) | undefined) {
    this.#onReturn = onReturn;
  }

  get size(): number {
    return this.#items.length - this.#head;
  }

  get closed(): boolean {
    return this.#ending !== undefined;
  }

  readonly push = (item: T): void => {
    if (this.#ending) return;
    if (this.#waiting) this.#waiting.resolve({ done: false, value: item });
    else this.#items.push(item);
    this.#waiting = undefined;
  };

  readonly end = (): void => {
    this.#ending ??= { failed: false };
    this.#waiting?.resolve({ done: true, value: undefined });
  };

  readonly fail = (error: unknown): void => {
    this.#ending ??= { failed: true, error };
    this.#waiting?.reject(error);
  };

  [Symbol.asyncIterator](): AsyncIterator<T> {
    return {
      next: () => this.#next(),
      return: () => {
        this.#items = [];
        this.#head = 0;
        this.end();
        this.#onReturn?.();
        return Promise.resolve({ done: true, value: undefined });
      },
    };
  }

  #next(): Promise<IteratorResult<T>> {
    if (this.size > 0) {
      const value = this.#items[this.#head++] as T;
      if (this.#head === this.#items.length || this.#head > 1024) {
        this.#items = this.#items.slice(this.#head);
        this.#head = 0;
      }
      return Promise.resolve({ done: false, value });
    }
    if (this.#ending?.failed) return Promise.reject(this.#ending.error);
    if (this.#ending) return Promise.resolve({ done: true, value: undefined });
    this.#waiting = createDeferred();
    return this.#waiting.promise;
  }
}
