import { type ClientCertificatePolicy, type HostPattern, hostText, type RoutingView } from '@trireme/http-routing';
import { authoritiesOf, certificatesOf, type KeyPair, maxIntermediates } from './certificates.ts';
import { type Finding, fine, problem } from './finding.ts';
import { hostPattern } from './hosts.ts';
import type { Gateway, Listener, ListenerSet, RouteKind } from './kinds/gateway.ts';
import { gatewayGroup } from './kinds/resources.ts';
import { listenerSetsOf } from './listener-sets.ts';
import { refusalOf } from './managed-gateways.ts';
import { canShare, hasSamePort, protocolNames, routeKindsOf } from './protocols.ts';

/** The result of this controller's checks of a listener. */
export interface ListenerState {
  readonly gateway: Gateway;
  /** The object that has the listener. */
  readonly owner: Gateway | ListenerSet;
  readonly listener: Listener;
  readonly host: HostPattern;
  readonly supportedKinds: readonly RouteKind[];
  /** Whether another listener of the Gateway claims the same traffic. */
  readonly conflict: Finding | undefined;
  readonly accepted: Finding;
  readonly resolvedRefs: Finding;
  readonly certificates: readonly KeyPair[];
  /** Undefined: clients need no certificate. */
  readonly clients: ClientCertificatePolicy | undefined;
  /** Whether traffic is accepted. */
  readonly served: boolean;
}

/** Finds the listeners of Gateways, each only once: first those of the Gateway itself, then those of its ListenerSets. */
export type ListenerLookup = (gateway: Gateway) => readonly ListenerState[];

export function createListenerLookup(view: RoutingView): ListenerLookup {
  const known = new Map<Gateway, readonly ListenerState[]>();
  return (gateway) => {
    const listeners = known.get(gateway) ?? listenersOf(view, gateway);
    known.set(gateway, listeners);
    return listeners;
  };
}

/** Listeners of one object that claim the same traffic are all refused. Between two objects, the earlier one wins. */
function listenersOf(view: RoutingView, gateway: Gateway): readonly ListenerState[] {
  const states: ListenerState[] = [];
  for (const owner of [gateway, ...listenerSetsOf(view, gateway)]) {
    const earlier = states
      .filter((state) => state.owner === gateway || !state.conflict)
      .map(({ listener }) => listener);
    const lost = new Map(owner.spec.listeners.map((listener) => [listener, conflictOf(listener, earlier)]));
    const rivals = owner.spec.listeners.filter((listener) => !lost.get(listener));
    for (const listener of owner.spec.listeners) {
      states.push(
        stateOf(view, { gateway, owner, listener, conflict: lost.get(listener) ?? conflictOf(listener, rivals) }),
      );
    }
  }
  return states;
}

function stateOf(
  view: RoutingView,
  known: Pick<ListenerState, 'gateway' | 'owner' | 'listener' | 'conflict'>,
): ListenerState {
  const { gateway, owner, listener, conflict } = known;
  const { kinds, finding } = kindsOf(listener);
  const certificates = endsTls(listener) ? certificatesOf(view, owner, listener) : undefined;
  const { validation } = (listener.protocol === 'HTTPS' && clientValidationAt(gateway, listener.port)) || {};
  const authorities =
    validation && authoritiesOf(view, gateway, validation.caCertificateRefs, 'InvalidCACertificateKind');
  const noAuthority = authorities?.ca === '' ? problem('NoValidCACertificate', authorities.finding.message) : undefined;
  const accepted = conflict ?? unsupported(gateway, listener) ?? noAuthority ?? fine('Accepted');
  return {
    ...known,
    host: hostPattern(listener.hostname),
    supportedKinds: kinds,
    accepted,
    resolvedRefs: [certificates?.finding, authorities?.finding].reduce<Finding>(
      (first, next) => (first.ok && next ? next : first),
      finding,
    ),
    certificates: certificates?.pairs ?? [],
    clients: authorities && clientPolicy(authorities.ca, validation.mode !== 'AllowInsecureFallback'),
    served: accepted.ok && !refusalOf(gateway) && (!certificates || certificates.pairs.length > 0),
  };
}

export function endsTls({ protocol, tls }: Listener): boolean {
  return protocol === 'HTTPS' || (protocol === 'TLS' && tls?.mode !== 'Passthrough');
}

function conflictOf(listener: Listener, rivals: readonly Listener[]): Finding | undefined {
  const others = rivals.filter((each) => each !== listener && hasSamePort(each, listener));
  const different = others.find((each) => !canShare(each, listener));
  if (different) {
    const uses = `listener ${different.name} uses port ${listener.port} with ${different.protocol}`;
    return problem('ProtocolConflict', uses);
  }
  const host = hostText(hostPattern(listener.hostname));
  const same = others.find(({ hostname }) => hostText(hostPattern(hostname)) === host);
  return same && problem('HostnameConflict', `listener ${same.name} has the same port and host name`);
}

function unsupported({ spec }: Gateway, { port, protocol, tls }: Listener): Finding | undefined {
  if (!protocolNames.includes(protocol)) {
    return problem('UnsupportedProtocol', `${protocol} is not supported; use one of ${protocolNames.join(', ')}`);
  }
  if (protocol === 'TLS' && spec.tls?.frontend?.perPort?.some((each) => each.port === port && each.tls.validation)) {
    return problem('UnsupportedValue', 'only HTTPS listeners check client certificates (spec.tls.frontend)');
  }
  const [option] = Object.keys(tls?.options ?? {});
  return option === undefined ? undefined : problem('UnsupportedValue', `the TLS option ${option} is not supported`);
}

function clientValidationAt({ spec }: Gateway, port: number) {
  const frontend = spec.tls?.frontend;
  return frontend?.perPort?.find((each) => each.port === port)?.tls ?? frontend?.default;
}

function clientPolicy(ca: string, isEnforced: boolean): ClientCertificatePolicy {
  return {
    trust: { ca, isEnforced },
    mode: isEnforced ? 'required' : 'unchecked',
    maxIntermediates,
    subjectPattern: undefined,
    errorUrl: undefined,
    passesCertificate: false,
  };
}

function kindsOf({ allowedRoutes, protocol }: Listener): {
  readonly kinds: readonly RouteKind[];
  readonly finding: Finding;
} {
  const possible = routeKindsOf(protocol);
  const wanted = allowedRoutes?.kinds?.length
    ? allowedRoutes.kinds
    : possible.map((kind) => ({ group: gatewayGroup, kind }));
  const isSupported = ({ group, kind }: RouteKind): boolean => group === gatewayGroup && possible.includes(kind);
  const unknown = wanted.find((each) => !isSupported(each));
  return {
    kinds: wanted.filter(isSupported),
    finding: unknown
      ? problem(
          'InvalidRouteKinds',
          `a ${protocol} listener takes no routes of kind ${unknown.kind} (${unknown.group})`,
        )
      : fine('ResolvedRefs'),
  };
}
