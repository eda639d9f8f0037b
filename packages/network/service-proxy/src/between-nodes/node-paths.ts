import { type Cidr, cidrContains, formatCidr, type IpAddress, isCidr, parseCidr, parseIp } from '@trireme/base';
import type { Node } from '@trireme/schema/types/core/v1';
import { type Family, isOfFamily } from '../rule-set.ts';
import { type NodeLink, nodeLinkOf } from './node-link.ts';

/** A node with an address and a pod range of one IP family. */
export interface RoutedNode {
  readonly name: string;
  readonly address: IpAddress;
  readonly podCidr: Cidr;
  readonly link: NodeLink | undefined;
  /** Those of `link`. */
  readonly networks: readonly Cidr[];
}

/** How packets travel between the pods of two nodes. 'off': neither node has a route for them. */
export type NodePath = 'direct' | 'vxlan' | 'wireguard' | 'off';

/** The nodes that take part in this family, by name. */
export function routedNodes(nodes: Iterable<Node>, family: Family): readonly RoutedNode[] {
  const routed = [...nodes].flatMap((node) => {
    const { metadata, spec, status } = node;
    const range = (spec?.podCIDRs ?? [spec?.podCIDR ?? '']).find((each) => isCidr(each) && isOfFamily(each, family));
    const internal = status?.addresses?.find((each) => each.type === 'InternalIP' && isOfFamily(each.address, family));
    const address = internal && parseIp(internal.address);
    if (!range || !address) return [];
    const link = nodeLinkOf(node);
    const networks = link?.networks.map(parseCidr) ?? [];
    return [{ name: metadata.name, address, podCidr: parseCidr(range), link, networks }];
  });
  return routed.sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** The nodes that `self` needs a route to. Of several nodes with one range, only the first counts. */
export function peersOf(self: RoutedNode | undefined, all: readonly RoutedNode[]): readonly RoutedNode[] {
  const taken = new Set(self ? [formatCidr(self.podCidr)] : []);
  return all.filter(({ address, podCidr }) => {
    const range = formatCidr(podCidr);
    if (address.value === self?.address.value || taken.has(range)) return false;
    taken.add(range);
    return true;
  });
}

/** Symmetric, because reverse path filters and stateful firewalls drop replies that take another path than their requests. */
export function pathBetween(a: RoutedNode, b: RoutedNode): NodePath {
  // Nodes of older versions know only direct routes.
  const modes = [a.link?.routes ?? 'direct', b.link?.routes ?? 'direct'];
  if (modes.includes('wireguard')) {
    const [one, other] = [a.link?.publicKey, b.link?.publicKey];
    return one && other && one !== other ? 'wireguard' : 'off';
  }
  const demanded = (['off', 'direct', 'vxlan'] as const).find((mode) => modes.includes(mode));
  return demanded ?? (isNeighbour(a, b) && isNeighbour(b, a) ? 'direct' : 'vxlan');
}

function isNeighbour({ networks }: RoutedNode, { address }: RoutedNode): boolean {
  return networks.some((network) => cidrContains(network, address));
}
