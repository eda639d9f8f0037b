import type {
  AccessPolicy,
  BackendTls,
  HeaderChanges,
  HttpTimeouts,
  RequestVariables,
  ServicePort,
} from '@trireme/http-routing';
import type { Fields } from '@trireme/http1';

/** The data path answers the request itself. */
export interface OwnAnswer {
  readonly type: 'answer';
  readonly status: number;
  /** '' for the status 204. Bytes are sent unchanged, and `fields` has their type. */
  readonly text: string | Buffer;
  readonly fields?: Fields;
}

export interface Forward {
  readonly type: 'forward';
  readonly backend: ServicePort;
  readonly protocol: 'h2c' | undefined;
  readonly tls?: BackendTls | undefined;
  readonly target: string;
  readonly fields: Fields;
  readonly mirrors: readonly ServicePort[];
  readonly timeouts: HttpTimeouts | undefined;
  /** Must succeed first. */
  readonly login?: Login | undefined;
  /** The value of the rule's affinity cookie in the request. */
  readonly affinityCookie?: string | undefined;
}

export interface Login {
  readonly type: 'login';
  readonly access: AccessPolicy;
  readonly variables: RequestVariables;
  /** The client's address is enough. The headers that a login would set are still removed. */
  readonly isWaived: boolean;
  /** The path and the query after the filters that precede the login. */
  readonly target?: string;
  /** Applied to the headers for the endpoint after the login. */
  readonly laterChanges?: readonly HeaderChanges[];
}
