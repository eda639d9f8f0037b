import { objectKey } from '@trireme/api-machinery';
import type { JsonObject } from '@trireme/base';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import type { CustomResourceDefinition } from '@trireme/schema/types/apiextensions/v1';
import type { RoutingView } from '../../routing-source.ts';

export const traefikPrefix = 'traefik.ingress.kubernetes.io/';

/** No schema has checked `spec`. */
export interface TraefikObject extends ApiObject {
  readonly spec?: JsonObject;
}

function resourceOf(kind: string): ResourceRef<TraefikObject> {
  return { group: 'traefik.io', version: 'v1alpha1', resource: `${kind.toLowerCase()}s`, kind, namespaced: true };
}

export const middlewares = resourceOf('Middleware');
export const serverstransports = resourceOf('ServersTransport');
export const tlsoptions = resourceOf('TLSOption');
export const tlsstores = resourceOf('TLSStore');

/** The kinds of Traefik that change how an Ingress is served. */
export const traefikResources = [middlewares, serverstransports, tlsoptions, tlsstores];
/** Traefik's own kinds of routes, which the data path does not serve. */
export const traefikRoutes = ['IngressRoute', 'IngressRouteTCP', 'IngressRouteUDP'].map(resourceOf);

const openAPIV3Schema = {
  description: 'Settings of Traefik for Ingresses. Trireme serves a part of them, and warns of the rest.',
  type: 'object',
  // A pruned field could be a protection, and a real Traefik needs all fields.
  properties: { spec: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
} as const;

export const traefikDefinitions = traefikResources.map(
  ({ group, version, resource, kind }): CustomResourceDefinition => ({
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${resource}.${group}` },
    spec: {
      group,
      scope: 'Namespaced',
      names: { kind, listKind: `${kind}List`, plural: resource, singular: kind.toLowerCase() },
      versions: [{ name: version, served: true, storage: true, schema: { openAPIV3Schema } }],
    },
  }),
);

/** The object that 'NAMESPACE-NAME@kubernetescrd' names, or the reason why there is none. */
export function findReferenced(
  ref: ResourceRef<TraefikObject>,
  reference: string,
  view: RoutingView,
): TraefikObject | string {
  const [id = '', provider] = reference.split('@');
  const about = `${ref.kind} ${JSON.stringify(reference)}`;
  if (provider !== 'kubernetescrd') return `${about} is not of the form NAMESPACE-NAME@kubernetescrd`;
  const plain = (text: string): string => text.replaceAll(/[-./]+/g, '-');
  const [found, twin] = view.list(ref).filter((each) => plain(objectKey(each)) === plain(id));
  if (!found) return `${about} was not found in the group ${ref.group}`;
  return twin ? `${about} can mean two objects; rename one` : found;
}

/** The objects that apply without a reference. */
export function defaultsOf(ref: ResourceRef<TraefikObject>, view: RoutingView): readonly TraefikObject[] {
  return view.list(ref).filter(({ metadata }) => metadata.name === 'default');
}
