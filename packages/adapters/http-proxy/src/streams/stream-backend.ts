import { chooseDestination, type Destination } from '@trireme/http-routing';
import type { Backends } from '../backend/backends.ts';
import type { Observer } from '../observe/observer.ts';

export interface StreamContext {
  readonly backends: Backends;
  readonly observer: Pick<Observer, 'onBackendError'>;
}

export type StreamTarget = Extract<Destination, { readonly backend: object }>;

/** Undefined for the share of a reference that could not be resolved. */
export function chooseTarget(destinations: readonly Destination[]): StreamTarget | undefined {
  const chosen = chooseDestination(destinations, Math.random());
  return chosen && 'backend' in chosen ? chosen : undefined;
}
