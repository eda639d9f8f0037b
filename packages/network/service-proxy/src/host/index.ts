/**
 * Runs a node's service proxy and network policies: watches the cluster, and writes the computed rules and routes to the kernel.
 *
 * @example
 * import { createProxyHost } from '@trireme/service-proxy/host';
 *
 * const node = { nodeName: 'n1', nodeAddresses: ['10.0.0.2'], podCidr: '10.244.0.0/24' };
 * const ranges = { clusterCidr: '10.244.0.0/16', serviceCidr: '10.96.0.0/12' };
 * await createProxyHost({ informers, nft, conntrack, routes, time, logger }, { ...node, ...ranges }).start();
 */

export { createAddressHost } from './create-address-host.ts';
export { createPolicyHost, nodeFacts, podFacts } from './create-policy-host.ts';
export { createProxyHost, zoneOf } from './create-proxy-host.ts';
export type { OpenHealthPort } from './health/health-service.ts';
export { followServiceSlices } from './service-slices.ts';
export { createSyncLoop } from './sync-loop.ts';
