import { cidrContains, ipFamilyOf, parseCidr, parseIp } from '@trireme/base';
import { nodes, services } from '@trireme/schema/resources';
import type { HttpRouting } from './routing.ts';
import type { RoutingView } from './routing-source.ts';

/** Adds `clusterRanges` if a rule asks a server outside the cluster. */
export function withClusterRanges(routing: HttpRouting, view: RoutingView): HttpRouting {
  const asksOutside = routing.listeners.some(({ hosts }) =>
    hosts.some(({ rules }) => rules.some(({ access }) => access?.forwardAuth?.server.type === 'outside')),
  );
  if (!asksOutside) return routing;
  const ofPods = view.list(nodes).flatMap(({ spec }) => spec?.podCIDRs ?? []);
  const ofServices = view
    .list(services)
    .flatMap(({ spec }) => spec?.clusterIPs ?? [])
    .filter((address) => parseIp(address))
    .map((address) => `${address}/${ipFamilyOf(address) === 'IPv6' ? 128 : 32}`);
  return { ...routing, clusterRanges: [...ofPods, ...ofServices].sort() };
}

/** Returns a test for addresses. Its result is undefined for a text that is no address. */
export function compileRanges(ranges: readonly string[]): (address: string) => boolean | undefined {
  const cidrs = ranges.map(parseCidr);
  return (address) => {
    const ip = parseIp(address);
    return ip && cidrs.some((cidr) => cidrContains(cidr, ip));
  };
}
