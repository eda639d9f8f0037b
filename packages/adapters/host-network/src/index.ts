/**
 * A machine's packet filter, tracked connections, routes, tunnels and virtual addresses, by nft, conntrack and iproute2. They change
 * the network namespace of this process. `bridge/` connects the nodes of one machine, each in a network namespace of its own.
 * `own-address/` chooses the address of a server or a node, and follows its changes.
 *
 * @example
 * import { createConntrack, createNftables, createRoutes } from '@trireme/adapter-host-network';
 *
 * const nft = createNftables({ logger });
 * await nft.apply('table ip trireme {}\n');
 * console.log(await nft.list('ip'));
 * await createConntrack({ logger }).forget(['-p', 'udp', '--orig-dst', '10.96.0.10']);
 * await createRoutes({ logger }).replace({ cidr: '10.244.1.0/24', via: '10.0.0.2' });
 * await createVirtualAddresses({ logger }).hold('10.0.0.50', 30);
 */

export { applyNetworkPlan, undoNetworkPlan } from './bridge/apply-plan.ts';
export { chooseRanges, hostRouteDestinations } from './bridge/choose-ranges.ts';
export { enableForwarding, restoreForwarding } from './bridge/forwarding.ts';
export { type NodeNetworkPlan, nodeNetworkPlan } from './bridge/plan.ts';
export { createConntrack } from './conntrack.ts';
export { acceptTraffic, forgetTraffic, readForwardRules } from './firewall/accept-traffic.ts';
export { closedPorts, type Firewall, type FirewallPort, openingCommand, portText } from './firewall/firewall.ts';
export { closePorts, openPorts, readFirewall } from './firewall/open-ports.ts';
export { readMachineLink, readPodMtu } from './machine-link.ts';
export { createNftables } from './nftables.ts';
export { addressFile, certifiedAddresses } from './own-address/address-record.ts';
export { isLoopback } from './own-address/choose-address.ts';
export {
  type AddressDeps,
  awaitGivenAddress,
  describeMissing,
  findOwnAddress,
  followSecondAddress,
  type OwnAddress,
} from './own-address/follow-address.ts';
export { machineNetwork } from './own-address/machine-network.ts';
export { createRoutes } from './routes.ts';
export { tuneConntrack } from './tune-conntrack.ts';
export { createTunnels } from './tunnels.ts';
export { createLoopbackAddresses, createVirtualAddresses } from './virtual-addresses.ts';
export { createWireGuard, ensureWireGuardDevice, newWireGuardKey, wireGuardPublicKey } from './wireguard.ts';
