import { type Cidr, formatIp } from '@trireme/base';
import type { Tunnel, TunnelPeer } from '@trireme/ports';
import type { Family } from '../rule-set.ts';
import type { NodeLink } from './node-link.ts';
import type { RoutedNode } from './node-paths.ts';

export const tunnelDevices: Readonly<Record<Family, string>> = { ip: 'trireme-vxlan4', ip6: 'trireme-vxlan6' };

/** The port of RFC 7348. The network identifier spells "TRI", and is far from those of other programs on that port. */
const vxlan = { port: 4789, id: 0x54_52_49 } as const;

/** The outer IP header and UDP (8). Then VXLAN (8) and the inner Ethernet header (14), or WireGuard's header and tag (32). */
const overheadBytes = { vxlan: { ip: 50, ip6: 70 }, wireguard: { ip: 60, ip6: 80 } } as const;

/** The kernel removes IPv6 from a device with a smaller MTU. */
const leastIpv6Mtu = 1280;
/** The largest IP packet. The loopback device reports more. */
const greatestMtu = 65_535;

export function tunnelMtu(kind: keyof typeof overheadBytes, linkMtu: number, family: Family): number {
  const mtu = Math.min(linkMtu, greatestMtu) - overheadBytes[kind][family];
  return family === 'ip6' ? Math.max(mtu, leastIpv6Mtu) : mtu;
}

/** The MTU for a node's pods. It leaves room for a tunnel that a later node may need, since a pod keeps its MTU for life. */
export function podMtu({ routes, mtu }: NodeLink, families: readonly Family[]): number {
  if (routes === 'direct' || routes === 'off') return Math.min(mtu, greatestMtu);
  return tunnelMtu(routes === 'wireguard' ? routes : 'vxlan', mtu, families.includes('ip6') ? 'ip6' : 'ip');
}

/** The tunnel from `self` to the peers. Addresses in it follow from the pod ranges, so nodes need not exchange them. */
export function tunnelTo(peers: readonly RoutedNode[], self: RoutedNode, family: Family): Tunnel {
  const linkMtu = Math.min(...[self, ...peers].flatMap(({ link }) => link?.mtu ?? []));
  return {
    ...vxlan,
    device: tunnelDevices[family],
    mtu: tunnelMtu('vxlan', linkMtu, family),
    outerAddress: formatIp(self.address),
    innerAddress: bridgeAddress(self.podCidr),
    mac: macOf(self.podCidr),
    peers: peers.map(tunnelPeer),
  };
}

export function tunnelPeer({ address, podCidr }: RoutedNode): TunnelPeer {
  // The kernel refuses a global IPv6 gateway while a route through another device covers it.
  const gateway =
    podCidr.bits === 32
      ? bridgeAddress(podCidr)
      : formatIp({ value: (0xfe80n << 112n) | (1n << 40n) | idOf(podCidr), bits: 128 });
  return { outerAddress: formatIp(address), gateway, mac: macOf(podCidr) };
}

/** The node's own address among its pods. */
export function bridgeAddress({ base, bits }: Cidr): string {
  return formatIp({ value: base + 1n, bits });
}

/** 40 bits in which the pod ranges of a cluster differ. */
function idOf({ base, bits, prefix }: Cidr): bigint {
  return bits === 32 ? base : BigInt.asUintN(40, base >> BigInt(bits - prefix));
}

/** 02 marks a locally administered address. */
function macOf(podCidr: Cidr): string {
  return `02${idOf(podCidr).toString(16).padStart(10, '0').replace(/../g, ':$&')}`;
}
