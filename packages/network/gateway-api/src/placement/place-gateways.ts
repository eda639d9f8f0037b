import { objectKey } from '@trireme/api-machinery';
import { httpService, isOurs, type RoutingView } from '@trireme/http-routing';
import { portsOfNodes } from '@trireme/rules/nodes';
import { ingresses, services } from '@trireme/schema/resources';
import type { Service } from '@trireme/schema/types/core/v1';
import { intersection } from '../hosts.ts';
import type { Gateway, GatewayAddress } from '../kinds/gateway.ts';
import type { ListenerLookup, ListenerState } from '../listeners.ts';
import { managedGateways, refusalOf } from '../managed-gateways.ts';
import { canShare, hasSamePort, portText, protocolNames } from '../protocols.ts';
import { ownServiceOf, requestedAddresses } from './own-service.ts';

/** Where the listeners of a Gateway are served. */
export interface Placement {
  /** The listeners that take a port. Their certificates do not matter, so a missing Secret moves no Gateway. */
  readonly claims: readonly ListenerState[];
  /** Those of `claims` that are served at the addresses that Ingresses and Gateways share. */
  readonly shared: readonly ListenerState[];
  /** All of `claims` are served through a Service of the Gateway. */
  readonly needsService: boolean;
  /** Why listeners cannot have the shared addresses for themselves. */
  readonly collisions: ReadonlyMap<ListenerState, Collision>;
}

export interface Collision {
  /** 'Gateway shop/main uses port 80' */
  readonly text: string;
  /** Both listeners can serve the routes of both. */
  readonly canMerge: boolean;
}

/**
 * Places all Gateways of this controller, the oldest first. A Gateway has the shared addresses unless it collides with something there
 * or asks for more. It keeps a Service that it has got, so its address does not change when another Gateway goes. If that Service
 * has only node ports, the listeners that can be merged are also served at the shared addresses.
 */
export function placeGateways(view: RoutingView, listenersOf: ListenerLookup): ReadonlyMap<Gateway, Placement> {
  const placements = new Map<Gateway, Placement>();
  const taken: ListenerState[] = [];
  const owners = portOwners(view);
  const sharedAt = sharedAddresses(view).map(({ value }) => value);
  for (const gateway of managedGateways(view)) {
    const claims = refusalOf(gateway) ? [] : listenersOf(gateway).filter(takesPort);
    const collisions = new Map<ListenerState, Collision>();
    for (const state of claims) {
      const collision = collisionWithCluster(view, state, owners) ?? collisionWithGateways(state, taken);
      if (collision) collisions.set(state, collision);
    }
    const service = ownServiceOf(view, gateway);
    const requested = requestedAddresses(gateway);
    const asksForShared = requested.length > 0 && requested.every((address) => sharedAt.includes(address));
    const { labels, annotations } = gateway.spec.infrastructure ?? {};
    const needsService =
      claims.length > 0 &&
      (service !== undefined ||
        Object.keys({ ...labels, ...annotations }).length > 0 ||
        (requested.length > 0 && !asksForShared) ||
        [...collisions.values()].some(({ canMerge }) => !(canMerge && asksForShared)));
    const stays = !needsService || service?.spec.type === 'NodePort';
    const shared = stays ? claims.filter((state) => collisions.get(state)?.canMerge ?? true) : [];
    taken.push(...shared);
    placements.set(gateway, { claims, shared, needsService, collisions });
  }
  return placements;
}

function takesPort({ listener, conflict }: ListenerState): boolean {
  return !conflict && protocolNames.includes(listener.protocol);
}

export function addressesOf(service: Service | undefined): readonly GatewayAddress[] {
  const found = service?.status?.loadBalancer?.ingress ?? [];
  return found.map(({ ip, hostname }) => ({ type: ip ? 'IPAddress' : 'Hostname', value: ip ?? hostname ?? '' }));
}

export function sharedAddresses(view: RoutingView): readonly GatewayAddress[] {
  return addressesOf(view.get(services, httpService.name, httpService.namespace));
}

/** One port that the shared Service cannot get would cost it its addresses, and so all Ingresses. */
function portOwners(view: RoutingView): ReadonlyMap<string, string> {
  const owners = new Map(portsOfNodes);
  const shared = view.get(services, httpService.name, httpService.namespace);
  for (const service of view.list(services)) {
    if (service === shared) continue;
    // Only Services at the addresses of the nodes have ports in their status.
    const held = service.status?.loadBalancer?.ingress?.[0]?.ports ?? [];
    const nodePorts = (service.spec?.ports ?? []).flatMap(({ nodePort, protocol = 'TCP' }) =>
      nodePort ? [{ port: nodePort, protocol }] : [],
    );
    for (const port of [...held, ...nodePorts]) owners.set(portText(port), `Service ${objectKey(service)}`);
  }
  return owners;
}

const ingressPorts = [
  { port: 80, protocol: 'HTTP' },
  { port: 443, protocol: 'HTTPS' },
];

function collisionWithCluster(
  view: RoutingView,
  { listener }: ListenerState,
  owners: ReadonlyMap<string, string>,
): Collision | undefined {
  const owner = owners.get(portText(listener));
  if (owner) return { text: `port ${listener.port} belongs to ${owner}`, canMerge: false };
  const differs = ingressPorts.some((each) => hasSamePort(each, listener) && !canShare(each, listener));
  if (!differs || !view.list(ingresses).some((ingress) => isOurs(ingress, view))) return undefined;
  return { text: `Ingresses use port ${listener.port} with another protocol`, canMerge: false };
}

function collisionWithGateways(state: ListenerState, taken: readonly ListenerState[]): Collision | undefined {
  const { listener, host } = state;
  const all = taken
    .filter((other) => hasSamePort(other.listener, listener))
    .filter((other) => !canShare(other.listener, listener) || intersection(other.host, host))
    .map((other) => ({
      text: `Gateway ${objectKey(other.gateway)} uses port ${listener.port}`,
      canMerge: other.listener.protocol === listener.protocol && [state, other].every(isPlainHttp),
    }));
  return all.find(({ canMerge }) => !canMerge) ?? all[0];
}

/** HTTP whose handshake, if it has one, asks nothing of clients. */
function isPlainHttp({ listener, clients }: ListenerState): boolean {
  return listener.protocol.startsWith('HTTP') && !clients;
}
