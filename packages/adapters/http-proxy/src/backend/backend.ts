import type { HttpBackend } from '@trireme/http-routing';
import type { Deadlines } from '../deadlines.ts';
import { Endpoint } from './endpoint.ts';

/** The endpoints of a Service's port. */
export class Backend {
  /** Network policies have removed endpoints. */
  isRestricted = false;
  readonly #deadlines: Deadlines;
  #endpoints = new Map<string, Endpoint>();
  #list: readonly Endpoint[] = [];
  #protocol: HttpBackend['protocol'] = 'http';

  constructor(deadlines: Deadlines) {
    this.#deadlines = deadlines;
  }

  get protocol(): HttpBackend['protocol'] {
    return this.#protocol;
  }

  get hasEndpoints(): boolean {
    return this.#list.length > 0;
  }

  /** Requests in progress at removed endpoints continue. */
  set({ endpoints, protocol, isRestricted = false }: HttpBackend): void {
    const next = new Map<string, Endpoint>();
    for (const each of endpoints) {
      const key = `${each.address} ${each.port} ${each.source}`;
      next.set(key, this.#endpoints.get(key) ?? new Endpoint(each, this.#deadlines));
    }
    for (const [key, endpoint] of this.#endpoints) if (!next.has(key)) endpoint.remove();
    this.#endpoints = next;
    this.#list = [...next.values()];
    this.#protocol = protocol;
    this.isRestricted = isRestricted;
  }

  /** The endpoint with this mark, unless it has failed lately. */
  marked(mark: string): Endpoint | undefined {
    return this.#list.find((each) => each.mark === mark && each.avoidedUntilMs < performance.now());
  }

  /**
   * Takes two endpoints at random and returns the one with fewer open requests. Avoids endpoints that were tried for this
   * request or have failed lately, while there are others.
   */
  choose(tried: readonly Endpoint[]): Endpoint | undefined {
    if (this.#list.length <= 1 && tried.length === 0) return this.#list[0];
    const nowMs = performance.now();
    const untried = tried.length === 0 ? this.#list : this.#list.filter((each) => !tried.includes(each));
    const sound = untried.filter((each) => each.avoidedUntilMs < nowMs);
    const choice = sound.length > 0 ? sound : untried.length > 0 ? untried : this.#list;
    const one = choice[Math.floor(Math.random() * choice.length)];
    const other = choice[Math.floor(Math.random() * choice.length)];
    return one && other && other.openRequests < one.openRequests ? other : one;
  }
}
