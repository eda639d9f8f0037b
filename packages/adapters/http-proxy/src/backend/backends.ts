import { type HttpRouting, routedPorts, type ServicePort, servicePortKey } from '@trireme/http-routing';
import type { Deadlines } from '../deadlines.ts';
import { Backend } from './backend.ts';

/** All backends. A backend that was never set has no endpoints. */
export class Backends {
  readonly #deadlines: Deadlines;
  readonly #byKey = new Map<string, Backend>();
  /** Saves each request the making of a key. */
  #byPort = new WeakMap<ServicePort, Backend>();
  /** The keys of the current routing. */
  #routed: readonly string[] = [];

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
    const backend = this.#byKey.get(servicePortKey(port));
    if (!backend) return new Backend(this.#deadlines);
    this.#byPort.set(port, backend);
    return backend;
  }

  hasEndpoints(port: ServicePort): boolean {
    return this.at(port).hasEndpoints;
  }

  /** Forgets the backends that the last routing had and this one lacks. Others may be set for a routing that is on its way. */
  keepRouted(routing: HttpRouting): void {
    const routed = routedPorts(routing);
    for (const key of this.#routed.filter((each) => !routed.has(each))) {
      this.#byKey.get(key)?.set({ endpoints: [], protocol: 'http' });
      this.#byKey.delete(key);
    }
    this.#routed = [...routed.keys()];
    this.#byPort = new WeakMap();
  }

  /** Closes the connections to all endpoints after their requests. */
  close(): void {
    for (const backend of this.#byKey.values()) backend.set({ endpoints: [], protocol: 'http' });
  }
}
