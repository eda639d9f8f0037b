import { isIpv4, isIpv6 } from '@trireme/base';
import type { CustomDns } from './custom-dns.ts';
import type { DnsRecord, SoaData, SrvData } from './records.ts';
import type { DnsPort, DnsView } from './view.ts';

export interface ResolveOptions {
  /** Without dots at its ends, lower case. */
  readonly clusterDomain: string;
  readonly ttlSeconds: number;
  readonly custom?: CustomDns | undefined;
}

/** An address to which a name resolves. */
export interface Host {
  readonly address: string;
  /** The target of SRV records. */
  readonly name: string;
  readonly ports: readonly DnsPort[];
}

/** The records of one type for a name that resolves to these hosts. */
export function hostRecords(
  hosts: readonly Host[],
  name: string,
  type: string,
  ttl: number,
): { readonly records: readonly DnsRecord[]; readonly additionals?: readonly DnsRecord[] } {
  if (type !== 'SRV') {
    const addresses = new Set(hosts.map(({ address }) => address));
    return { records: [...addresses].flatMap((each) => addressRecord(name, each, ttl)).filter((r) => r.type === type) };
  }
  const targets = new Map<string, Omit<SrvData, 'priority' | 'weight'>>();
  for (const host of hosts)
    for (const { port } of host.ports) targets.set(`${host.name} ${port}`, { port, target: host.name });
  const weight = Math.max(1, Math.floor(100 / targets.size));
  return {
    records: [...targets.values()].map((data) => ({ name, ttl, type, data: { priority: 0, weight, ...data } })),
    additionals: hosts.flatMap((host) => (host.name === '' ? [] : addressRecord(host.name, host.address, ttl))),
  };
}

/** Empty if `address` is invalid. */
export function addressRecord(name: string, address: string, ttl: number): readonly DnsRecord[] {
  if (isIpv4(address)) return [{ name, ttl, type: 'A', data: address }];
  return isIpv6(address) ? [{ name, ttl, type: 'AAAA', data: address }] : [];
}

/** `minimum` is the time for which clients may cache that a name does not exist (RFC 2308). */
export function soa(zone: string, view: DnsView, { clusterDomain, ttlSeconds }: ResolveOptions): DnsRecord {
  const data: SoaData = {
    mname: `ns.dns.${clusterDomain}`,
    rname: `hostmaster.${clusterDomain}`,
    serial: view.serial >>> 0,
    refresh: 7200,
    retry: 1800,
    expire: 86_400,
    minimum: ttlSeconds,
  };
  return { name: zone, ttl: ttlSeconds, type: 'SOA', data };
}
