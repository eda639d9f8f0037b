import type { ResourceRef } from '@trireme/schema';
import type { RoutingView } from '../../routing-source.ts';
import { servesClass } from '../our-class.ts';
import { readTlsStore } from './default-certificate.ts';
import { middlewares, serverstransports, type TraefikObject, tlsoptions, tlsstores, traefikRoutes } from './kinds.ts';
import { readMiddlewares } from './read-middlewares.ts';
import { readTlsOption } from './read-router.ts';
import { readServersTransport } from './read-service.ts';
import { type Reports, readSpec } from './spec-reader.ts';

function source(
  ref: ResourceRef<TraefikObject>,
  read: (object: TraefikObject, reports: Reports, view: RoutingView) => void,
) {
  const warnings = (object: TraefikObject, view: RoutingView): readonly string[] => {
    const all = new Set<string>();
    const reports: Reports = {
      reject: (cause) => all.add(`${cause}; Ingresses that use this ${ref.kind} answer 503`),
      ignore: (cause) => all.add(cause),
    };
    if (servesClass('traefik', view)) read(object, reports, view);
    return [...all];
  };
  return { ref, warnings };
}

/** For each kind of Traefik, the warnings for a client that writes an object. There are none while Traefik itself is installed. */
export const traefikWarnings = [
  source(middlewares, (object, reports, view) => readMiddlewares([object], view, reports)),
  source(serverstransports, (object, reports) => readSpec(object, reports, readServersTransport)),
  source(tlsoptions, (object, reports) => readSpec(object, reports, readTlsOption)),
  source(tlsstores, (object, { ignore }) => readSpec(object, { ignore, reject: ignore }, readTlsStore)),
  ...traefikRoutes.map((ref) =>
    source(ref, (_, { ignore }) =>
      ignore(`Trireme serves no ${ref.kind}; write an Ingress or a route of the Gateway API, or install Traefik`),
    ),
  ),
];
