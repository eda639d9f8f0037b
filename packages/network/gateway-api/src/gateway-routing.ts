import { type HttpListener, isPublicPort, listenerName, nodePortOf, type RoutingSource } from '@trireme/http-routing';
import { ingressclasses, ingresses, namespaces, services } from '@trireme/schema/resources';
import { gatewayclasses, gateways, httproutes, optionalResources, referencegrants } from './kinds/resources.ts';
import { createListenerLookup, type ListenerState } from './listeners.ts';
import { createNodePortAllocator } from './placement/own-node-ports.ts';
import { placeGateways } from './placement/place-gateways.ts';
import { createPortTranslator } from './port-translator.ts';
import { portText } from './protocols.ts';

/** Translates the Gateways of this controller and their routes. */
export const gatewayRouting: RoutingSource = {
  reads: [gatewayclasses, gateways, httproutes, referencegrants, services, namespaces, ingresses, ingressclasses],
  optionalReads: optionalResources,
  route(view) {
    const listenersOf = createListenerLookup(view);
    const translate = createPortTranslator(view, listenersOf);
    const portsOf = (states: readonly ListenerState[]): readonly HttpListener[] =>
      [
        ...Map.groupBy(
          states.filter(({ served }) => served),
          ({ listener }) => portText(listener),
        ).values(),
      ].map(translate);
    const placements = [...placeGateways(view, listenersOf)];
    const shared = portsOf(placements.flatMap(([, placement]) => placement.shared));
    const own = placements.flatMap(([{ metadata }, { needsService, claims }]) =>
      portsOf(needsService ? claims : []).map((listener) => ({ ...listener, gatewayUid: metadata.uid })),
    );
    const allocate = createNodePortAllocator(shared.map(({ port }) => nodePortOf(port)));
    const withNodePort = (listener: HttpListener): readonly HttpListener[] => {
      if (!listener.gatewayUid && isPublicPort(listener.port)) return [listener];
      const nodePort = allocate(listenerName(listener));
      return nodePort === undefined ? [] : [{ ...listener, nodePort }];
    };
    return { listeners: [...shared, ...own].flatMap(withNodePort) };
  },
};
