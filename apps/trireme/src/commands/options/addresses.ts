import { isIP } from 'node:net';
import { memberUrl } from '@trireme/adapter-system';
import { formatCidr, type IpFamily, ipFamilyOf, isCidr, messageOf, parseAddressRange, parseCidr } from '@trireme/base';
import { InvalidArgumentError } from 'commander';
import { isSubdomain } from './names.ts';

interface Prefixes {
  readonly shortest: number;
  readonly longest: number;
}

/** The ranges of all pods. Each node gets a /24 of an IPv4 range and a /64 of an IPv6 range. */
export const clusterPodRange = rangesParser(
  { IPv4: { shortest: 8, longest: 24 }, IPv6: { shortest: 32, longest: 64 } },
  '10.244.0.0/16,fd00:10:244::/56',
);
/** Any number of those, with commas between them. */
export const podRanges = (text: string): string => text.split(',').map(clusterPodRange).join();
/** The ranges of one node's pods. */
export const nodePodRange = rangesParser(
  { IPv4: { shortest: 8, longest: 29 }, IPv6: { shortest: 32, longest: 120 } },
  '10.244.1.0/24,fd00:10:244:1::/64',
);
/** The cluster's DNS has the tenth address, so a range needs more than ten. */
export const serviceRange = rangesParser(
  { IPv4: { shortest: 8, longest: 28 }, IPv6: { shortest: 64, longest: 124 } },
  '10.96.0.0/16,fd00:10:96::/112',
);

/** Parser for one range in CIDR notation, or one of each IP family with a comma between them. */
function rangesParser(prefixes: Readonly<Record<IpFamily, Prefixes>>, example: string) {
  const { IPv4, IPv6 } = prefixes;
  const [first = ''] = example.split(',');
  const needed = `Give a range of IPv4 addresses from /${IPv4.shortest} to /${IPv4.longest}, like ${first}, one of IPv6 addresses from /${IPv6.shortest} to /${IPv6.longest}, or both: ${example}.`;
  return (text: string): string => {
    const ranges = text.split(',');
    const isUsable = ranges.every((range) => {
      const { shortest, longest } = prefixes[ipFamilyOf(range)];
      return isCidr(range) && parseCidr(range).prefix >= shortest && parseCidr(range).prefix <= longest;
    });
    if (!isUsable || new Set(ranges.map(ipFamilyOf)).size < ranges.length) throw new InvalidArgumentError(needed);
    // The API accepts ranges in their shortest form only.
    return ranges.map((range) => formatCidr(parseCidr(range))).join();
  };
}

/** 'nodes', 'off', or ranges separated by commas: '10.0.0.100-10.0.0.120,10.0.1.0/28'. */
export function loadBalancerAddresses(text: string): string {
  if (text === 'nodes' || text === 'off') return text;
  try {
    text.split(',').map(parseAddressRange);
  } catch (error) {
    throw new InvalidArgumentError(`Give nodes, off or ranges. ${messageOf(error)}`);
  }
  return text;
}

/** One address, or one of each IP family with a comma between them. */
export function ipAddresses(text: string): string {
  const addresses = text.split(',');
  if (addresses.every((each) => isIP(each) !== 0) && new Set(addresses.map(ipFamilyOf)).size === addresses.length)
    return text;
  throw new InvalidArgumentError('Give an IP address like 10.0.0.1, or one of each family: 10.0.0.1,fd00::1.');
}

/** CIDRs with commas between them. */
export function ranges(text: string): string {
  const all = text.split(',').map((each) => each.trim());
  if (all.every(isCidr)) return all.join();
  throw new InvalidArgumentError('Give ranges with commas between them, like 10.0.0.5/32,fd00::/64.');
}

/** An IP address, or 'off'. */
export function virtualAddress(text: string): string {
  if (text === 'off' || isIP(text) !== 0) return text;
  throw new InvalidArgumentError('Give an IP address like 10.0.0.50, or off.');
}

/** A host: an IP address or a DNS name, without scheme and port. */
export function hostName(text: string): string {
  if (isHost(text)) return text;
  throw new InvalidArgumentError('Give an IP address or a host name without a port, like 10.0.0.1 or api.example.');
}

/** An address to listen at: 'HOST:PORT', with brackets around IPv6. Port 0 lets the system choose. */
export function listenAddress(text: string): string {
  const { host, port } = splitAddress(text);
  if (host !== undefined && isHost(host) && port !== undefined) return text;
  throw new InvalidArgumentError('Give an address of this machine and a port, like 0.0.0.0:6443 or [::]:6443.');
}

/** The address of a member: 'host', 'host:port' or an https URL. Returned as given. */
export function memberAddress(text: string): string {
  const { host } = splitAddress(text.replace(/^https:\/\//, '').replace(/\/$/, ''));
  if (host !== undefined && isHost(host) && canRead(text)) return text;
  throw new InvalidArgumentError('Give the address of a member, like 10.0.0.1:6443.');
}

/** The URL of an HTTP proxy, optionally with credentials. */
export function proxyUrl(text: string): string {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url && /^https?:$/.test(url.protocol) && url.hostname !== '') return text;
  throw new InvalidArgumentError('Give the URL of an HTTP proxy, like http://10.0.0.1:3128.');
}

function isHost(text: string): boolean {
  // Four numbers that are not an IP address are a mistyped one, not a host name.
  return isIP(text) !== 0 || (isSubdomain(text.toLowerCase()) && !/^[\d.]+$/.test(text));
}

function splitAddress(text: string): { readonly host?: string; readonly port?: number | undefined } {
  const match = /^(?:\[([0-9a-fA-F:.]+)\]|([^:[\]]+))(?::(\d{1,5}))?$/.exec(text);
  const port = match?.[3] === undefined ? undefined : Number(match[3]);
  if (!match || (port !== undefined && port > 65_535)) return {};
  return { host: match[1] ?? match[2] ?? '', port };
}

function canRead(address: string): boolean {
  try {
    return memberUrl(address) !== '';
  } catch {
    return false;
  }
}
