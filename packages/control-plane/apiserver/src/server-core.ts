import type { TaskGroup } from '@trireme/async';
import type { History } from '@trireme/history-recorder';
import type { Kv, World } from '@trireme/ports';
import type { TypeTable } from '@trireme/schema';
import type { ForeignTokens } from './auth/foreign-tokens.ts';
import type { ServiceAccountTokens } from './auth/service-account-tokens.ts';
import type { TokenReviewer } from './auth/token-reviewer.ts';
import type { Authorizer } from './authz/authorizer.ts';
import type { Rbac } from './authz/rbac.ts';
import type { ApiCatalogue } from './catalogue/api-catalogue.ts';
import type { EncryptedStore } from './encryption/encrypt-store.ts';
import type { BroadcastQueue } from './handlers/broadcast-queue.ts';
import type { ServerMetrics } from './metrics/server-metrics.ts';
import type { NodeDialer, StartTls } from './node-dialer.ts';
import type { Registry } from './registry/registry.ts';
import type { ObjectFeed } from './store/object-feed.ts';
import type { ObjectStore } from './store/object-store.ts';
import type { RemoteServers } from './webhook/remote-servers.ts';
import type { WebhookClient } from './webhook/webhook-client.ts';

/** The parts of a server that handlers use. Each handler names those that it needs with `Pick`. */
export interface ServerCore extends World {
  readonly kv: Kv;
  /** Absent: all values are stored as they are. */
  readonly encryption: EncryptedStore | undefined;
  /** Absent: the server keeps no history. */
  readonly history: History | undefined;
  /** The background work of the server. */
  readonly tasks: TaskGroup;
  readonly metrics: ServerMetrics;
  readonly catalogue: ApiCatalogue;
  /** Those of the catalogue. */
  readonly types: TypeTable;
  readonly feed: ObjectFeed;
  readonly broadcast: BroadcastQueue;
  readonly store: ObjectStore;
  readonly registry: Registry;
  readonly authorizer: Authorizer;
  readonly rbac: Rbac;
  /** Absent if the server has no signer for service account tokens. */
  readonly tokens: ServiceAccountTokens | undefined;
  /** For all tokens, those of `foreignTokens` included. */
  readonly tokenReviewers: readonly TokenReviewer[];
  readonly foreignTokens: readonly ForeignTokens[];
  readonly dialNode: NodeDialer | undefined;
  /** Absent: the server cannot proxy requests to pods with `https:`. */
  readonly startTls: StartTls | undefined;
  /** HTTP connections to aggregated API servers and webhooks. */
  readonly remoteServers: RemoteServers;
  readonly webhooks: WebhookClient;
}
