import type { Metrics } from '@trireme/base/metrics';
import type { ApiClient, InformerFactory } from '@trireme/client';
import type { World } from '@trireme/ports';
import type { NodeIdentity } from '../identity/node-identity.ts';
import type { ProxyOptions } from './proxy-options.ts';

/** A service that the proxy process runs for its node. */
export interface NodePart {
  /** Resolves when the service is ready. */
  start(): Promise<void>;
  stop(): Promise<void>;
}

export interface NodeContext extends World {
  readonly client: ApiClient;
  readonly informers: InformerFactory;
  readonly metrics: Metrics;
  readonly identity: NodeIdentity;
  readonly options: ProxyOptions;
}
