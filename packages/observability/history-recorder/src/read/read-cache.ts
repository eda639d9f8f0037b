import type { Time, Timer } from '@trireme/ports';

const maxBytes = 64 * 2 ** 20;
const idleMs = 30_000;

/** A least-recently-used cache of decoded parts, cleared after `idleMs` without a read. */
export class ReadCache {
  readonly #time: Time;
  /** In the order of their last use. */
  readonly #entries = new Map<object, { readonly value: unknown; readonly bytes: number }>();
  #bytes = 0;
  #timer: Timer | undefined;

  constructor(time: Time) {
    this.#time = time;
  }

  async get<T>(key: object, load: () => Promise<T>, sizeOf: (value: T) => number): Promise<T> {
    let entry = this.#entries.get(key);
    if (!entry) {
      const value = await load();
      entry = { value, bytes: sizeOf(value) };
    }
    this.#delete(key);
    this.#entries.set(key, entry);
    this.#bytes += entry.bytes;
    if (this.#bytes > maxBytes) {
      for (const oldest of this.#entries.keys()) {
        if (this.#bytes <= maxBytes) break;
        this.#delete(oldest);
      }
    }
    return entry.value as T;
  }

  /** Call it after each read. */
  clearWhenIdle(): void {
    this.#timer?.cancel();
    this.#timer = this.#time.after(idleMs, () => this.clear());
  }

  clear(): void {
    this.#timer?.cancel();
    this.#entries.clear();
    this.#bytes = 0;
  }

  #delete(key: object): void {
    this.#bytes -= this.#entries.get(key)?.bytes ?? 0;
    this.#entries.delete(key);
  }
}
