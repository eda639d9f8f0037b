import { parseDurationMs } from '@trireme/base';
import type { Destination, HttpMatch, HttpRule, RoutingView } from '@trireme/http-routing';
import { RE2JS } from 're2js';
import { type Finding, fine } from '../finding.ts';
import type {
  GRPCRoute,
  GRPCRouteMatch,
  GRPCRouteRule,
  HTTPRoute,
  HTTPRouteMatch,
  HTTPRouteRule,
  RouteFilter,
} from '../kinds/routes.ts';
import type { WeightedBackend } from '../kinds/shared.ts';
import { backendOf, destination, failing, isProblem, noDestinations } from './backends.ts';
import { translateFilters } from './filters.ts';
import { headerProblems } from './header-problems.ts';
import { grpcRank, httpRank, type Rank } from './match-order.ts';
import { grpcMatch, httpMatch, patternsOf } from './matches.ts';

export type AnyRoute = HTTPRoute | GRPCRoute;

export interface RankedRule {
  readonly rule: HttpRule;
  readonly rank: Rank;
}

export interface RouteRules {
  /** One for each match, in the order of the route. */
  readonly rules: readonly RankedRule[];
  /** Why some rules are left out: 'rule 2: ...'. */
  readonly dropped: readonly string[];
  readonly resolvedRefs: Finding;
}

/** Translates the rules of a route, without regard to its parents and hosts. */
export function routeRules(view: RoutingView, route: AnyRoute): RouteRules {
  const translated = (route.spec.rules ?? []).map((rule, at) => translate(view, route, rule, at + 1));
  return {
    rules: translated.flatMap(({ rules }) => rules),
    dropped: translated.flatMap(({ dropped }) => dropped ?? []),
    resolvedRefs: translated.flatMap(({ unresolved }) => unresolved)[0] ?? fine('ResolvedRefs'),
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
): Translated {
  const matches = matchesOf(route, rule);
  const reason = unsupported(
    rule,
    matches.map(({ match }) => match),
  );
  if (reason) return { rules: [], dropped: `rule ${position}: ${reason}`, unresolved: [] };
  const { filters, unresolved, blocked } = translateFilters(view, route, rule.filters);
  const targets = (rule.backendRefs ?? []).map((reference) => target(view, route, reference));
  const destinations = targets.length > 0 ? targets.map((each) => each.destination) : noDestinations(route);
  const { request, backendRequest } = ('timeouts' in rule && rule.timeouts) || {};
  const common = {
    source: `${route.kind} ${route.metadata.namespace}/${route.metadata.name}`,
    ...(filters.length > 0 && !blocked && { filters }),
    destinations: blocked ? [failing(route, 1)] : destinations,
    ...((request || backendRequest) && {
      timeouts: {
        requestMs: request && parseDurationMs(request),
        backendRequestMs: backendRequest && parseDurationMs(backendRequest),
      },
    }),
  } as Omit<HttpRule, 'match'>;
  return {
    rules: matches.map(({ match, rank }) => ({ rule: { ...common, match }, rank })),
    unresolved: [...targets.flatMap((each) => each.unresolved), ...unresolved],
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
): { readonly destination: Destination; readonly unresolved: readonly Finding[] } {
  const found = backendOf(view, route, reference);
  const { filters, unresolved, blocked } = translateFilters(view, route, reference.filters);
  const { weight } = reference;
  return {
    destination: blocked || isProblem(found) ? failing(route, weight) : destination(route, found, weight, filters),
    unresolved: [...(isProblem(found) ? [found] : []), ...unresolved],
  };
}

function unsupported(rule: HTTPRouteRule | GRPCRouteRule, matches: readonly HttpMatch[]): string | undefined {
  const filters = [...(rule.filters ?? []), ...(rule.backendRefs ?? []).flatMap((each) => each.filters ?? [])];
  const [ofFilter] = filters.flatMap(headerProblems);
  if (ofFilter) return ofFilter;
  const wrong = matches.flatMap(patternsOf).find((pattern) => !isPattern(pattern));
  return wrong === undefined ? undefined : `${wrong} is not a regular expression of RE2`;
}

function isPattern(text: string): boolean {
  try {
    RE2JS.compile(text);
    return true;
  } catch {
    return false;
  }
}
