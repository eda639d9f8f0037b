/** The services of etcd's v3 API over the port `Kv`, independent of the transport. */

export type { Passwords, SignedTokens } from './access.ts';
export { createEtcdPages, type EtcdPages } from './pages.ts';
export type { CallerCertificate, RpcCaller, RpcMethod, RpcServer, Send } from './rpc.ts';
export { etcdMethods } from './service.ts';
export type { ServiceDeps } from './service-deps.ts';
