import type { HttpBackend } from './http-backend.ts';
import type { HttpRouting } from './routing.ts';

/** Answers HTTP requests on a node. Changes apply to new requests; open ones are not disturbed. */
export interface HttpDataPath {
  /** Resolves with the state of each listener, in their order, once the node listens or has failed to. */
  route(routing: HttpRouting): Promise<readonly PortState[]>;
  /** Sets some backends, by `servicePortKey`. A backend is forgotten when a new routing no longer has it. */
  setBackends(backends: readonly (readonly [key: string, backend: HttpBackend])[]): void;
  /** Lets open requests finish, within a limit. */
  stop(): Promise<void>;
}

export interface PortState {
  readonly port: number;
  /** The reason why the node cannot listen. */
  readonly problem?: string | undefined;
}
