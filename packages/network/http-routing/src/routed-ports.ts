import type { HttpFilter, HttpRouting } from './routing.ts';
import { type ServicePort, servicePortKey } from './service-port.ts';

/** The ports of Services to which a routing can send requests, by their keys. */
export function routedPorts({ listeners }: HttpRouting): ReadonlyMap<string, ServicePort> {
  const found = new Map<string, ServicePort>();
  const add = (port: ServicePort): void => void found.set(servicePortKey(port), port);
  const addMirrors = (filters: readonly HttpFilter[] = []): void => {
    for (const filter of filters) if (filter.type === 'mirror') add(filter.backend);
  };
  for (const { rules } of listeners.flatMap(({ hosts }) => hosts)) {
    for (const { destinations, filters, access } of rules) {
      const server = access?.forwardAuth?.server;
      if (server?.type === 'service') add(server.backend);
      addMirrors(filters);
      for (const destination of destinations) {
        if (!('backend' in destination)) continue;
        add(destination.backend);
        addMirrors(destination.filters);
      }
    }
  }
  for (const { stream, tlsStreams = [] } of listeners) {
    const destinations = [stream ?? [], tlsStreams].flat().flatMap((each) => each.destinations);
    for (const destination of destinations) if ('backend' in destination) add(destination.backend);
  }
  return found;
}
