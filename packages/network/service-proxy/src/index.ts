/**
 * Computes the kernel configuration of a node's network: rule sets that make Services work and enforce network policies, their
 * nftables scripts, the minimal script from one rule set to the next, the UDP connections to forget, and the routes and tunnels
 * to other nodes. Pure: equal input gives equal text.
 *
 * @example
 * import { changeNft, createServiceTable, renderNft, setBaseRules, setServiceRules } from '@trireme/service-proxy';
 *
 * const table = createServiceTable();
 * setBaseRules(table, node);
 * setServiceRules(table, service, endpointSlices, node);
 * const change = table.takeChange(); // undefined the first time
 * await nft.apply(change ? changeNft(change.before, change.after) : renderNft(table.whole()));
 */
export { announcedByAnnotation } from './announced-addresses.ts';
export { countPaths, type PathCounts } from './between-nodes/count-paths.ts';
export { type NodeLink, nodeLinkAnnotation, type RouteMode } from './between-nodes/node-link.ts';
export { nodeRoutes, nodeTunnel } from './between-nodes/node-routes.ts';
export { bridgeAddress, podMtu, tunnelDevices } from './between-nodes/tunnel.ts';
export { tunnelTable } from './between-nodes/tunnel-rules.ts';
export { wireGuard, wireGuardRules } from './between-nodes/wireguard.ts';
export { changeNft } from './change-nft.ts';
export { headlessLabel, type Place, serviceNameLabel, type Targets, targetsOf } from './endpoints.ts';
export { healthChecks } from './health-checks.ts';
export {
  admitsPort,
  type Connection,
  type ConnectionEnd,
  connectionDenials,
  type Denial,
  isolationOf,
  type PolicyRule,
} from './network-policy/connection-verdict.ts';
export {
  type DataPathSources,
  dataPathAccess,
  dataPathIdentity,
  dataPathSources,
} from './network-policy/data-path-access.ts';
export { networkPolicyTable, PolicyTable } from './network-policy/policy-table.ts';
export { deleteNft, renderNft } from './render-nft.ts';
export { renewNft } from './renew-nft.ts';
export { type Family, nftFamily, type RuleSet } from './rule-set.ts';
export {
  createServiceTable,
  type NodeRulesInput,
  type ServiceRulesOptions,
  setBaseRules,
  setServiceRules,
} from './service-rules.ts';
export { staleConnections } from './stale-connections.ts';
export { staleFlows } from './stale-flows.ts';
