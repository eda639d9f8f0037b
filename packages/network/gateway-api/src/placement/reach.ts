import { objectKey } from '@trireme/api-machinery';
import { httpPortName, type RoutingView } from '@trireme/http-routing';
import type { Gateway, GatewayAddress } from '../kinds/gateway.ts';
import type { ListenerLookup, ListenerState } from '../listeners.ts';
import { transportOf } from '../protocols.ts';
import { ownServiceName, ownServiceOf } from './own-service.ts';
import { ownSlicesOf } from './own-slices.ts';
import { addressesOf, placeGateways, sharedAddresses } from './place-gateways.ts';

/** Where clients find a Gateway. */
export interface Reach {
  readonly addresses: readonly GatewayAddress[];
  /** The Service that gives the addresses: 'shop/main-trireme'. Undefined: the shared one. */
  readonly service: string | undefined;
  /** Explains a listener that shares its traffic, or that is not at its own port. Otherwise ''. */
  noteOf(state: ListenerState): string;
}

export function reachOf(view: RoutingView, gateway: Gateway, listenersOf: ListenerLookup): Reach {
  const placement = placeGateways(view, listenersOf).get(gateway);
  if (!placement?.needsService) return { addresses: sharedAddresses(view), service: undefined, noteOf: () => '' };
  const own = ownServiceOf(view, gateway);
  const service = objectKey({ metadata: { name: ownServiceName(gateway), namespace: gateway.metadata.namespace } });
  const ofNodes = ownSlicesOf(view, gateway)
    .flatMap(({ endpoints = [] }) => endpoints.flatMap(({ addresses }) => addresses))
    .sort()
    .map((value) => ({ type: 'IPAddress', value }));
  if (own?.spec.type !== 'NodePort')
    return { addresses: ofNodes.length > 0 ? addressesOf(own) : [], service, noteOf: () => '' };
  const isShared = placement.shared.some(({ served }) => served);
  return {
    addresses: isShared ? sharedAddresses(view) : ofNodes,
    service: isShared ? undefined : service,
    noteOf(state) {
      const collision = placement.collisions.get(state);
      const name = httpPortName(state.listener.port, transportOf(state.listener));
      const nodePort = own.spec.ports?.find((each) => each.name === name)?.nodePort;
      if (!collision || !nodePort) return '';
      return collision.canMerge
        ? `${collision.text} too, so it serves the routes of both; port ${nodePort} of the nodes serves only this Gateway`
        : `served at port ${nodePort} of the nodes, because ${collision.text}`;
    },
  };
}
