import { objectKey } from '@trireme/api-machinery';
import { type AddressRange, addressesIn, ipFamilyOf, parseIp, rangeContains } from '@trireme/base';
import { nodes } from '@trireme/schema/resources';
import type { Service } from '@trireme/schema/types/core/v1';
import { announcedByAnnotation } from '@trireme/service-proxy';
import type { View } from '../controller.ts';
import { addressField, requestOf, sharingKeyOf, sharingRemedy, unmetRequest } from './address-requests.ts';
import { availableNodes } from './available-nodes.ts';
import { type Assignment, type Assignments, byAge, ingressOf, isOfFamily, refused } from './balanced-service.ts';
import type { Pulses } from './node-pulses.ts';

const extendPool = 'Add addresses with --load-balancer';

/**
 * Gives each Service one address of the pool for each of its IP families. A Service keeps its addresses while the pool has them,
 * unless it requests others.
 */
export function assignPoolAddresses(
  wanting: readonly Service[],
  view: View,
  pool: readonly AddressRange[],
  pulses: Pulses,
): Assignments {
  const sorted = [...wanting].sort(byAge);
  const book = createAddressBook(view, pool);
  const problems = new Map<Service, string>();
  const lacks = (service: Service, family: string) => !book.addressesOf(service).some((ip) => isOfFamily(ip, family));
  // Present addresses come first, then requested ones, then free ones. In each pass, older Services win.
  for (const service of sorted) for (const ip of presentOf(service)) if (mayKeep(service, ip)) book.take(service, ip);
  for (const service of sorted) {
    const [problem] = requestOf(service).ips.flatMap((ip) => book.take(service, ip) ?? []);
    if (problem) problems.set(service, problem);
  }
  // An annotation can be left over from another load balancer, so it does not cost a Service the address at which it works.
  const staysReachable = (service: Service) => requestOf(service).by !== addressField;
  for (const service of [...problems.keys()].filter(staysReachable))
    for (const ip of presentOf(service)) if (lacks(service, ipFamilyOf(ip))) book.take(service, ip);
  const partners = Map.groupBy(sorted, (service) => sharingKeyOf(service) ?? service);
  for (const service of sorted.filter((each) => !problems.has(each))) {
    const shared = partners.get(sharingKeyOf(service) ?? service)?.flatMap(book.addressesOf) ?? [];
    for (const family of familiesOf(service)) {
      for (const ip of shared) if (isOfFamily(ip, family) && lacks(service, family)) book.take(service, ip);
      if (lacks(service, family)) book.takeFree(service, family);
    }
  }
  const announcers = announcingNodes(book.groupsOf(sorted), view, pulses);
  const assignmentOf = (service: Service): Assignment => {
    const problem = problems.get(service);
    const addresses = book.addressesOf(service);
    if (addresses.length === 0 || (problem && !staysReachable(service)))
      return refused(problem ?? `the pool has no free ${familiesOf(service).join(' or ')} address. ${extendPool}`);
    const ingress = addresses.map((ip) => ({ ip, ipMode: 'VIP' }));
    const warning = problem ?? unmetRequest(service, addresses);
    return { type: 'assigned', ingress, announcedBy: announcers.get(service), warning };
  };
  return new Map(sorted.map((service) => [service, assignmentOf(service)]));
}

/** Records which Services have which addresses. */
function createAddressBook(view: View, pool: readonly AddressRange[]) {
  const ofNodes = new Map(
    view
      .list(nodes)
      .flatMap(({ metadata, status }) => (status?.addresses ?? []).map(({ address }) => [address, metadata.name])),
  );
  const owners = new Map<string, readonly Service[]>();
  const taken = new Map<Service, readonly string[]>();
  const isUsed = (ip: string): boolean => owners.has(ip) || ofNodes.has(ip);
  const free = new Map(['IPv4', 'IPv6'].map((family) => [family, freeAddresses(pool, family, isUsed)]));
  const addressesOf = (service: Service): readonly string[] => taken.get(service) ?? [];
  /** Returns the reason if the Service cannot have the address. */
  const take = (service: Service, ip: string): string | undefined => {
    if (addressesOf(service).includes(ip)) return undefined;
    const choose = `Choose another ${requestOf(service).by}`;
    if (!parseIp(ip)) return `${ip} is not an address. ${choose}`;
    if (!isInPool(ip, pool)) return `${ip} is not in the pool of addresses. ${extendPool}`;
    if (ofNodes.has(ip)) return `${ip} belongs to node ${ofNodes.get(ip)}. ${choose}`;
    for (const owner of owners.get(ip) ?? []) {
      const remedy = sharingRemedy(service, owner);
      if (remedy) return `${ip} belongs to Service ${objectKey(owner)}. ${choose}, or ${remedy}`;
    }
    owners.set(ip, [...(owners.get(ip) ?? []), service]);
    taken.set(service, [...addressesOf(service), ip]);
    return undefined;
  };
  return {
    addressesOf,
    take,
    takeFree(service: Service, family: string): void {
      const next = free.get(family)?.next().value;
      if (next) take(service, next);
    },
    /** Services that share an address are in one group, also through a third Service with two addresses. */
    *groupsOf(all: readonly Service[]): Iterable<readonly Service[]> {
      const waiting = new Set(all);
      for (const first of waiting) {
        const group = new Set([first]);
        for (const service of group) {
          waiting.delete(service);
          for (const other of addressesOf(service).flatMap((ip) => owners.get(ip) ?? [])) group.add(other);
        }
        yield [...group];
      }
    },
  };
}

const familiesOf = ({ spec }: Service): readonly string[] => spec.ipFamilies ?? ['IPv4'];

function presentOf(service: Service): readonly string[] {
  return ingressOf(service).flatMap(({ ip }) => (ip && familiesOf(service).includes(ipFamilyOf(ip)) ? [ip] : []));
}

/** False if the Service requests another address of that family. */
function mayKeep(service: Service, ip: string): boolean {
  const { ips } = requestOf(service);
  return ips.includes(ip) || !ips.some((asked) => ipFamilyOf(asked) === ipFamilyOf(ip));
}

function isInPool(ip: string, pool: readonly AddressRange[]): boolean {
  const address = parseIp(ip);
  return address !== undefined && pool.some((range) => rangeContains(range, address));
}

function* freeAddresses(
  pool: readonly AddressRange[],
  family: string,
  isUsed: (ip: string) => boolean,
): Generator<string, undefined> {
  for (const range of pool.filter(({ bits }) => bits === (family === 'IPv6' ? 128 : 32))) {
    for (const ip of addressesIn(range)) if (!isUsed(ip)) yield ip;
  }
  return undefined;
}

/**
 * The node that answers for the addresses of each group. A group keeps its node while that is available, because a move ends
 * connections. Others get the node with the fewest groups. A silent node counts as lost if a steady one can replace it.
 */
function announcingNodes(
  groups: Iterable<readonly Service[]>,
  view: View,
  pulses: Pulses,
): ReadonlyMap<Service, string> {
  const chosen = new Map<Service, string>();
  const loads = new Map<string, number>();
  const choose = (group: readonly Service[], name: string): void => {
    for (const service of group) chosen.set(service, name);
    loads.set(name, (loads.get(name) ?? 0) + 1);
  };
  const moving: (readonly [readonly Service[], readonly string[]])[] = [];
  for (const group of groups) {
    const available = nodesForMost(group, view);
    const hasSteady = available.some((name) => pulses.get(name) === 'steady');
    const names = hasSteady ? available.filter((name) => pulses.get(name) !== 'silent') : available;
    const present = group
      .flatMap(({ metadata }) => metadata.annotations?.[announcedByAnnotation] ?? [])
      .find((name) => names.length === 0 || names.includes(name));
    if (present !== undefined) choose(group, present);
    else moving.push([group, names]);
  }
  for (const [group, names] of moving) {
    const [best] = names.toSorted((a, b) => (loads.get(a) ?? 0) - (loads.get(b) ?? 0));
    if (best !== undefined) choose(group, best);
  }
  return chosen;
}

/** The nodes that are available for the most Services of the group. So a Service without endpoints does not stop the others. */
function nodesForMost(group: readonly Service[], view: View): readonly string[] {
  const votes = [
    ...Map.groupBy(
      group.flatMap((service) => availableNodes(service, view)),
      ({ metadata }) => metadata.name,
    ),
  ];
  const most = Math.max(...votes.map(([, { length }]) => length));
  return votes.filter(([, { length }]) => length === most).map(([name]) => name);
}
