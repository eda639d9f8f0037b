import { parseIp, someCidrContains } from '@trireme/base';
import { endpointText, type Target } from './endpoints.ts';
import { addressType, type Lookup } from './lookups.ts';
import { nftName } from './names.ts';
import { anyOf, type Family, type NftChain } from './rule-set.ts';
import type { RulePart, SetDefinition } from './rule-table.ts';
import type { ServicePortPlan } from './service-ports.ts';

export type ServiceChains = Omit<RulePart, 'udp'>;

export interface ChainContext {
  readonly family: Family;
  readonly clusterCidr: string;
  readonly podCidr?: string | undefined;
  readonly masqueradeAll: boolean;
  readonly nodeAddresses: readonly string[];
}

/** The maximum number of clients with affinity to one endpoint. */
const affinitySize = 65_535;

/**
 * The chains of one port of a Service. 'service' balances over all endpoints, 'local' over those of this node. 'external'
 * selects one of the two for traffic from outside. Each endpoint has a chain that translates the destination address.
 */
export function servicePortChains(plan: ServicePortPlan, context: ChainContext): ServiceChains {
  const { cluster, local } = plan.targets;
  const external = isExternal(plan);
  const needsCluster = cluster.length > 0 && (!plan.internalLocal || external);
  const needsLocal = local.length > 0 && (plan.internalLocal || (plan.externalLocal && external));
  const used = new Set([...(needsCluster ? cluster : []), ...(needsLocal ? local : [])]);
  return {
    chains: [
      ...(needsCluster ? [spreadChain(plan, 'service', cluster, context)] : []),
      ...(needsLocal ? [spreadChain(plan, 'local', local, context)] : []),
      ...(external && plan.targets.any ? [externalChain(plan, needsCluster, needsLocal, context)] : []),
      ...firewallChains(plan, context),
      ...[...used].map((target) => endpointChain(plan, target, context)),
    ],
    sets: plan.affinitySeconds === undefined ? [] : [...used].map((target) => affinitySet(plan, target, context)),
    elements: [...internalLookups(plan), ...externalLookups(plan)],
  };
}

export function isExternal({ externalIps, loadBalancerIps, nodePort }: ServicePortPlan): boolean {
  return externalIps.length + loadBalancerIps.length > 0 || nodePort !== undefined;
}

function spreadChain(
  plan: ServicePortPlan,
  kind: 'service' | 'local',
  targets: readonly Target[],
  { family, clusterCidr, masqueradeAll }: ChainContext,
): NftChain {
  const toClusterIp = `${family} daddr ${plan.clusterIp} ${plan.protocol} dport ${plan.port}`;
  const isInternal = kind === (plan.internalLocal ? 'local' : 'service');
  const fromOutside = masqueradeAll ? '' : ` ${family} saddr != ${anyOf(clusterCidr)}`;
  const sticky = plan.affinitySeconds === undefined ? [] : targets;
  const choices = targets.map((target, index) => `${index} : goto ${endpointName(plan, target)}`);
  return {
    name: nftName(kind, ...plan.nameParts),
    rules: [
      // Masquerading makes replies return through this node, which must translate them back.
      ...(isInternal ? [`${toClusterIp}${fromOutside} jump mark-for-masquerade`] : []),
      ...sticky.map((target) => `${family} saddr @${affinityName(plan, target)} goto ${endpointName(plan, target)}`),
      `numgen random mod ${targets.length} vmap { ${choices.join(', ')} }`,
    ],
  };
}

/** For traffic to external addresses and node ports. The policy Local does not restrict clients inside the cluster. */
function externalChain(
  plan: ServicePortPlan,
  hasCluster: boolean,
  hasLocal: boolean,
  { family, clusterCidr }: ChainContext,
): NftChain {
  const name = nftName('external', ...plan.nameParts);
  const toCluster = `goto ${nftName('service', ...plan.nameParts)}`;
  if (!plan.externalLocal) return { name, rules: ['jump mark-for-masquerade', ...(hasCluster ? [toCluster] : [])] };
  const shortcuts = [
    `${family} saddr ${anyOf(clusterCidr)} ${toCluster}`,
    'fib saddr type local jump mark-for-masquerade',
    `fib saddr type local ${toCluster}`,
  ];
  return {
    name,
    rules: [...(hasCluster ? shortcuts : []), ...(hasLocal ? [`goto ${nftName('local', ...plan.nameParts)}`] : [])],
  };
}

function endpointChain(plan: ServicePortPlan, target: Target, { family }: ChainContext): NftChain {
  const { affinitySeconds } = plan;
  const recordAffinity =
    affinitySeconds === undefined
      ? []
      : [`update @${affinityName(plan, target)} { ${family} saddr timeout ${affinitySeconds}s }`];
  return {
    name: endpointName(plan, target),
    rules: [
      // A pod that connects to itself through its Service would drop packets with its own source address.
      `${family} saddr ${target.address} jump mark-for-masquerade`,
      ...recordAffinity,
      `meta l4proto ${plan.protocol} dnat to ${endpointText(target)}`,
    ],
  };
}

function affinitySet(plan: ServicePortPlan, target: Target, { family }: ChainContext): SetDefinition {
  return {
    name: affinityName(plan, target),
    type: addressType(family),
    flags: 'dynamic,timeout',
    size: affinitySize,
  };
}

function firewallChains(plan: ServicePortPlan, { family, nodeAddresses }: ChainContext): readonly NftChain[] {
  if (!isFirewalled(plan)) return [];
  const { sourceRanges, loadBalancerIps } = plan;
  const nodeMayConnect = nodeAddresses.some((address) => someCidrContains(sourceRanges, parseIp(address)));
  // A node that has the load balancer's address itself connects to it from that very address.
  const sources = [...sourceRanges, ...(nodeMayConnect ? loadBalancerIps : [])];
  const rule = `${family} saddr != { ${sources.join(', ')} } drop`;
  return [{ name: nftName('firewall', ...plan.nameParts), rules: [rule] }];
}

function isFirewalled({ sourceRanges, loadBalancerIps }: ServicePortPlan): boolean {
  return sourceRanges.length > 0 && loadBalancerIps.length > 0;
}

function internalLookups(plan: ServicePortPlan): readonly Lookup[] {
  const key = `${plan.clusterIp} . ${plan.protocol} . ${plan.port}`;
  const usable = plan.internalLocal ? plan.targets.local : plan.targets.cluster;
  if (usable.length === 0) return [{ set: 'no-endpoint-services', key, value: refusal(plan) }];
  const kind = plan.internalLocal ? 'local' : 'service';
  return [{ set: 'service-ips', key, value: `goto ${nftName(kind, ...plan.nameParts)}` }];
}

function externalLookups(plan: ServicePortPlan): readonly Lookup[] {
  const { protocol, port, nodePort, targets } = plan;
  const usable = plan.externalLocal ? targets.local : targets.cluster;
  const value = `goto ${nftName('external', ...plan.nameParts)}`;
  const address = (ip: string): string => `${ip} . ${protocol} . ${port}`;
  const keys = [...new Set([...plan.externalIps, ...plan.loadBalancerIps])].map(address);
  const guarded = isFirewalled(plan) ? plan.loadBalancerIps.map(address) : [];
  const firewall = `goto ${nftName('firewall', ...plan.nameParts)}`;
  const onNode = nodePort === undefined ? [] : [`${protocol} . ${nodePort}`];
  // With the policy Local an address can be in both maps: clients inside the cluster reach endpoints on other nodes, and
  // packets that were not translated are refused.
  return [
    ...(targets.any ? keys.map((key): Lookup => ({ set: 'service-ips', key, value })) : []),
    ...(targets.any ? onNode.map((key): Lookup => ({ set: 'service-nodeports', key, value })) : []),
    ...(usable.length > 0
      ? []
      : keys.map((key): Lookup => ({ set: 'no-endpoint-services', key, value: refusal(plan) }))),
    ...(usable.length > 0
      ? []
      : onNode.map((key): Lookup => ({ set: 'no-endpoint-nodeports', key, value: refusal(plan) }))),
    ...guarded.map((key): Lookup => ({ set: 'firewall-ips', key, value: firewall })),
  ];
}

/**
 * If only other nodes have endpoints, packets are dropped: a load balancer then tries another node, while a rejection would
 * tell the client that the Service is not available.
 */
function refusal({ targets }: ServicePortPlan): string {
  return targets.any ? 'drop' : 'goto reject-chain';
}

function endpointName(plan: ServicePortPlan, { address, port }: Target): string {
  return nftName('endpoint', ...plan.nameParts, address, String(port));
}

function affinityName(plan: ServicePortPlan, { address, port }: Target): string {
  return nftName('affinity', ...plan.nameParts, address, String(port));
}
