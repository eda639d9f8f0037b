import { firstAddress, httpsUrl, parseAddress } from '@trireme/adapter-system';
import { isIpv6 } from '@trireme/base';
import type { ServerOptions } from './server-options.ts';

export interface Address {
  readonly host: string;
  readonly port: number;
}

/** The addresses on which a member listens, and the address that it advertises. */
export interface MemberAddresses {
  readonly listen: readonly Address[];
  /** Addresses that all members on this machine share. */
  readonly shared: readonly Address[];
  readonly advertise: Address;
}

/** `ownAddress` finds this machine's address, for a member that listens on all of them. */
export function memberAddresses(
  options: Pick<ServerOptions, 'listen' | 'sharedListen' | 'advertiseAddress' | 'virtualAddress'>,
  ownAddress: () => string = firstAddress,
): MemberAddresses {
  const everywhere = [options.virtualAddress, options.advertiseAddress].some((each) => isIpv6(each ?? ''))
    ? '[::]:6443'
    : '0.0.0.0:6443';
  const listen = (options.listen.length > 0 ? options.listen : [everywhere]).map(parseAddress);
  const shared = options.sharedListen.map(parseAddress);
  const all = [...shared, ...listen];
  const { host, port } = all.find((each) => !each.host.startsWith('127.')) ?? all[0] ?? { host: '0.0.0.0', port: 6443 };
  const reached = options.advertiseAddress ?? (isWildcard(host) ? ownAddress() : host);
  return { listen, shared, advertise: { host: reached, port } };
}

/** True for the hosts that stand for all addresses of the machine. '::' includes those of IPv4. */
export function isWildcard(host: string): boolean {
  return host === '0.0.0.0' || host === '::';
}

/** The URL that reaches this very member. The members of `up` share the advertised address. */
export function ownUrlOf({ listen, advertise }: MemberAddresses): string {
  const advertised = listen.find(({ host }) => isWildcard(host) || host === advertise.host);
  return httpsUrl(advertised ? { ...advertise, port: advertised.port } : (listen[0] ?? advertise));
}
