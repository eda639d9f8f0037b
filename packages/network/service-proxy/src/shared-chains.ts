import { parseIp, someCidrContains } from '@trireme/base';
import { addressType, type Lookup } from './lookups.ts';
import { anyOf, type NftChain } from './rule-set.ts';
import { type ChainContext, isExternal, type ServiceChains } from './service-chains.ts';
import type { ServicePortPlan } from './service-ports.ts';

/** Limits the number of shared chains and maps. */
const maxEndpoints = 64;

/**
 * The rules of a port that has only a cluster IP and no session affinity; undefined for other ports. nft reads all chains of a
 * table before each change, so these ports have no chains of their own, only elements of maps: 'one-of/3' goes to 'slot/0',
 * 'slot/1' or 'slot/2', and 'slot/1' finds the second endpoint of the port in the map 'endpoints/1'.
 */
export function sharedChains(plan: ServicePortPlan, context: ChainContext): ServiceChains | undefined {
  const targets = plan.internalLocal ? plan.targets.local : plan.targets.cluster;
  if (isExternal(plan) || plan.affinitySeconds !== undefined) return undefined;
  if (targets.length === 0 || targets.length > maxEndpoints) return undefined;
  const { family, podCidr } = context;
  const key = `${plan.clusterIp} . ${plan.protocol} . ${plan.port}`;
  const type = `${addressType(family)} . inet_proto . inet_service : ${addressType(family)} . inet_service`;
  const choice = choiceChain(targets.length, context);
  // An EndpointSlice that a user wrote may name no node.
  const onNode = targets.filter(
    ({ local, address }) => local || (podCidr && someCidrContains([podCidr], parseIp(address))),
  );
  return {
    chains: [choice, ...targets.map((_, slot) => slotChain(slot, context))],
    sets: targets.map((_, slot) => ({ name: `endpoints/${slot}`, type })),
    elements: [
      { set: 'service-ips', key, value: `goto ${choice.name}` } satisfies Lookup,
      ...targets.map(({ address, port }, slot) => ({ set: `endpoints/${slot}`, key, value: `${address} . ${port}` })),
      ...onNode.map(({ address }): Lookup => ({ set: 'hairpins', key: `${address} . ${address}`, value: '' })),
    ],
  };
}

function choiceChain(count: number, { family, clusterCidr, masqueradeAll }: ChainContext): NftChain {
  const choices = Array.from({ length: count }, (_, slot) => `${slot} : goto slot/${slot}`);
  return {
    name: `one-of/${count}`,
    rules: [
      `${masqueradeAll ? '' : `${family} saddr != ${anyOf(clusterCidr)} `}jump mark-for-masquerade`,
      `numgen random mod ${count} vmap { ${choices.join(', ')} }`,
    ],
  };
}

function slotChain(slot: number, { family }: ChainContext): NftChain {
  const endpoint = `${family} daddr . meta l4proto . th dport map @endpoints/${slot}`;
  // A transaction can remove the endpoint after a packet has chosen its slot. The client then sends the packet again.
  return {
    name: `slot/${slot}`,
    rules: [`meta l4proto { tcp, udp, sctp } dnat ${family} addr . port to ${endpoint}`, 'drop'],
  };
}
