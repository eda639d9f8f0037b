import { objectKey } from '@trireme/api-machinery';
import type { Service } from '@trireme/schema/types/core/v1';
import type { EndpointSlice } from '@trireme/schema/types/discovery/v1';
import { baseChains } from './base-chains.ts';
import { endpointText } from './endpoints.ts';
import { lookupSets } from './lookups.ts';
import type { Family, UdpFrontend } from './rule-set.ts';
import { createRuleTable, type RuleTable } from './rule-table.ts';
import { servicePortChains } from './service-chains.ts';
import { ofFamily, type ServicePortPlan, servicePorts } from './service-ports.ts';
import { sharedChains } from './shared-chains.ts';

export interface NodeRulesInput {
  readonly nodeName: string;
  /** The node's label `topology.kubernetes.io/zone`. Services that prefer endpoints in the same zone need it. */
  readonly zone?: string | undefined;
  readonly nodeAddresses: readonly string[];
  /** The addresses at which clients outside reach the node. A router may translate them to `nodeAddresses`. */
  readonly externalAddresses?: readonly string[] | undefined;
  /** The range of this node's pods. Undefined until the node has one. */
  readonly podCidr?: string | undefined;
  /** The ranges of all pods, with commas. Traffic is masqueraded from outside them to Services, and from pods to addresses outside them. */
  readonly clusterCidr: string;
  /** Packets to unused addresses in this range are rejected. Absent if the cluster has no Services of this family. */
  readonly serviceCidr?: string | undefined;
  /**
   * Restricts the pods of this node: outside the cluster's ranges they can connect only to these addresses, which are those
   * of nodes and API servers. Absent: no restriction.
   */
  readonly clusterAddresses?: Iterable<string> | undefined;
  readonly options?: ServiceRulesOptions | undefined;
}

export interface ServiceRulesOptions {
  /** Default ip. */
  readonly family?: Family | undefined;
  /** Default trireme. */
  readonly table?: string | undefined;
  /** Node ports exist on `nodeAddresses`, or on every address except loopback. Default node-addresses. */
  readonly nodePortsOn?: 'every-address' | 'node-addresses' | undefined;
  /** Masquerades all traffic to cluster IPs, for networks that do not route pods to pods. Default false. */
  readonly masqueradeAll?: boolean | undefined;
  /** A network plugin gives pods their addresses and masquerades their traffic. Default false. */
  readonly hasPlugin?: boolean | undefined;
}

/** An empty table for `setBaseRules` and `setServiceRules`. */
export function createServiceTable({ family = 'ip', table = 'trireme' }: ServiceRulesOptions = {}): RuleTable {
  return createRuleTable({ family, table });
}

/** Sets the part that does not depend on Services. */
export function setBaseRules(table: RuleTable, node: NodeRulesInput): void {
  const { family = 'ip', nodePortsOn = 'node-addresses', hasPlugin } = node.options ?? {};
  table.set('', {
    chains: baseChains({ ...node, family, nodePortsOn, hasPlugin }),
    sets: lookupSets(family),
    elements: [],
    udp: [],
  });
}

/** Sets the part of a Service. Its owner is 'namespace/name'. */
export function setServiceRules(
  table: RuleTable,
  service: Service,
  slices: readonly EndpointSlice[],
  node: NodeRulesInput,
): void {
  const { family = 'ip', masqueradeAll = false } = node.options ?? {};
  const context = { ...node, family, masqueradeAll };
  const ports = servicePorts(service, slices, node, family).map((port) => withTranslated(port, node, family));
  const made = ports.map((port) => sharedChains(port, context) ?? servicePortChains(port, context));
  table.set(objectKey(service), {
    chains: made.flatMap(({ chains }) => chains),
    sets: made.flatMap(({ sets }) => sets),
    elements: made.flatMap(({ elements }) => elements),
    udp: ports.filter(({ protocol }) => protocol === 'udp').flatMap(udpFrontends),
  });
}

/**
 * A router may translate the node's external address, so its packets can arrive with the internal address as their
 * destination.
 */
function withTranslated(port: ServicePortPlan, node: NodeRulesInput, family: Family): ServicePortPlan {
  if (!port.loadBalancerIps.some((address) => node.externalAddresses?.includes(address))) return port;
  return { ...port, loadBalancerIps: ofFamily([...port.loadBalancerIps, ...node.nodeAddresses], family) };
}

function udpFrontends({
  clusterIp,
  externalIps,
  loadBalancerIps,
  port,
  nodePort,
  targets,
}: ServicePortPlan): readonly UdpFrontend[] {
  const both = new Set([...targets.cluster, ...targets.local].map(endpointText));
  const endpoints = [...both].sort();
  const addresses = [clusterIp, ...externalIps, ...loadBalancerIps];
  const frontends = addresses.map((address): UdpFrontend => ({ address, port, endpoints }));
  return nodePort === undefined ? frontends : [...frontends, { port: nodePort, endpoints }];
}
