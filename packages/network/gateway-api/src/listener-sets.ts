import type { RoutingView } from '@trireme/http-routing';
import type { ApiObject } from '@trireme/schema';
import { allowsNamespace } from './allowed-namespaces.ts';
import type { Gateway, ListenerSet } from './kinds/gateway.ts';
import { gatewayGroup, gateways, listenersets } from './kinds/resources.ts';
import type { Reference } from './kinds/shared.ts';
import { isManaged, oldestFirst } from './managed-gateways.ts';
import { namespaceOf } from './references.ts';

/** The Gateway of this controller that a reference names. */
export function gatewayAt(view: RoutingView, from: ApiObject, reference: Reference): Gateway | undefined {
  if (reference.group !== gatewayGroup || reference.kind !== 'Gateway') return undefined;
  const gateway = view.get(gateways, reference.name, namespaceOf(from, reference));
  return gateway && !gateway.metadata.deletionTimestamp && isManaged(view, gateway) ? gateway : undefined;
}

/** The ListenerSets that name a Gateway and that it allows, the oldest first. */
export function listenerSetsOf(view: RoutingView, gateway: Gateway): readonly ListenerSet[] {
  const { namespaces = {} } = gateway.spec.allowedListeners ?? {};
  return view
    .list(listenersets)
    .filter((set) => !set.metadata.deletionTimestamp && gatewayAt(view, set, set.spec.parentRef) === gateway)
    .filter((set) => allowsNamespace(view, namespaces, gateway, set))
    .sort(oldestFirst);
}
