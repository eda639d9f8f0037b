import { parseDurationMs } from '@trireme/base';
import {
  areAffordable,
  type Destination,
  expectedPattern,
  guardsIn,
  type HttpMatch,
  type HttpRule,
  isPattern,
  type RoutingView,
} from '@trireme/http-routing';
import { type Finding, problem } from '../finding.ts';
import type {
  GRPCRoute,
  GRPCRouteMatch,
  GRPCRouteRule,
  HeaderModifier,
  HTTPRoute,
  HTTPRouteMatch,
  HTTPRouteRule,
  RouteFilter,
  StreamRoute,
} from '../kinds/routes.ts';
import type { WeightedBackend } from '../kinds/shared.ts';
import { backendOf, destination, failing, isProblem, noDestinations, protectionUnavailable } from './backends.ts';
import { translateFilters } from './filters.ts';
import { grpcRank, httpRank, type Rank } from './match-order.ts';
import { grpcMatch, httpMatch, patternsOf, withoutInvalidPatterns } from './matches.ts';

/** These headers say where a message ends. */
const framing: ReadonlySet<string> = new Set(['content-length', 'transfer-encoding']);

/**
 * Finds header changes that would make one message look like two. The schema allows them. They are refused because the
 * routes of all users share the connections to clients and endpoints.
 */
function headerProblems(filter: RouteFilter): readonly string[] {
  if (filter.type === 'RequestHeaderModifier') return problemsOf(filter.requestHeaderModifier);
  return filter.type === 'ResponseHeaderModifier' ? problemsOf(filter.responseHeaderModifier) : [];
}

function problemsOf({ set = [], add = [], remove = [] }: HeaderModifier): readonly string[] {
  const headers = [...set, ...add];
  return [
    ...[...headers.map(({ name }) => name), ...remove]
      .filter((name) => framing.has(name.toLowerCase()))
      .map((name) => `a filter cannot change the header ${name}`),
    ...headers
      .filter(({ value }) => /[^\t -~]/.test(value))
      .map(({ name }) => `the value of the header ${name} may have only printable ASCII characters`),
  ];
}

export type AnyRoute = HTTPRoute | GRPCRoute | StreamRoute;

export interface RankedRule {
  readonly rule: HttpRule;
  readonly rank: Rank;
}

export interface RouteRules {
  /** One for each match, in the order of the route. */
  readonly rules: readonly RankedRule[];
  /** Why some rules are left out: 'rule 2: ...'. */
  readonly dropped: readonly string[];
  readonly unresolved: readonly Finding[];
}

/** Translates the rules of a route, without regard to its parents and hosts. For the references of all kinds; `rules` is for HTTP. */
export function routeRules(view: RoutingView, route: AnyRoute): RouteRules {
  const rules: readonly (HTTPRouteRule | GRPCRouteRule)[] = route.spec.rules ?? [];
  const patterns = rules.flatMap((rule) => matchesOf(route, rule)).flatMap(({ match }) => patternsOf(match));
  const isUsable = areAffordable(patterns) ? isPattern : () => false;
  const translated = rules.map((rule, at) => translate(view, route, rule, at + 1, isUsable));
  const unresolved = translated.flatMap((each) => each.unresolved);
  return {
    unresolved,
    rules: translated.flatMap(({ rules }) => rules),
    dropped: translated.flatMap(({ dropped }) => dropped ?? []),
  };
}

interface Translated {
  readonly rules: readonly RankedRule[];
  readonly dropped?: string;
  readonly unresolved: readonly Finding[];
}

function translate(
  view: RoutingView,
  route: AnyRoute,
  rule: HTTPRouteRule | GRPCRouteRule,
  position: number,
  isUsable: (pattern: string) => boolean,
): Translated {
  const matches = matchesOf(route, rule);
  const own = translateFilters(view, route, rule.filters);
  const guards = guardsIn(route.metadata.annotations).map((text) => problem(protectionUnavailable, text));
  const targets = (rule.backendRefs ?? []).map((reference) => target(view, route, reference));
  const unresolved = [...guards, ...targets.flatMap((each) => each.unresolved), ...own.unresolved];
  const source = `${route.kind} ${route.metadata.namespace}/${route.metadata.name}`;
  const reason = unsupported(
    rule,
    matches.map(({ match }) => match),
    isUsable,
  );
  const isRefusal = own.blocked || guards.length > 0 || targets.some((each) => each.blocked);
  // A rule that lacks its protection stays even if it is invalid, or its requests would go to another rule.
  if (own.blocked || guards.length > 0 || (isRefusal && reason)) {
    const refusal = { source, destinations: [failing(route, 1)], isRefusal };
    const rules = matches.map(({ match, rank }) => ({
      rule: { ...refusal, match: withoutInvalidPatterns(match, isUsable) },
      rank,
    }));
    return { rules, unresolved };
  }
  if (reason) return { rules: [], dropped: `rule ${position}: ${reason}`, unresolved: [] };
  const destinations = targets.length > 0 ? targets.map((each) => each.destination) : noDestinations(route);
  const { request, backendRequest } = ('timeouts' in rule && rule.timeouts) || {};
  const common = {
    source,
    ...(own.filters.length > 0 && { filters: own.filters }),
    destinations,
    ...(isRefusal && { isRefusal }),
    ...((request || backendRequest) && {
      timeouts: {
        requestMs: request && parseDurationMs(request),
        backendRequestMs: backendRequest && parseDurationMs(backendRequest),
      },
    }),
  } as Omit<HttpRule, 'match'>;
  return {
    rules: matches.map(({ match, rank }) => ({ rule: { ...common, match }, rank })),
    unresolved,
  };
}

function matchesOf(
  route: AnyRoute,
  { matches = [] }: HTTPRouteRule | GRPCRouteRule,
): readonly { readonly match: HttpMatch; readonly rank: Rank }[] {
  const all = matches.length > 0 ? matches : [{}];
  if (route.kind === 'GRPCRoute') {
    return (all as readonly GRPCRouteMatch[]).map((each) => ({ match: grpcMatch(each), rank: grpcRank(each) }));
  }
  return (all as readonly HTTPRouteMatch[]).map(httpMatch).map((match) => ({ match, rank: httpRank(match) }));
}

function target(
  view: RoutingView,
  route: AnyRoute,
  reference: WeightedBackend<RouteFilter>,
): { readonly destination: Destination; readonly unresolved: readonly Finding[]; readonly blocked: boolean } {
  const found = backendOf(view, route, reference);
  const { filters, unresolved, blocked } = translateFilters(view, route, reference.filters);
  const { weight } = reference;
  return {
    destination: blocked || isProblem(found) ? failing(route, weight) : destination(route, found, weight, filters),
    unresolved: [...(isProblem(found) ? [found] : []), ...unresolved],
    blocked: blocked || (isProblem(found) && found.reason === protectionUnavailable),
  };
}

function unsupported(
  rule: HTTPRouteRule | GRPCRouteRule,
  matches: readonly HttpMatch[],
  isUsable: (pattern: string) => boolean,
): string | undefined {
  const filters = [...(rule.filters ?? []), ...(rule.backendRefs ?? []).flatMap((each) => each.filters ?? [])];
  const [ofFilter] = filters.flatMap(headerProblems);
  if (ofFilter) return ofFilter;
  const wrong = matches.flatMap(patternsOf).find((pattern) => !isUsable(pattern));
  return wrong === undefined ? undefined : `${wrong} is not ${expectedPattern}`;
}
