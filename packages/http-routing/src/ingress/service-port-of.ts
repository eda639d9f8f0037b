import { joinObjectKey } from '@trireme/api-machinery';
import { services } from '@trireme/schema/resources';
import type { IngressBackend } from '@trireme/schema/types/networking/v1';
import type { RoutingView } from '../routing-source.ts';
import type { ServicePort } from '../service-port.ts';

/** The port of the Service that a backend names, or the reason why there is none. */
export type FoundBackend = { readonly port: ServicePort } | { readonly problem: string };

export function servicePortOf(
  backend: IngressBackend,
  namespace: string,
  view: Pick<RoutingView, 'get'>,
): FoundBackend {
  if (!backend.service) return { problem: 'resource backends are not supported' };
  const { name, port = {} } = backend.service;
  const key = joinObjectKey(namespace, name);
  const service = view.get(services, name, namespace);
  if (!service) return { problem: `service "${key}" not found` };
  const found = service.spec?.ports?.find((each) => (port.name ? each.name === port.name : each.port === port.number));
  if (!found) return { problem: `service "${key}" has no port ${port.name ?? port.number}` };
  return { port: { namespace, service: name, port: found.port } };
}
