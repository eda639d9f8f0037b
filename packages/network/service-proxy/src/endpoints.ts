import { joinObjectKey } from '@trireme/api-machinery';
import { hostPort } from '@trireme/base';
import type { Endpoint, EndpointSlice } from '@trireme/schema/types/discovery/v1';

/** An endpoint of one port of a Service. */
export interface Target {
  readonly address: string;
  readonly port: number;
  readonly ready: boolean;
  /** It is terminating but still serving. Used only if no endpoint is ready. */
  readonly servingTerminating: boolean;
  readonly local: boolean;
  /** Whether the endpoint's hints name this node. Undefined without hints for nodes. */
  readonly forNode: boolean | undefined;
  /** As `forNode`, for this node's zone. */
  readonly forZone: boolean | undefined;
}

/** The place of this proxy. */
export interface Place {
  readonly nodeName: string;
  readonly zone?: string | undefined;
}

/** The targets of one port of a Service by traffic policy. */
export interface Targets {
  /** For the policy Cluster: on any node, or on those that the endpoints' hints prefer. */
  readonly cluster: readonly Target[];
  /** For the policy Local: on this node. */
  readonly local: readonly Target[];
  /** Some node has a target. Then traffic without a local target is dropped; otherwise it is rejected. */
  readonly any: boolean;
}

export const serviceNameLabel = 'kubernetes.io/service-name';
export const headlessLabel = 'service.kubernetes.io/headless';

/** Slices by 'namespace/service'. Leaves out other address types and headless Services. */
export function groupSlices(
  slices: Iterable<EndpointSlice>,
  addressType: EndpointSlice['addressType'],
): ReadonlyMap<string, readonly EndpointSlice[]> {
  const groups = new Map<string, EndpointSlice[]>();
  for (const slice of slices) {
    const { labels = {}, namespace = '' } = slice.metadata;
    const service = labels[serviceNameLabel];
    if (!service || slice.addressType !== addressType || headlessLabel in labels) continue;
    const key = joinObjectKey(namespace, service);
    const group = groups.get(key);
    if (group) group.push(slice);
    else groups.set(key, [slice]);
  }
  return groups;
}

/** The targets of a Service's port with this name and protocol. */
export function targetsOf(slices: readonly EndpointSlice[], portName: string, protocol: string, place: Place): Targets {
  const found = new Map<string, Target>();
  for (const slice of slices) {
    const slicePort = slice.ports?.find(
      (port) => (port.name ?? '') === portName && (port.protocol ?? 'TCP') === protocol,
    );
    if (slicePort?.port === undefined) continue;
    for (const endpoint of slice.endpoints ?? []) {
      const target = targetOf(endpoint, slicePort.port, place);
      if (!target) continue;
      const key = endpointText(target);
      const known = found.get(key);
      // An endpoint that moves to another slice is briefly in both. It is ready if either says so.
      if (!known || (target.ready && !known.ready)) found.set(key, target);
    }
  }
  const all = [...found.values()].sort(byAddress);
  return {
    cluster: closest(usable(all)),
    local: usable(all.filter((target) => target.local)),
    any: usable(all).length > 0,
  };
}

/** '10.244.0.5:80', '[fd00::5]:80'. */
export function endpointText({ address, port }: Pick<Target, 'address' | 'port'>): string {
  return hostPort(address, port);
}

function targetOf(endpoint: Endpoint, port: number, { nodeName, zone }: Place): Target | undefined {
  const [address] = endpoint.addresses;
  if (!address) return undefined;
  const { ready = true, serving = ready, terminating = false } = endpoint.conditions ?? {};
  return {
    address,
    port,
    ready,
    servingTerminating: serving && terminating,
    local: endpoint.nodeName === nodeName,
    forNode: endpoint.hints?.forNodes?.some(({ name }) => name === nodeName),
    forZone: endpoint.hints?.forZones?.some(({ name }) => name === zone),
  };
}

/** The ready targets, or if there are none, those that are terminating but still serving (KEP-1669). */
function usable(targets: readonly Target[]): readonly Target[] {
  const ready = targets.filter((target) => target.ready);
  return ready.length > 0 ? ready : targets.filter((target) => target.servingTerminating);
}

/** The targets for this node, or else for its zone. Hints count only if all targets have them and some target fits. */
function closest(targets: readonly Target[]): readonly Target[] {
  for (const hint of ['forNode', 'forZone'] as const) {
    const near = targets.filter((target) => target[hint]);
    if (near.length > 0 && targets.every((target) => target[hint] !== undefined)) return near;
  }
  return targets;
}

function byAddress(a: Target, b: Target): number {
  if (a.address !== b.address) return a.address < b.address ? -1 : 1;
  return a.port - b.port;
}
