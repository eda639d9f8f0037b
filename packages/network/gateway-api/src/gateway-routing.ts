import { fnv32a } from '@trireme/api-machinery';
import { utf8 } from '@trireme/base';
import { type HttpListener, isPublicPort, listenerName, nodePortOf, type RoutingSource } from '@trireme/http-routing';
import { ingressclasses, ingresses, namespaces, services } from '@trireme/schema/resources';
import { gatewayclasses, gateways, httproutes, optionalResources, referencegrants } from './kinds/resources.ts';
import { createListenerLookup, type ListenerState } from './listeners.ts';
import { placeGateways } from './placement/place-gateways.ts';
import { createPortTranslator } from './port-translator.ts';
import { portText } from './protocols.ts';

/** Below the node ports of Services, and below the ports that the kernel gives to clients. */
const firstPort = 28_000;
const portCount = 2000;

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

/**
 * Gives out ports of the nodes' addresses to listeners that cannot have `nodePortOf`. A port follows from its name, so it rarely changes when
 * other Gateways come and go. Returns undefined when all are taken.
 */
export function createNodePortAllocator(reserved: Iterable<number>): (name: string) => number | undefined {
  const taken = new Set(reserved);
  return (name) => {
    const start = fnv32a(utf8(name));
    for (let step = 0; step < portCount; step++) {
      const port = firstPort + ((start + step) % portCount);
      if (taken.has(port)) continue;
      taken.add(port);
      return port;
    }
    return undefined;
  };
}
