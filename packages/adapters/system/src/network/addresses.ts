import { type NetworkInterfaceInfo, networkInterfaces } from 'node:os';
import { CodedError, cidrAddressAt, hostPort, type IpFamily, ipFamilyOf, parseCidr, splitRanges } from '@trireme/base';
import { sleep, type Timers } from '@trireme/ports';

/** Splits 'host:port'. An IPv6 host has brackets. */
export function parseAddress(text: string): { readonly host: string; readonly port: number } {
  const match = /^(?:\[([0-9a-fA-F:]+)\]|([^:]+)):(\d{1,5})$/.exec(text);
  const port = Number(match?.[3]);
  if (!match || port > 65535) throw new CodedError('bad-address', `read the address "${text}": give it as HOST:PORT`);
  return { host: match[1] ?? match[2] ?? '', port };
}

export function httpsUrl({ host, port }: { readonly host: string; readonly port: number }): string {
  return `https://${hostPort(host, port)}`;
}

/** The URL of a member that the user named as 'host', 'host:port' or a URL: 'https://host:port'. */
export function memberUrl(address: string): string {
  // Parsed with another scheme, because URL drops an explicit port 443 from https URLs.
  const url = `member://${address.replace(/^https:\/\//, '')}`;
  const host = URL.canParse(url) ? new URL(url).host : '';
  if (host === '')
    throw new CodedError(
      'bad-address',
      `read the address "${address}": give the address of a member, like 10.0.0.1:6443`,
    );
  return `https://${/:\d+$/.test(host) ? host : `${host}:6443`}`;
}

/** The first IPv4 address of this machine that other machines can reach, otherwise the loopback address. */
export function firstAddress(): string {
  return firstAddressOf('IPv4') ?? '127.0.0.1';
}

/**
 * Resolves when the link that had `address` has lost it, and `choose` gives another address of that link. Certificates and
 * sockets depend on the address, so the process then ends, and its service starts it again. Other links do not count: while a
 * cable is out, `choose` may give the address of the pods' bridge.
 */
export async function untilAddressChanges(timers: Timers, address: string, choose: () => string): Promise<CodedError> {
  const find = (wanted: string) =>
    Object.entries(networkInterfaces()).flatMap(([link, all = []]) =>
      all.filter((each) => each.address === wanted).map(({ cidr }) => ({ link, cidr })),
    )[0];
  const before = find(address);
  for (;;) {
    await sleep(timers, 5000);
    if (!before || find(address)) continue;
    const next = choose();
    const now = find(next);
    const isVirtual = isSingleAddress(now?.cidr ?? '') && !isSingleAddress(before.cidr ?? '');
    if (now?.link !== before.link || isVirtual) continue;
    return new CodedError(
      'address-changed',
      `this machine's address has changed from ${address} to ${next}. Start this command again, if it is not a service`,
    );
  }
}

/** The first address of this family that other machines can reach. */
export function firstAddressOf(family: IpFamily): string | undefined {
  // Virtual addresses move to other machines. They are single addresses, and Linux lists new IPv6 addresses first.
  const rank = ({ cidr }: NetworkInterfaceInfo): number => Number(isSingleAddress(cidr ?? ''));
  const all = Object.values(networkInterfaces()).flatMap((ofLink = []) => ofLink.toSorted((a, b) => rank(a) - rank(b)));
  // An address with a scope is valid on one link only.
  return all.find((each) => each.family === family && !each.internal && !('scopeid' in each && each.scopeid))?.address;
}

/** True for '10.0.0.1/32' and 'fd00::1/128'. */
export function isSingleAddress(cidr: string): boolean {
  return cidr.endsWith(ipFamilyOf(cidr) === 'IPv6' ? '/128' : '/32');
}

/** By convention, the cluster's DNS has the tenth address of the service range. */
export const dnsOrdinal = 10;

/** The n-th address of the primary service range. The first belongs to the API. */
export function serviceAddress(ranges: string, ordinal: number): string {
  const [primary = ''] = splitRanges(ranges);
  return cidrAddressAt(parseCidr(primary), ordinal);
}
