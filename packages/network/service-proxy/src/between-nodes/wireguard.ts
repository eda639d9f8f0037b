import { familiesOf, formatCidr, formatIp, hostPort, rangeOfFamily, rangesOfFamily } from '@trireme/base';
import { podBridge, type WireGuardLink } from '@trireme/ports';
import type { Node } from '@trireme/schema/types/core/v1';
import { anyOf, nftFamily, type RuleSet } from '../rule-set.ts';
import { pathBetween, peersOf, routedNodes } from './node-paths.ts';
import { bridgeAddress, tunnelMtu } from './tunnel.ts';

/** The port is not WireGuard's usual 51820, which a VPN on the same machine probably has. */
export const wireGuard = { device: 'trireme-wg', port: 51_830, table: 'trireme-wireguard' } as const;

/**
 * The tables that keep the packets of pods off all other links, also while the device or a peer is missing. They depend on nothing
 * in the API. Each argument has ranges with commas between them.
 */
export function wireGuardRules(clusterCidr: string, podCidr: string): readonly RuleSet[] {
  return familiesOf(clusterCidr).flatMap((ipFamily): readonly RuleSet[] => {
    const all = anyOf(rangesOfFamily(clusterCidr, ipFamily).join());
    const own = rangeOfFamily(podCidr, ipFamily);
    if (!own) return [];
    const family = nftFamily(ipFamily);
    const links = `{ "lo", "${podBridge}", "${wireGuard.device}" }`;
    const hook = (type: string, at: string, priority: number) =>
      `type ${type} hook ${at} priority ${priority}; policy accept`;
    const chains = [
      {
        name: 'incoming',
        // Before address translation, which gives the packets of clients outside the addresses of pods.
        hook: hook('filter', 'prerouting', -350),
        rules: ['saddr', 'daddr'].map((end) => `iifname != ${links} ${family} ${end} ${all} drop`),
      },
      {
        name: 'outgoing',
        hook: hook('filter', 'postrouting', 90),
        rules: [`oifname != ${links} ${family} daddr ${all} drop`],
      },
      {
        name: 'masquerading',
        // Runs after the chain of Services, which must see its packets to clear their mark.
        hook: hook('nat', 'postrouting', 105),
        // Peers accept only addresses of this node's pods.
        rules: [`oifname "${wireGuard.device}" ${family} saddr != ${own} masquerade fully-random`],
      },
    ];
    return [{ family, table: wireGuard.table, sets: [], chains, udp: [] }];
  });
}

/** The device of the node `self`, for all families. Undefined until the node has published its key. */
export function wireGuardLink(nodes: readonly Node[], self: string, clusterCidr: string): WireGuardLink | undefined {
  const networks = familiesOf(clusterCidr).flatMap((ipFamily) => {
    const family = nftFamily(ipFamily);
    const all = routedNodes(nodes, family);
    const me = all.find(({ name }) => name === self);
    if (!me?.link?.publicKey) return [];
    return [{ family, me, peers: peersOf(me, all).filter((peer) => pathBetween(me, peer) === 'wireguard') }];
  });
  if (networks.length === 0) return undefined;
  const members = networks.flatMap(({ peers }) => peers);
  // The device knows a peer only by its key, so a node that shows the key of another would get that node's packets.
  const byKey = Map.groupBy(members, ({ link }) => link?.publicKey ?? '');
  const peers = [...byKey].flatMap(([publicKey, [first, ...others]]) => {
    if (!first) return [];
    const ranges = [first, ...others.filter(({ name }) => name === first.name)].map(({ podCidr }) =>
      formatCidr(podCidr),
    );
    return [{ publicKey, endpoint: hostPort(formatIp(first.address), wireGuard.port), ranges }];
  });
  const linkMtu = Math.min(...[...networks.map(({ me }) => me), ...members].flatMap(({ link }) => link?.mtu ?? []));
  return {
    device: wireGuard.device,
    port: wireGuard.port,
    mtu: tunnelMtu('wireguard', linkMtu, networks.some(({ family }) => family === 'ip6') ? 'ip6' : 'ip'),
    addresses: networks.map(({ me }) => bridgeAddress(me.podCidr)),
    peers,
  };
}
