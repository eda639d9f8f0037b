import { cidrAddressAt, type IpAddress, parseCidr, parseIp, someCidrContains, splitRanges } from '@trireme/base';
import type { ClusterNetwork } from '../messages.ts';

/** The names and addresses under which clients reach members. */
export interface ApiHosts {
  /** The hosts of the members' machines. */
  readonly own: readonly string[];
  /** The hosts of `--tls-san`, which may belong to a load balancer. */
  readonly further: readonly string[];
}

/** The names and addresses under which clients reach the API. `hosts`: those of members, as names or addresses. */
export function apiNames(
  network: ClusterNetwork,
  hosts: readonly string[],
): { readonly dns: readonly string[]; readonly ips: readonly string[] } {
  const [primaryRange = ''] = splitRanges(network.serviceCidr);
  const service = ['kubernetes', 'kubernetes.default', 'kubernetes.default.svc'];
  return {
    dns: [
      'localhost',
      ...service,
      `kubernetes.default.svc.${network.clusterDomain}`,
      ...hosts.filter((host) => !parseIp(host)),
    ],
    ips: [cidrAddressAt(parseCidr(primaryRange), 1), ...hosts.filter((host) => parseIp(host))],
  };
}

/** True for the addresses of Services, and for the qualified names of the API's Service. No node has one of them. */
export function isOfServices(network: ClusterNetwork, host: string): boolean {
  return (
    someCidrContains(splitRanges(network.serviceCidr), addressOf(host)) ||
    /^kubernetes\.default(\.svc(\.|$)|$)/.test(host)
  );
}

/**
 * Returns a test for the names and addresses that a kubelet's certificate must not have, because pods would take its
 * owner for the API. A node that asks from a member's machine may share those of the members.
 */
export function reservedForApi(network: ClusterNetwork, hosts: ApiHosts, sender: string): (host: string) => boolean {
  // Not `further`: all requests through a load balancer come from its address.
  const isOnMember = isOneOf(sender, [...hosts.own, '::1']) || someCidrContains(['127.0.0.0/8'], addressOf(sender));
  const { dns, ips } = apiNames(network, [...hosts.own, ...hosts.further]);
  const isOfApi = (host: string): boolean => dns.some((name) => name.toLowerCase() === host) || isOneOf(host, ips);
  return (host) => isOfServices(network, host) || (!isOnMember && isOfApi(host));
}

function isOneOf(host: string, hosts: readonly string[]): boolean {
  const address = addressOf(host);
  return (
    address !== undefined &&
    hosts.map(addressOf).some((each) => each?.value === address.value && each.bits === address.bits)
  );
}

/** An IPv4 address in its IPv6-mapped form counts as that IPv4 address. */
function addressOf(host: string): IpAddress | undefined {
  const address = parseIp(host);
  return address && address.value >> 32n === 0xffffn ? { value: address.value & 0xffff_ffffn, bits: 32 } : address;
}
