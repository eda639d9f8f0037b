import type { HostPattern, RoutingView } from '@trireme/http-routing';
import { allowsNamespace } from './allowed-namespaces.ts';
import { type Finding, fine, problem } from './finding.ts';
import { hostPattern, intersection } from './hosts.ts';
import { gatewayGroup, listenersets, routeResources } from './kinds/resources.ts';
import type { Route } from './kinds/routes.ts';
import type { ParentReference } from './kinds/shared.ts';
import { gatewayAt } from './listener-sets.ts';
import { createListenerLookup, type ListenerLookup, type ListenerState } from './listeners.ts';
import { oldestFirst } from './managed-gateways.ts';
import { namespaceOf } from './references.ts';
import type { AnyRoute } from './routes/route-rules.ts';

/** How a route and one of its parents fit. */
export interface Attachment {
  readonly parentRef: ParentReference;
  readonly accepted: Finding;
  /** The listeners that the route is attached to. */
  readonly listeners: readonly AttachedListener[];
}

export interface AttachedListener {
  readonly state: ListenerState;
  /** The hosts that both the listener and the route have. */
  readonly hosts: readonly HostPattern[];
}

/** Leaves out parents that belong to no Gateway of this controller. */
export function attachmentsOf(
  view: RoutingView,
  route: Route,
  listenersOf: ListenerLookup = createListenerLookup(view),
): readonly Attachment[] {
  return (route.spec.parentRefs ?? []).flatMap((parentRef) => {
    const isSet = parentRef.group === gatewayGroup && parentRef.kind === 'ListenerSet';
    const set = isSet ? view.get(listenersets, parentRef.name, namespaceOf(route, parentRef)) : undefined;
    const gateway = set ? gatewayAt(view, set, set.spec.parentRef) : gatewayAt(view, route, parentRef);
    if (!gateway) return [];
    const listeners = listenersOf(gateway).filter(({ owner }) => owner === (set ?? gateway));
    return [attach(view, route, parentRef, listeners)];
  });
}

export interface AttachedRoute {
  readonly route: AnyRoute;
  /** Not empty. A route can name the same listener twice. */
  readonly listeners: readonly AttachedListener[];
}

/** The routes of all kinds that are attached to a listener of this controller, the oldest first. */
export function attachedRoutes(view: RoutingView, listenersOf: ListenerLookup): readonly AttachedRoute[] {
  return routeResources
    .flatMap((ref) => view.list(ref))
    .sort(oldestFirst)
    .map((route) => ({
      route,
      listeners: attachmentsOf(view, route, listenersOf).flatMap(({ listeners }) => listeners),
    }))
    .filter(({ listeners }) => listeners.length > 0);
}

/** Decides by the listeners of the parent. */
function attach(
  view: RoutingView,
  route: Route,
  parentRef: ParentReference,
  listeners: readonly ListenerState[],
): Attachment {
  const refused = (reason: string, message: string): Attachment => ({
    parentRef,
    accepted: problem(reason, message),
    listeners: [],
  });
  const { sectionName, port } = parentRef;
  const named = listeners.filter(
    ({ listener }) =>
      (sectionName === undefined || listener.name === sectionName) && (port === undefined || listener.port === port),
  );
  if (named.length === 0) return refused('NoMatchingParent', `the ${parentRef.kind} has no such listener`);
  const open = named.filter((state) => allows(view, state, route));
  if (open.length === 0) {
    return refused(
      'NotAllowedByListeners',
      `no listener allows a ${route.kind} of namespace ${route.metadata.namespace}`,
    );
  }
  const attached = open.flatMap((state) => {
    const hosts = sharedHosts(state.host, route.spec.hostnames ?? []);
    return hosts.length > 0 ? [{ state, hosts }] : [];
  });
  if (attached.length === 0) {
    return refused('NoMatchingListenerHostname', 'no listener has a host name that matches one of the route');
  }
  return { parentRef, accepted: fine('Accepted'), listeners: attached };
}

function sharedHosts(host: HostPattern, hostnames: readonly string[]): readonly HostPattern[] {
  if (hostnames.length === 0) return [host];
  return hostnames.flatMap((hostname) => intersection(host, hostPattern(hostname)) ?? []);
}

function allows(view: RoutingView, { owner, listener, supportedKinds }: ListenerState, route: Route): boolean {
  if (!supportedKinds.some(({ kind }) => kind === route.kind)) return false;
  return allowsNamespace(view, { from: 'Same', ...listener.allowedRoutes?.namespaces }, owner, route);
}
