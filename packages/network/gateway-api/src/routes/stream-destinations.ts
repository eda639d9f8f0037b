import { type Destination, guardsIn, type RoutingView } from '@trireme/http-routing';
import type { StreamRoute } from '../kinds/routes.ts';
import { backendOf, destination, failing, isProblem } from './backends.ts';

/** The destinations of a TLSRoute, a TCPRoute or a UDPRoute. The share of a reference with a problem is closed. */
export function streamDestinations(
  view: RoutingView,
  route: StreamRoute,
  isPassthrough: boolean,
): readonly Destination[] {
  if (guardsIn(route.metadata.annotations).length > 0) return [];
  return (route.spec.rules ?? [])
    .flatMap(({ backendRefs = [] }) => backendRefs)
    .map((reference) => {
      const found = backendOf(view, route, reference, isPassthrough);
      return isProblem(found) ? failing(route, reference.weight) : destination(route, found, reference.weight, []);
    });
}
