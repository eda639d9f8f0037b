import { objectKey, selectorOfLabels } from '@trireme/api-machinery';
import { portsOfNodes } from '@trireme/rules/nodes';
import { hostPortsOf, isPodTerminal } from '@trireme/rules/pods';
import { pods, services } from '@trireme/schema/resources';
import type { Node, Pod, PortStatus, Service } from '@trireme/schema/types/core/v1';
import type { View } from '../controller.ts';
import { unmetRequest } from './address-requests.ts';
import { availableNodes, nodesByName } from './available-nodes.ts';
import {
  type Assignment,
  type Assignments,
  byAge,
  ingressOf,
  isOfFamily,
  portText,
  refused,
} from './balanced-service.ts';

/**
 * Gives each Service the addresses of the nodes. All Services share them, so each port can belong to one Service only: to the one
 * that has it already, otherwise to the oldest.
 */
export function assignNodeAddresses(wanting: readonly Service[], view: View): Assignments {
  const owners = new Map(portsOfNodes);
  const assignments = new Map<Service, Assignment>();
  const assign = (service: Service): void => {
    const self = `Service ${objectKey(service)}`;
    const ports = (service.spec.ports ?? []).map(portText);
    const taken = ports.find((port) => (owners.get(port) ?? self) !== self);
    if (taken !== undefined) {
      const next = 'Choose another port, or give Services their own addresses with --load-balancer RANGES';
      assignments.set(service, refused(`port ${taken} of the nodes belongs to ${owners.get(taken)}. ${next}`));
      return;
    }
    for (const port of ports) owners.set(port, self);
    assignments.set(service, addressesFor(service, view));
  };
  const { holding = [], waiting = [] } = Object.groupBy([...wanting].sort(byAge), (service) =>
    holdsItsPorts(service) ? 'holding' : 'waiting',
  );
  for (const service of holding) assign(service);
  if (waiting.length > 0) {
    const others = [...nodePorts(view), ...hostPorts(view, waiting)];
    for (const [port, owner] of others) if (!owners.has(port)) owners.set(port, owner);
  }
  for (const service of waiting) assign(service);
  return assignments;
}

/** The status lists the ports, so a Service that changes a port cannot take it from a Service that has it. */
function holdsItsPorts(service: Service): boolean {
  const held = (ingressOf(service)[0]?.ports ?? []).map(portText);
  return held.length > 0 && (service.spec.ports ?? []).every((port) => held.includes(portText(port)));
}

function* nodePorts(view: View): Iterable<readonly [port: string, owner: string]> {
  for (const service of view.list(services)) {
    const { ports = [], healthCheckNodePort } = service.spec;
    const owner = `Service ${objectKey(service)}`;
    for (const { nodePort, protocol } of ports) if (nodePort) yield [portText({ port: nodePort, protocol }), owner];
    if (healthCheckNodePort) yield [portText({ port: healthCheckNodePort }), owner];
  }
}

/** A Service may have the host port of its own pods: traffic then takes the same way as without it. */
function* hostPorts(view: View, waiting: readonly Service[]): Iterable<readonly [port: string, owner: string]> {
  const isBehindOne = ({ metadata }: Pod): boolean =>
    waiting.some(
      (service) =>
        service.metadata.namespace === metadata.namespace &&
        Object.keys(service.spec.selector ?? {}).length > 0 &&
        selectorOfLabels(service.spec.selector).matches(metadata.labels),
    );
  for (const pod of view.list(pods)) {
    const ports = hostPortsOf(pod);
    if (ports.length === 0 || !pod.spec.nodeName || isPodTerminal(pod) || isBehindOne(pod)) continue;
    for (const { hostPort = 0, protocol } of ports)
      yield [portText({ port: hostPort, protocol }), `Pod ${objectKey(pod)}`];
  }
}

function addressesFor(service: Service, view: View): Assignment {
  const found = addressesOf(availableNodes(service, view), service);
  const present = ingressOf(service).map(({ ip }) => ip);
  // While no node is available, no other address would be better, and DNS records made from the present ones can stay.
  const addresses =
    found.length > 0 ? found : addressesOf(nodesByName(view), service).filter((ip) => present.includes(ip));
  if (addresses.length === 0) {
    return {
      type: 'pending',
      reason: 'UnAvailableLoadBalancer',
      message: 'There are no available nodes for LoadBalancer',
    };
  }
  const ports = (service.spec.ports ?? []).map(({ port, protocol = 'TCP' }): PortStatus => ({ port, protocol }));
  return {
    type: 'assigned',
    ingress: addresses.map((ip) => ({ ip, ipMode: 'VIP', ports })),
    warning: unmetRequest(service, addresses),
  };
}

/** In each family the external addresses of the nodes, or the internal ones if no node has an external one. */
function addressesOf(from: readonly Node[], { spec }: Service): readonly string[] {
  const all = from.flatMap(({ status }) => status?.addresses ?? []);
  return (spec.ipFamilies ?? ['IPv4']).flatMap((family) => {
    const ofFamily = all.filter(({ address }) => isOfFamily(address, family));
    const { ExternalIP, InternalIP = [] } = Object.groupBy(ofFamily, ({ type }) => type);
    return [...new Set((ExternalIP ?? InternalIP).map(({ address }) => address))];
  });
}
