import { isIP } from 'node:net';
import type { AlternativeNames } from '@trireme/pki';
import type { ClusterNetwork } from '../join/messages.ts';
import { isInRanges } from '../network/address-ranges.ts';
import { serviceAddress } from '../network/addresses.ts';

/** The names and addresses under which clients reach the API. `hosts`: those of members, as names or addresses. */
export function apiNames(
  network: ClusterNetwork,
  hosts: readonly string[],
): Required<Pick<AlternativeNames, 'dns' | 'ips'>> {
  const service = ['kubernetes', 'kubernetes.default', 'kubernetes.default.svc'];
  return {
    dns: [
      'localhost',
      ...service,
      `kubernetes.default.svc.${network.clusterDomain}`,
      ...hosts.filter((host) => isIP(host) === 0),
    ],
    ips: [serviceAddress(network.serviceCidr, 1), ...hosts.filter((host) => isIP(host) !== 0)],
  };
}

/**
 * Returns a test for the names and addresses that a kubelet's certificate must not have, because pods would take its owner for the
 * API. A node on a member's machine may share that machine's. `sender`: the address from which the node asks.
 */
export function reservedForApi(
  network: ClusterNetwork,
  hosts: readonly string[],
  sender: string,
): (host: string) => boolean {
  const { dns, ips } = apiNames(network, hosts);
  const ranges = ips.map((ip) => `${ip}/${isIP(ip) === 4 ? 32 : 128}`);
  const isOnMember = isInRanges(sender, [...ranges, '127.0.0.0/8', '::1/128']);
  const isOfApi = (host: string): boolean =>
    dns.some((name) => name.toLowerCase() === host) || isInRanges(host, ranges);
  return (host) => isInRanges(host, [network.serviceCidr]) || (!isOnMember && isOfApi(host));
}
