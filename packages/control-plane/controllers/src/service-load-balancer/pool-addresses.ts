import { objectKey } from '@trireme/api-machinery';
import { type AddressRange, addressesIn, ipFamilyOf, parseIp, rangeContains } from '@trireme/base';
import { nodes } from '@trireme/schema/resources';
import type { Service } from '@trireme/schema/types/core/v1';
import { announcedByAnnotation } from '@trireme/service-proxy';
import type { View } from '../controller.ts';
import { availableNodes } from './available-nodes.ts';
import { type Assignment, type Assignments, byAge, ingressOf, isOfFamily, refused } from './balanced-service.ts';
import type { Pulses } from './node-pulses.ts';

const extendPool = 'Add addresses with --load-balancer';

/**
 * Gives each Service one address of the pool for each of its IP families. A Service keeps its addresses while the pool has them;
 * `spec.loadBalancerIP` requests a specific address.
 */
export function assignPoolAddresses(
  wanting: readonly Service[],
  view: View,
  pool: readonly AddressRange[],
  pulses: Pulses,
): Assignments {
  const owners = new Map<string, string>();
  for (const { metadata, status } of view.list(nodes)) {
    for (const { address } of status?.addresses ?? []) owners.set(address, `node ${metadata.name}`);
  }
  const sorted = [...wanting].sort(byAge);
  const taken = new Map(sorted.map((service) => [service, [] as string[]]));
  const take = (service: Service, ip: string): void => {
    owners.set(ip, `Service ${objectKey(service)}`);
    taken.get(service)?.push(ip);
  };
  // Present addresses come first, then requested ones, then free ones. In each pass, older Services win.
  for (const service of sorted) {
    const present = ingressOf(service).flatMap(({ ip = '' }) => (mayKeep(service, ip) ? [ip] : []));
    for (const ip of present) if (isInPool(ip, pool) && !owners.has(ip)) take(service, ip);
  }
  const problems = new Map<Service, string>();
  for (const service of sorted) {
    const { loadBalancerIP: asked } = service.spec;
    if (!asked || taken.get(service)?.includes(asked)) continue;
    const owner = owners.get(asked);
    if (!isInPool(asked, pool)) problems.set(service, `${asked} is not in the pool of addresses. ${extendPool}`);
    else if (owner) problems.set(service, `${asked} belongs to ${owner}. Choose another loadBalancerIP`);
    else take(service, asked);
  }
  const free = new Map(['IPv4', 'IPv6'].map((family) => [family, freeAddresses(pool, family, owners)]));
  for (const service of sorted) {
    if (problems.has(service)) continue;
    for (const family of service.spec.ipFamilies ?? ['IPv4']) {
      if (taken.get(service)?.some((ip) => isOfFamily(ip, family))) continue;
      const next = free.get(family)?.next().value;
      if (next) take(service, next);
    }
  }
  const announcers = announcingNodes(sorted, view, pulses);
  const assignmentOf = (service: Service): Assignment => {
    const problem = problems.get(service);
    if (problem !== undefined) return refused(problem);
    const addresses = taken.get(service) ?? [];
    if (addresses.length > 0) {
      const ingress = addresses.map((ip) => ({ ip, ipMode: 'VIP' }));
      return { type: 'assigned', ingress, announcedBy: announcers.get(service) };
    }
    const families = (service.spec.ipFamilies ?? ['IPv4']).join(' or ');
    return refused(`the pool has no free ${families} address. ${extendPool}`);
  };
  return new Map(sorted.map((service) => [service, assignmentOf(service)]));
}

/** False if the Service lacks the address's IP family, or if `loadBalancerIP` requests another address of that family. */
function mayKeep({ spec }: Service, ip: string): boolean {
  const { ipFamilies = ['IPv4'], loadBalancerIP: asked } = spec;
  if (!ipFamilies.some((family) => isOfFamily(ip, family))) return false;
  return !asked || ip === asked || ipFamilyOf(ip) !== ipFamilyOf(asked);
}

function isInPool(ip: string, pool: readonly AddressRange[]): boolean {
  const address = parseIp(ip);
  return address !== undefined && pool.some((range) => rangeContains(range, address));
}

function* freeAddresses(
  pool: readonly AddressRange[],
  family: string,
  owners: ReadonlyMap<string, string>,
): Generator<string, undefined> {
  for (const range of pool.filter(({ bits }) => bits === (family === 'IPv6' ? 128 : 32))) {
    for (const ip of addressesIn(range)) if (!owners.has(ip)) yield ip;
  }
  return undefined;
}

/**
 * The node that answers for the addresses of each Service. A Service keeps its node while that is available, because a move ends
 * connections. Others get the node with the fewest Services. A silent node counts as lost if a steady one can replace it.
 */
function announcingNodes(balanced: readonly Service[], view: View, pulses: Pulses): ReadonlyMap<Service, string> {
  const chosen = new Map<Service, string>();
  const loads = new Map<string, number>();
  const choose = (service: Service, name: string): void => {
    chosen.set(service, name);
    loads.set(name, (loads.get(name) ?? 0) + 1);
  };
  const moving: (readonly [Service, readonly string[]])[] = [];
  for (const service of balanced) {
    const available = availableNodes(service, view).map(({ metadata }) => metadata.name);
    const hasSteady = available.some((name) => pulses.get(name) === 'steady');
    const names = hasSteady ? available.filter((name) => pulses.get(name) !== 'silent') : available;
    const present = service.metadata.annotations?.[announcedByAnnotation];
    if (present !== undefined && (names.length === 0 || names.includes(present))) choose(service, present);
    else moving.push([service, names]);
  }
  for (const [service, names] of moving) {
    const [best] = names.toSorted((a, b) => (loads.get(a) ?? 0) - (loads.get(b) ?? 0));
    if (best !== undefined) choose(service, best);
  }
  return chosen;
}
