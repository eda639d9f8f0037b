/**
 * The processes of a real node: `agent` with the kubelet and its runtime, `proxy` with Services and DNS, `http-proxy`
 * with the data path of Ingresses, and `watchdog`.
 */

export { type AgentOptions, imagesRoot, mountNamespaceVariable } from './agent-options.ts';
export { type EvictionOptions, evictionPolicy, imageDiskLimits } from './eviction-policy.ts';
export { checkPasswordsCommand, type HttpProxyOptions } from './http-proxy/http-proxy-options.ts';
export { nodeData } from './identity/node-data.ts';
export { clusterCidrOf, expiryProblem, nodeFileName, readNodeIdentity } from './identity/node-identity.ts';
export { nodeTransport } from './identity/renew-identity.ts';
export { nodeNameOf } from './node-name.ts';
export type { ProxyOptions } from './proxy/proxy-options.ts';
