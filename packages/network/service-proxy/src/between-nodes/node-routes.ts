import { formatCidr, formatIp, ipFamilyOf } from '@trireme/base';
import type { NodeRoute, Tunnel } from '@trireme/ports';
import type { Node } from '@trireme/schema/types/core/v1';
import { type Family, nftFamily, type RuleSet } from '../rule-set.ts';
import { type NodePath, pathBetween, peersOf, type RoutedNode, routedNodes } from './node-paths.ts';
import { tunnelDevices, tunnelPeer, tunnelTo } from './tunnel.ts';
import { tunnelRules } from './tunnel-rules.ts';
import { wireGuard } from './wireguard.ts';

export type Route = NodeRoute;

export interface NodeRoutesInput {
  readonly nodes: Iterable<Node>;
  /** The name of the node that gets the routes. */
  readonly self: string;
  /** Default ip. */
  readonly family?: Family | undefined;
}

/** Routes to the pods of all other nodes, sorted by range. Those with a device need `nodeTunnel` or `wireGuardLink`. */
export function nodeRoutes({ nodes, self, family = 'ip' }: NodeRoutesInput): readonly Route[] {
  const all = routedNodes(nodes, family);
  const me = all.find(({ name }) => name === self);
  const routes = peersOf(me, all).flatMap((peer): readonly Route[] => {
    const path = me ? pathBetween(me, peer) : pathBeforeRegistration(peer);
    const cidr = formatCidr(peer.podCidr);
    if (path === 'vxlan') return [{ cidr, via: tunnelPeer(peer).gateway, device: tunnelDevices[family] }];
    if (path === 'wireguard') return [{ cidr, via: tunnelPeer(peer).gateway, device: wireGuard.device }];
    return path === 'direct' ? [{ cidr, via: formatIp(peer.address) }] : [];
  });
  return routes.sort((a, b) => (a.cidr < b.cidr ? -1 : 1));
}

/** Until a node has published its own link, it knows the path only to nodes that have no tunnels. */
function pathBeforeRegistration({ link }: RoutedNode): NodePath {
  return !link || link.routes === 'direct' ? 'direct' : 'off';
}

/** A tunnel, and the rules that must be in force for as long as it exists. */
export interface GuardedTunnel {
  readonly tunnel: Tunnel;
  readonly rules: RuleSet;
}

/** The tunnel of the node `self` in the family of `clusterCidr`. Undefined if no route needs it. */
export function nodeTunnel(nodes: Iterable<Node>, self: string, clusterCidr: string): GuardedTunnel | undefined {
  const family = nftFamily(ipFamilyOf(clusterCidr));
  const all = routedNodes(nodes, family);
  const me = all.find(({ name }) => name === self);
  if (!me) return undefined;
  const peers = peersOf(me, all).filter((peer) => pathBetween(me, peer) === 'vxlan');
  if (peers.length === 0) return undefined;
  const tunnel = tunnelTo(peers, me, family);
  const addresses = all.map(({ address }) => formatIp(address));
  return { tunnel, rules: tunnelRules(tunnel, addresses, clusterCidr) };
}
