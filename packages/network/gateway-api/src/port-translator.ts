import { invariant } from '@trireme/base';
import {
  type Destination,
  guardsIn,
  type HostPattern,
  type HttpListener,
  type HttpRule,
  hostText,
  type RoutingView,
  type TlsStream,
  type VirtualHost,
} from '@trireme/http-routing';
import { attachedRoutes } from './attach-route.ts';
import { clientCertificateOf } from './certificates.ts';
import { bySpecificity, covers } from './hosts.ts';
import type { StreamRoute } from './kinds/routes.ts';
import { endsTls, type ListenerLookup, type ListenerState } from './listeners.ts';
import { backendOf, destination, failing, isProblem } from './routes/backends.ts';
import { byRank } from './routes/match-order.ts';
import { type AnyRoute, type RankedRule, routeRules } from './routes/route-rules.ts';

/** A route at one host of one listener. */
interface Binding {
  readonly route: AnyRoute;
  /** The position of the route among all, the oldest first. */
  readonly age: number;
  readonly state: ListenerState;
  readonly host: HostPattern;
}

/** The listeners of a port that have the same host. More than one only if Gateways are merged. */
interface Section {
  readonly state: ListenerState;
  /** The oldest route first. */
  readonly bindings: readonly Binding[];
}

/** Returns a function that translates the listeners of one port, with their routes. */
export function createPortTranslator(
  view: RoutingView,
  listenersOf: ListenerLookup,
): (states: readonly ListenerState[]) => HttpListener {
  const all = attachedRoutes(view, listenersOf).flatMap(({ route, listeners }, age) =>
    listeners.flatMap(({ state, hosts }) => hosts.map((host): Binding => ({ route, age, state, host }))),
  );
  const byListener = Map.groupBy(all, ({ state }) => state);
  const translated = new Map<AnyRoute, readonly RankedRule[]>();
  const rulesOf = ({ route, state }: Binding): readonly RankedRule[] => {
    const rules = translated.get(route) ?? routeRules(view, route).rules;
    translated.set(route, rules);
    return rules.map(({ rule, rank }) => ({ rank, rule: ruleAt(view, state, rule) }));
  };
  const sectionOf = (states: readonly ListenerState[]): Section => {
    const [state] = states;
    invariant(state, 'a port has a listener');
    // A route can name the same listener twice, or equal listeners of two Gateways. It then counts once.
    const bindings = states.flatMap((each) => byListener.get(each) ?? []);
    const distinct = new Map(bindings.map((each) => [`${each.age} ${hostText(each.host)}`, each]));
    return { state, bindings: [...distinct.values()].sort((a, b) => a.age - b.age) };
  };
  return (states) => {
    const sections = [...Map.groupBy(states, ({ host }) => hostText(host)).values()].map(sectionOf);
    const { state, bindings } = sections[0] ?? sectionOf([]);
    const { port, protocol } = state.listener;
    if (protocol === 'TCP' || protocol === 'UDP') {
      return { port, hosts: [], stream: { protocol, destinations: destinationsOf(view, bindings[0]) } };
    }
    const { tls = [], http = [] } = Object.groupBy(sections, (each) =>
      each.state.listener.protocol === 'TLS' ? 'tls' : 'http',
    );
    const hosts = http.flatMap((section) => withoutHostsOfOthers(section, sections, virtualHosts(section, rulesOf)));
    if (protocol === 'HTTP') return { port, hosts };
    const certificates = states.flatMap(({ host, certificates: pairs }) => pairs.map((pair) => ({ host, pair })));
    const tlsStreams = tls.flatMap((section) => withoutHostsOfOthers(section, sections, streamsOf(view, section)));
    return { port, hosts, certificates, ...(tls.length > 0 && { tlsStreams }) };
  };
}

/** A host belongs to the most specific listener that has it, whatever the routes of other listeners say. */
function withoutHostsOfOthers<T extends { readonly host: HostPattern }>(
  own: Section,
  all: readonly Section[],
  entries: readonly T[],
): readonly T[] {
  const narrower = all.filter((other) => other !== own && covers(own.state.host, other.state.host));
  return entries.filter(({ host }) => !narrower.some(({ state }) => covers(state.host, host)));
}

/**
 * The listener's own host and those of its routes. Each has the rules of all routes whose hosts contain it, because a request that the
 * most specific route does not match can match another one.
 */
function virtualHosts(
  { state, bindings }: Section,
  rulesOf: (binding: Binding) => readonly RankedRule[],
): readonly VirtualHost[] {
  const routes = bindings.map((binding) => ({ host: binding.host, rules: rulesOf(binding) }));
  const hosts = new Map([state, ...routes].map(({ host }) => [hostText(host), host]));
  return [...hosts.values()].map((host) => ({
    host,
    ...(state.listener.protocol === 'HTTPS' && { section: `listener ${hostText(state.host)}` }),
    rules: routes
      .filter((route) => covers(route.host, host))
      .flatMap((route) => route.rules.map((ranked) => ({ host: route.host, ...ranked })))
      .sort((a, b) => bySpecificity(a.host, b.host) || byRank(a.rank, b.rank))
      .map(({ rule }) => rule),
  }));
}

/** Of two routes with the same host, the older one is first, and so counts. The listener closes its other hosts. */
function streamsOf(view: RoutingView, { state, bindings }: Section): readonly TlsStream[] {
  const stream = (host: HostPattern, binding?: Binding): TlsStream => ({
    host,
    endsTls: endsTls(state.listener),
    destinations: destinationsOf(view, binding),
  });
  return [...bindings.map((binding) => stream(binding.host, binding)), stream(state.host)];
}

function destinationsOf(view: RoutingView, binding: Binding | undefined): readonly Destination[] {
  if (!binding) return [];
  const { route, state } = binding;
  const isPassthrough = state.listener.tls?.mode === 'Passthrough';
  return withClientCertificate(view, state, streamDestinations(view, route as StreamRoute, isPassthrough));
}

/** Adds the settings of TLS that the Gateway has for clients and for endpoints. */
function ruleAt(view: RoutingView, state: ListenerState, rule: HttpRule): HttpRule {
  const destinations = withClientCertificate(view, state, rule.destinations);
  return { ...rule, destinations, ...(state.clients && { access: { clientCertificate: state.clients } }) };
}

function withClientCertificate(
  view: RoutingView,
  { gateway }: ListenerState,
  destinations: readonly Destination[],
): readonly Destination[] {
  return destinations.map((each) => {
    if (!('backend' in each && each.tls)) return each;
    const pair = clientCertificateOf(view, gateway);
    return pair && 'key' in pair ? { ...each, tls: { ...each.tls, pair } } : each;
  });
}

/** The destinations of a TLSRoute, a TCPRoute or a UDPRoute. The share of a reference with a problem is closed. */
function streamDestinations(view: RoutingView, route: StreamRoute, isPassthrough: boolean): readonly Destination[] {
  if (guardsIn(route.metadata.annotations).length > 0) return [];
  return (route.spec.rules ?? [])
    .flatMap(({ backendRefs = [] }) => backendRefs)
    .map((reference) => {
      const found = backendOf(view, route, reference, isPassthrough);
      return isProblem(found) ? failing(route, reference.weight) : destination(route, found, reference.weight, []);
    });
}
