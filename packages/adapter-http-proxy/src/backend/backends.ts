import { type ServicePort, servicePortKey } from '@trireme/http-routing';
import type { Deadlines } from '../deadlines.ts';
import { Backend } from './backend.ts';

/** All backends. A backend that was never set has no endpoints. */
export class Backends {
  readonly #deadlines: Deadlines;
  readonly #byKey = new Map<string, Backend>();
  /** Saves each request the making of a key. */
  readonly #byPort = new WeakMap<ServicePort, Backend>();

  constructor(deadlines: Deadlines) {
    this.#deadlines = deadlines;
  }

  /** By `servicePortKey`. */
  named(key: string): Backend {
    const backend = this.#byKey.get(key) ?? new Backend(this.#deadlines);
    this.#byKey.set(key, backend);
    return backend;
  }

  at(port: ServicePort): Backend {
    const known = this.#byPort.get(port);
    if (known) return known;
    const backend = this.named(servicePortKey(port));
    this.#byPort.set(port, backend);
    return backend;
  }

  /** Closes the connections to all endpoints after their requests. */
  close(): void {
    for (const backend of this.#byKey.values()) backend.set({ endpoints: [], protocol: 'http' });
  }
}
