import { mustRun } from '@trireme/adapter-system';
import type { IpFamily } from '@trireme/base';
import {
  type Cidr,
  CodedError,
  cidrSubnetAt,
  cidrsOverlap,
  formatCidr,
  ipFamilyOf,
  parseCidr,
  parseIp,
  rangeOfFamily,
  splitRanges,
} from '@trireme/base';

/** The address ranges of one cluster: each is one, or one of each IP family with a comma between them. */
export interface ClusterRanges {
  /** The network of the host and the nodes. Its first range is IPv4. */
  readonly nodeCidr: string;
  readonly podCidr: string;
  readonly serviceCidr: string;
}

/**
 * Chooses ranges that do not overlap with routes of the host. Prefers the usual ranges, 10.244.0.0/16 for pods and
 * 10.96.0.0/16 for services, and then the ranges after them. `taken`: the destinations of the host's routes; the default
 * route is ignored. `given`: ranges that the user has chosen.
 */
export function chooseRanges(
  taken: readonly string[],
  given: Partial<Pick<ClusterRanges, 'podCidr' | 'serviceCidr'>> = {},
): ClusterRanges {
  const used = taken.filter((text) => text !== 'default' && !text.endsWith('/0')).map(parseDestination);
  const isFree = (candidate: Cidr): boolean => !used.some((range) => cidrsOverlap(range, candidate));
  const choose = (what: string, candidates: Iterable<Cidr>): string => {
    for (const candidate of candidates) {
      if (!isFree(candidate)) continue;
      used.push(candidate);
      return formatCidr(candidate);
    }
    throw new CodedError(
      'no-free-range',
      `choose a ${what} range: the host's routes leave none free. Give one yourself.`,
    );
  };
  const keep = (ranges: string): string => {
    for (const range of splitRanges(ranges)) {
      if (!isFree(parseCidr(range)))
        throw new CodedError('range-taken', `use the range ${range}: this machine has a route into it. Choose another`);
      used.push(parseCidr(range));
    }
    return ranges;
  };
  const [podsGiven, servicesGiven] = [given.podCidr, given.serviceCidr].map((ranges) => ranges && keep(ranges));
  const podCidr = podsGiven ?? choose('pod', parts('10.128.0.0/9', 16, 116));
  const serviceCidr = servicesGiven ?? choose('service', parts('10.64.0.0/10', 16, 32));
  const nodeCidr = choose('node', parts('10.32.0.0/11', 24, 88 * 32));
  const hasIpv6 = rangeOfFamily(podCidr, 'IPv6') !== undefined;
  return {
    podCidr,
    serviceCidr,
    nodeCidr: hasIpv6 ? `${nodeCidr},${choose('node', parts('fd00:10:43::/48', 64, 0))}` : nodeCidr,
  };
}

/** A route to a single host has no prefix. */
function parseDestination(text: string): Cidr {
  return parseCidr(text.includes('/') ? text : `${text}/${ipFamilyOf(text) === 'IPv4' ? 32 : 128}`);
}

function* parts(whole: string, prefix: number, start: number): Generator<Cidr> {
  const range = parseCidr(whole);
  const count = 2 ** (prefix - range.prefix);
  for (let i = 0; i < count; i++) yield cidrSubnetAt(range, prefix, (start + i) % count);
}

/** The destinations in the output of `ip -json route show table all`. */
export function routeDestinations(json: string): readonly string[] {
  const routes: unknown = JSON.parse(json === '' ? '[]' : json);
  if (!Array.isArray(routes)) return [];
  return routes.flatMap(({ dst }: { dst?: unknown }) =>
    typeof dst === 'string' && parseIp(dst.replace(/\/\d+$/, '')) ? [dst] : [],
  );
}

/** The destinations of the host's routes, for `chooseRanges`. */
export async function hostRouteDestinations(families: readonly IpFamily[] = ['IPv4']): Promise<readonly string[]> {
  const listings = families.map((family) =>
    mustRun('ip', ['-json', family === 'IPv4' ? '-4' : '-6', 'route', 'show', 'table', 'all']),
  );
  return (await Promise.all(listings)).flatMap(routeDestinations);
}
