/**
 * Server and client of etcd's v3 API. The server offers any `Kv` by gRPC and JSON; the client implements `Kv` with any etcd
 * server.
 *
 * @example
 * import { createEtcdKv, createEtcdServer } from '@trireme/etcd-api';
 *
 * const server = await createEtcdServer({ kv, listen: [{ host: '127.0.0.1', port: 2379 }], logger });
 * // ETCDCTL_API=3 etcdctl --endpoints 127.0.0.1:2379 put greeting hello
 * const client = createEtcdKv({ endpoints: server.urls, time });
 * const { kvs } = await client.range({ key: utf8('greeting') });
 * client.close();
 * await server.close();
 */
export { type AutoCompaction, durationMs, parseAutoCompaction, runAutoCompaction } from './auto-compaction/index.ts';
export { createEtcdServer, type EtcdServerOptions } from './create-etcd-server.ts';
export { reportsProgressEarly } from './early-progress.ts';
export { createEtcdAdmin, type EtcdAdmin, type EtcdStatus } from './etcd-admin.ts';
export { createEtcdKv, type EtcdKv } from './etcd-kv.ts';
export { type EtcdSnapshotPiece, type EtcdUser, readEtcdSnapshot } from './etcd-snapshot.ts';
export type { EtcdClientTls } from './grpc-channel.ts';
export { type MemberIdMessage, toBigInt } from './mapping/index.ts';
export { prefixedKv } from './prefixed-kv.ts';
export {
  createEtcdPages,
  type EtcdPages,
  type Passwords,
  type RpcCaller,
  type RpcMethod,
  type RpcServer,
  type SignedTokens,
} from './service/index.ts';
export { statusMetrics } from './service/pages.ts';
export { createJwtTokens } from './tokens/jwt-tokens.ts';
export type { EtcdServerTls } from './transport/index.ts';
