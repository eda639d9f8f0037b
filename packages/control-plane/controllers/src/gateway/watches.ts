import { objectKey, semanticEqual } from '@trireme/api-machinery';
import {
  backendtlspolicies,
  gatewayclasses,
  gateways,
  isSliceOfNode,
  listenersets,
  optionalResources,
  referencegrants,
  routeResources,
} from '@trireme/gateway-api';
import { type ApiObject, formatJson, type ResourceRef } from '@trireme/schema';
import {
  configmaps,
  endpointslices,
  ingressclasses,
  ingresses,
  namespaces,
  secrets,
  services,
} from '@trireme/schema/resources';
import { type Controller, type View, type Watch, watchFacts, watchOf } from '../controller.ts';

type KeysOf = (view: View) => readonly string[];

const withListeners: readonly ResourceRef<ApiObject>[] = [gateways, listenersets];

/** All that the decisions of `@trireme/gateway-api` read. */
export const gatewayReads: Pick<Controller, 'reads' | 'optionalReads'> = {
  reads: [
    ...[gatewayclasses, ...withListeners, ...routeResources, referencegrants, backendtlspolicies],
    ...[namespaces, services, endpointslices, secrets, configmaps, ingresses, ingressclasses],
  ],
  optionalReads: optionalResources,
};

export function allOf(ref: ResourceRef<ApiObject>): KeysOf {
  return (view) => view.list(ref).map(objectKey);
}

/** Ignores changes of the status. */
export function watchSpec(
  ref: ResourceRef<ApiObject>,
  keysOf: (object: ApiObject, view: View) => readonly string[],
): Watch {
  return watchFacts(ref, ({ metadata }) => [metadata.generation, metadata.deletionTimestamp], keysOf);
}

/** Changes that decide which listeners exist, and which routes and references they allow. */
export function watchListeners(keysOf: KeysOf): readonly Watch[] {
  return [
    ...[gatewayclasses, ...withListeners, referencegrants].map((ref) => watchSpec(ref, (_, view) => keysOf(view))),
    watchFacts(
      namespaces,
      ({ metadata }) => metadata.labels,
      (_, view) => keysOf(view),
    ),
  ];
}

export function watchRoutes(keysOf: KeysOf): readonly Watch[] {
  return routeResources.map((ref) => watchSpec(ref, (_, view) => keysOf(view)));
}

/** Changes of the Secrets and ConfigMaps that objects of `users` may name. */
export function watchCertificates(keysOf: KeysOf, users = withListeners): readonly Watch[] {
  const keys = ({ metadata }: ApiObject, view: View): readonly string[] =>
    users.some((ref) => view.list(ref).some((user) => mentions(user, metadata.name))) ? keysOf(view) : [];
  return [watchOf(secrets, keys), watchOf(configmaps, keys)];
}

/** Changes outside the Gateway API that decide where Gateways are served. */
export function watchPlacement(keysOf: KeysOf): readonly Watch[] {
  return [
    watchOf(services, ({ spec, status }, view, old) => {
      const isExposed = [spec, old?.spec].some((each) => each?.type === 'LoadBalancer' || each?.type === 'NodePort');
      return isExposed && !semanticEqual([spec, status], [old?.spec, old?.status]) ? keysOf(view) : [];
    }),
    watchOf(endpointslices, (slice, view) => (isSliceOfNode(slice) ? keysOf(view) : [])),
    ...[ingresses, ingressclasses].map((ref) => watchSpec(ref, (_, view) => keysOf(view))),
  ];
}

/** True if the spec may refer to an object of this name. */
export function mentions(object: ApiObject, name: string): boolean {
  return formatJson((object as { readonly spec?: object }).spec ?? {}).includes(`"${name}"`);
}
