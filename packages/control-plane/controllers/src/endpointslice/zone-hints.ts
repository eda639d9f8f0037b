import { quantityMilliValue, tryParseQuantity } from '@trireme/api-machinery';
import { isNodeReady } from '@trireme/rules/nodes';
import type { Node, Service } from '@trireme/schema/types/core/v1';
import type { Endpoint } from '@trireme/schema/types/discovery/v1';

export const zoneLabel = 'topology.kubernetes.io/zone';

/** An endpoint may get this multiple of the traffic that it would get without hints. */
const overloadLimit = 1.2;

/** True if the Service asks for Topology Aware Routing. That takes precedence over `trafficDistribution`. */
export function wantsZoneHints({ metadata: { annotations } }: Service): boolean {
  const mode =
    annotations?.['service.kubernetes.io/topology-aware-hints'] ?? annotations?.['service.kubernetes.io/topology-mode'];
  return mode === 'Auto' || mode === 'auto';
}

/** What a node adds to its zone. Undefined for nodes from which no traffic is expected. */
export function capacityOf({ metadata: { labels = {} }, status }: Node) {
  const isControlPlane = ['control-plane', 'master'].some((role) => `node-role.kubernetes.io/${role}` in labels);
  if (isControlPlane || !isNodeReady({ status })) return undefined;
  const cpu = tryParseQuantity(status?.allocatable?.cpu ?? '0');
  return { zone: labels[zoneLabel] ?? '', cpuMillis: cpu ? quantityMilliValue(cpu) : 0 };
}

interface Zone {
  readonly name: string;
  /** The endpoints that run in it. */
  readonly own: readonly Endpoint[];
  /** Its fair number of endpoints, with fractions. */
  readonly share: number;
  /** The number of endpoints that it gets. */
  count: number;
}

/**
 * The zone that each ready endpoint serves. Zones get endpoints in proportion to their CPUs, and their own ones first. A string is
 * upstream's reason why hints would be unsafe.
 */
export function assignZones(
  endpoints: readonly Endpoint[],
  nodes: readonly Node[],
): ReadonlyMap<Endpoint, string> | string {
  // Sorted, so that the same endpoints get the same zones each time.
  const ready = endpoints
    .filter(({ conditions }) => conditions?.ready)
    .sort((a, b) => (String(a.addresses) < String(b.addresses) ? -1 : 1));
  const zones = zonesWithMinimum(ready, nodes);
  if (typeof zones === 'string') return zones;
  for (let spare = ready.length - sumOf(zones, 'count'); spare > 0; spare--) neediest(zones).count++;
  const assigned = new Map(
    zones.flatMap(({ name, own, count }) => own.slice(0, count).map((each) => [each, name] as const)),
  );
  const surplus = ready.filter((endpoint) => !assigned.has(endpoint));
  for (const { name, own, count } of zones) {
    for (const endpoint of surplus.splice(0, Math.max(count - own.length, 0))) assigned.set(endpoint, name);
  }
  return assigned;
}

/** The zones, each with the minimum number of endpoints that can take its traffic without overload. */
function zonesWithMinimum(ready: readonly Endpoint[], nodes: readonly Node[]): readonly Zone[] | string {
  const capacities = nodes.flatMap((node) => capacityOf(node) ?? []);
  if (capacities.length === 0 || capacities.some(({ zone, cpuMillis }) => zone === '' || cpuMillis === 0))
    return 'Insufficient Node information: allocatable CPU or zone not specified on one or more nodes';
  const byZone = Map.groupBy(capacities, ({ zone }) => zone);
  if (byZone.size < 2) return 'Nodes only ready in one zone';
  const counts = `(${ready.length} endpoints, ${byZone.size} zones)`;
  if (ready.length < byZone.size) return `Insufficient number of endpoints ${counts}`;
  if (ready.some(({ zone }) => !zone)) return 'One or more endpoints do not have a zone specified';
  const zones = [...byZone].map(([name, members]): Zone => {
    const share = (ready.length * sumOf(members, 'cpuMillis')) / sumOf(capacities, 'cpuMillis');
    return { name, share, own: ready.filter(({ zone }) => zone === name), count: Math.ceil(share / overloadLimit) };
  });
  if (sumOf(zones, 'count') <= ready.length) return zones.sort((a, b) => (a.name < b.name ? -1 : 1));
  return `Unable to allocate minimum required endpoints to each zone without exceeding overload threshold ${counts}`;
}

/**
 * The zone that is farthest below its share. If less than one endpoint is lacking, a zone with a spare endpoint of its
 * own wins.
 */
function neediest(zones: readonly Zone[]): Zone {
  const needOf = ({ share, count, own }: Zone): number => {
    const lack = share - count;
    return lack > 0 && lack < 1 && own.length > count ? 1 - Number.EPSILON : lack;
  };
  return zones.reduce((best, zone) => (needOf(zone) > needOf(best) ? zone : best));
}

function sumOf<Field extends string>(items: readonly Readonly<Record<Field, number>>[], field: Field): number {
  return items.reduce((sum, item) => sum + item[field], 0);
}
