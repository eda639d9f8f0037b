import { compareText, ipFamilyOf } from '@trireme/base';
import type { EndpointAddress, EndpointPort, EndpointSubset, Service } from '@trireme/schema/types/core/v1';
import { addressTypesOf } from '../endpointslice/desired.ts';
import { type Backend, hostnameOf, isHeadless, targetPortOn } from '../service/backend.ts';

/** The maximum number of addresses in an Endpoints object. EndpointSlices contain all. */
export const maxAddresses = 1000;

interface Group {
  readonly ports: readonly EndpointPort[];
  readonly ready: EndpointAddress[];
  readonly notReady: EndpointAddress[];
}

/** Groups backends with the same ports into subsets, in a stable order. Their addresses are of the Service's first family. */
export function subsetsOf(service: Service, backends: readonly Backend[]): readonly EndpointSubset[] {
  const groups = new Map<string, Group>();
  const [family] = addressTypesOf(service, backends);
  const addressed = backends.flatMap((backend) => {
    const ip = backend.addresses.find((address) => ipFamilyOf(address) === family);
    return ip === undefined ? [] : [{ backend, ip }];
  });
  for (const { backend, ip } of addressed.toSorted((a, b) => compareText(a.ip, b.ip))) {
    // Pods that are being deleted appear only in EndpointSlices, unless the service publishes all addresses.
    if (backend.terminating && !service.spec.publishNotReadyAddresses) continue;
    const ports = portsOf(service, backend);
    if (!ports) continue;
    const key = JSON.stringify(ports);
    const group = groups.get(key) ?? { ports, ready: [], notReady: [] };
    groups.set(key, group);
    (backend.ready ? group.ready : group.notReady).push(addressOf(service, backend, ip));
  }
  return [...groups].toSorted(([a], [b]) => compareText(a, b)).map(([, group]) => toSubset(group));
}

function toSubset({ ports, ready, notReady }: Group): EndpointSubset {
  return {
    ...(ready.length > 0 ? { addresses: ready } : {}),
    ...(notReady.length > 0 ? { notReadyAddresses: notReady } : {}),
    ...(ports.length > 0 ? { ports } : {}),
  };
}

/** Undefined if the pod has none of the service's ports. A headless service needs none. */
function portsOf(service: Service, { pod }: Backend): readonly EndpointPort[] | undefined {
  const asked = service.spec.ports ?? [];
  if (asked.length === 0) return isHeadless(service) ? [] : undefined;
  const ports = asked.flatMap((port): readonly EndpointPort[] => {
    const number = targetPortOn(pod, port);
    if (number === undefined) return [];
    const { name, protocol = 'TCP', appProtocol } = port;
    return [{ ...(name ? { name } : {}), port: number, protocol, ...(appProtocol ? { appProtocol } : {}) }];
  });
  return ports.length > 0 ? ports : undefined;
}

function addressOf(service: Service, { pod }: Backend, ip: string): EndpointAddress {
  const { name, namespace, uid } = pod.metadata;
  const hostname = hostnameOf(pod, service);
  return {
    ip,
    ...(hostname ? { hostname } : {}),
    ...(pod.spec.nodeName ? { nodeName: pod.spec.nodeName } : {}),
    targetRef: { kind: 'Pod', namespace, name, uid },
  };
}

/** Cuts the subsets to the maximum number of addresses. Ready ones have precedence. */
export function truncate(subsets: readonly EndpointSubset[]): readonly EndpointSubset[] {
  let room = maxAddresses;
  const take = (addresses: readonly EndpointAddress[] | undefined): readonly EndpointAddress[] | undefined => {
    const taken = addresses?.slice(0, room);
    room -= taken?.length ?? 0;
    return taken?.length ? taken : undefined;
  };
  const ready = subsets.map(({ addresses }) => take(addresses));
  const notReady = subsets.map(({ notReadyAddresses }) => take(notReadyAddresses));
  return subsets
    .map(({ ports }, i) => ({ addresses: ready[i], notReadyAddresses: notReady[i], ports }))
    .filter(({ addresses, notReadyAddresses }) => addresses ?? notReadyAddresses);
}

export function countAddresses(subsets: readonly EndpointSubset[]): number {
  return subsets.reduce(
    (sum, { addresses, notReadyAddresses }) => sum + (addresses?.length ?? 0) + (notReadyAddresses?.length ?? 0),
    0,
  );
}
