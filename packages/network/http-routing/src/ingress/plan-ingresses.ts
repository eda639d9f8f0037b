import { objectKey } from '@trireme/api-machinery';
import { equalJson } from '@trireme/base';
import type { HTTPIngressPath, Ingress, IngressBackend } from '@trireme/schema/types/networking/v1';
import type { AccessPolicy } from '../access-policy.ts';
import { guardText } from '../annotation-table.ts';
import { acmePath, isChallengePath } from '../challenge-path.ts';
import { expectedPattern } from '../route-patterns.ts';
import type { HttpFilter, PathMatch } from '../routing.ts';
import type { RoutingView } from '../routing-source.ts';
import { type IngressSettings, ingressSettings } from './ingress-annotations.ts';
import { asForTraefik, isRegex, pathKey, pathMatch, refusedMatch, rewrites } from './ingress-paths.ts';
import { type PlannedBackend, planBackend, unavailable } from './plan-backend.ts';
import { refusal } from './problem.ts';
import type { Scheme } from './traefik/read-router.ts';

/** A path or the default backend of an Ingress, at one host. */
export interface PlannedPath extends PlannedBackend {
  readonly ingress: Ingress;
  readonly settings: IngressSettings;
  /** '' for all hosts, '*.example.com'. */
  readonly host: string;
  /** Undefined for the default backend, which comes after all paths of its host. */
  readonly path: HTTPIngressPath | undefined;
  /** Undefined if no request gets here. */
  readonly match: PathMatch | undefined;
  readonly filters: readonly HttpFilter[];
  /** It needs protection that the data path cannot provide. */
  readonly isRefused: boolean;
  /** That of its Ingress, with the client certificate of its host. */
  readonly access: AccessPolicy | undefined;
  /** The path of another Ingress that gets a part of the requests. */
  readonly canary?: PlannedPath | undefined;
}

interface Claim extends Pick<PlannedPath, 'ingress' | 'settings' | 'host' | 'path'> {
  readonly backend: IngressBackend | undefined;
}

const everyPath: PathMatch = { type: 'prefix', path: '/' };

/** Decides about each path of these Ingresses. The routing and all reports are made from the result. */
export function planIngresses(ours: readonly Ingress[], view: RoutingView): Record<Scheme, readonly PlannedPath[]> {
  const byHost = Map.groupBy(
    ours.toSorted(oldestFirst).flatMap((ingress) => claimsOf(ingress, view)),
    ({ host }) => host,
  );
  const groups = [...byHost.values()].flatMap((claims) => {
    const main = claims.filter(({ settings }) => !settings.isCanary);
    const hostGuard = main.find(({ settings }) =>
      settings.unmet.some((each) => each.type === 'guard' && each.coversHost),
    );
    const hasRegex = main.some(({ path, settings }) => path && isRegex(path, settings));
    const certifier = main.find(({ settings }) => settings.access?.clientCertificate);
    const planned = claims.map((claim) =>
      planPath(claim, { hostGuard: hostGuard?.ingress, certifier, hasRegex }, view),
    );
    return [...Map.groupBy(planned, ({ path }) => path && pathKey(path)).values()];
  });
  const planFor = (scheme: Scheme) => groups.flatMap((equal) => settle(servedWith(scheme, equal)));
  return { http: planFor('http'), https: planFor('https') };
}

/** Equal paths do not compete if each has its own entry point of Traefik. */
function servedWith(scheme: Scheme, equal: readonly PlannedPath[]): readonly PlannedPath[] {
  const has = (wanted: Scheme, { settings }: PlannedPath): boolean => settings.schemes?.includes(wanted) ?? true;
  const own = equal.filter((each) => has(scheme, each));
  // A path for HTTPS only stays at the plain port, to redirect.
  if (own.every(({ settings }) => settings.isCanary))
    return equal.filter((each) => scheme === 'http' || has(scheme, each) || !each.settings.isForTraefik);
  // A request that a trusted proxy got with TLS passes a redirect. It needs the protection of the path for HTTPS.
  const secure = equal.filter((each) => !has('http', each));
  return scheme === 'http' && secure.length > 0 && own.every(redirectsToTls)
    ? equal.filter((each) => has('https', each))
    : own;
}

function redirectsToTls({ settings, filters }: PlannedPath): boolean {
  const redirects = filters.some(
    (each) => each.type === 'redirect-regex' || (each.type === 'redirect' && each.scheme === 'https'),
  );
  return redirects || settings.redirectsToTls !== 'never';
}

export function oldestFirst(a: Ingress, b: Ingress): number {
  // An Ingress without a time is being created.
  const order = (ingress: Ingress): string => `${ingress.metadata.creationTimestamp ?? '9'} ${objectKey(ingress)}`;
  return order(a) < order(b) ? -1 : 1;
}

function claimsOf(ingress: Ingress, view: RoutingView): readonly Claim[] {
  const { rules = [], defaultBackend } = ingress.spec;
  const settings = ingressSettings(ingress, view);
  const claim = (host: string, given: HTTPIngressPath | undefined): Claim => {
    const isExact = given?.pathType === 'ImplementationSpecific' && settings.pathMatcher === 'Path';
    const path = isExact ? ({ ...given, pathType: 'Exact' } as const) : given;
    const own = isChallengePath(path?.path) ? withoutLogin(settings) : settings;
    return { ingress, settings: own, host: host.toLowerCase(), path, backend: path?.backend ?? defaultBackend };
  };
  const ofPaths = rules.flatMap(({ host = '', http }) => (http?.paths ?? []).map((path) => claim(host, path)));
  // A guarded host without paths must not fall to the rules for all hosts.
  const isGuarded = settings.access !== undefined || settings.unmet.some(({ type }) => type === 'guard');
  const redirects = [...settings.filters, ...rewrites(everyPath, settings)].some(({ type }) => type === 'redirect-to');
  const hosts = rules
    .filter(({ http }) => defaultBackend || ((isGuarded || redirects) && !http))
    .map(({ host = '' }) => host);
  return [...ofPaths, ...[...new Set(defaultBackend ? ['', ...hosts] : hosts)].map((host) => claim(host, undefined))];
}

/** An ACME server cannot log in. The path is not rewritten either, because it could then lead to a protected page. */
function withoutLogin(settings: IngressSettings): IngressSettings {
  const { basicAuth, forwardAuth, ...rest } = settings.access ?? {};
  if (!basicAuth && !forwardAuth) return settings;
  const access = rest.needsOnlyOne ? { clientCertificate: rest.clientCertificate } : rest;
  return { ...settings, access, filters: [], rewriteTarget: undefined, usesRegex: false };
}

interface HostFacts {
  /** An Ingress whose guard covers all paths of the host. */
  readonly hostGuard: Ingress | undefined;
  /** The oldest Ingress that asks for a client certificate. Its settings apply to the whole host. */
  readonly certifier: Claim | undefined;
  /** As in ingress-nginx, one regular expression makes the other paths of the host such expressions too. */
  readonly hasRegex: boolean;
}

function planPath({ backend, ...claim }: Claim, facts: HostFacts, view: RoutingView): PlannedPath {
  const { ingress, settings, path } = claim;
  const { problems: ofBackend, ...served } = planBackend(backend, ingress.metadata.namespace ?? '', settings, view);
  const { access, problems: ofAccess } = planAccess(claim, facts);
  const problems = [...ofAccess, ...ofBackend];
  const isChallenge = isChallengePath(path?.path);
  const isSpecific = path?.pathType === 'ImplementationSpecific' && !isChallenge;
  const asRegex =
    path !== undefined &&
    (isRegex(path, settings) || (isSpecific && (facts.hasRegex || settings.pathMatcher === 'PathRegexp')));
  const inDialect = (found: PathMatch): PathMatch =>
    settings.isForTraefik && !isChallenge ? asForTraefik(found) : found;
  const match = path ? pathMatch(ingress, path, asRegex) : everyPath;
  const invalid = `path "${path?.path}" is not ${expectedPattern}`;
  if (!match)
    problems.push(
      access
        ? refusal(invalid, 'that begin like it')
        : { reason: 'PathInvalid', message: `${invalid}, so it matches no request` },
    );
  const isRefused = problems.some(({ reason }) => reason === 'ProtectionUnavailable');
  // A protection covers each request that it would cover at another controller.
  const wideMatch = (): PathMatch =>
    path ? inDialect(refusedMatch(ingress, path, asRegex || facts.hasRegex)) : everyPath;
  if (isRefused)
    return {
      ...claim,
      match: wideMatch(),
      filters: [],
      destination: unavailable,
      isRefused,
      access: undefined,
      problems,
    };
  const filters = [...settings.filters, ...(match && (path || !backend) ? rewrites(match, settings) : [])];
  const ownMatch = protectsPath(settings) && !isChallenge ? wideMatch() : match && inDialect(match);
  return { ...claim, ...served, match: ownMatch, filters, isRefused, access, problems };
}

/** True if the Ingress restricts its own paths. A client certificate restricts all paths of the host alike. */
export function protectsPath({ access }: IngressSettings): boolean {
  return Boolean(access && (access.allowedRanges || access.deniedRanges || access.basicAuth || access.forwardAuth));
}

function planAccess(
  { settings, host, path }: Omit<Claim, 'backend'>,
  { hostGuard, certifier }: HostFacts,
): Pick<PlannedPath, 'access' | 'problems'> {
  const { access, unmet } = settings;
  const guards = unmet.flatMap((each) => (each.type === 'guard' ? [refusal(guardText(each), 'to this Ingress')] : []));
  if (guards.length > 0) return { access, problems: guards };
  if (path?.path?.startsWith(`${acmePath}/`) && !access?.clientCertificate) return { access, problems: [] };
  if (hostGuard) {
    const text = `Ingress "${objectKey(hostGuard)}" asks for protection of the whole host, and does not get it`;
    return { access, problems: [refusal(text, `to ${host || 'all hosts'}`)] };
  }
  const clientCertificate = certifier?.settings.access?.clientCertificate;
  if (!certifier || !clientCertificate) return { access, problems: [] };
  if (access?.clientCertificate && !equalJson(access.clientCertificate.trust, clientCertificate.trust)) {
    const text = `Ingress "${objectKey(certifier.ingress)}" asks for client certificates of another CA at the same host`;
    return { access, problems: [refusal(text, 'to this Ingress')] };
  }
  return { access: { ...access, clientCertificate: access?.clientCertificate ?? clientCertificate }, problems: [] };
}

/** Chooses among equal paths of a host, which are given oldest first. A refusal wins, so that no twin serves its requests. */
function settle(given: readonly PlannedPath[]): readonly PlannedPath[] {
  const equal = refuseShadowed(given);
  const main = equal.filter(({ settings, match }) => match && !settings.isCanary);
  const winner = main.find(({ isRefused }) => isRefused) ?? main[0] ?? equal.find(({ isRefused }) => isRefused);
  const canary = equal.find((each) => each.settings.isCanary && !canaryObstacle(each, winner));
  return equal.map((each): PlannedPath => {
    if (each === winner && canary) return { ...each, canary };
    if (each === winner || (each.isRefused && winner?.isRefused)) return each;
    if (each === canary) return { ...each, match: undefined };
    if (each.settings.isCanary) {
      const message = `this canary gets no requests: ${canaryObstacle(each, winner) ?? 'its path has an older canary'}`;
      return { ...each, match: undefined, problems: [{ reason: 'CanaryIgnored', message }] };
    }
    if (!winner || !each.match) return each;
    const isTwin = winner.ingress === each.ingress && equalJson(winner.destination, each.destination);
    const what = each.path ? `path "${each.path.path ?? '/'}"` : 'the default backend';
    const how = winner.isRefused ? 'has it too, and is not served' : 'has it first';
    const message = `${what} at ${each.host || 'all hosts'} gets no requests: Ingress "${objectKey(winner.ingress)}" ${how}`;
    return {
      ...each,
      match: undefined,
      problems: isTwin ? [] : [...each.problems, { reason: 'PathConflict', message }],
    };
  });
}

/** An older twin without the same protection would serve the requests of a protected path. A newer Ingress must not take them either. */
function refuseShadowed(equal: readonly PlannedPath[]): readonly PlannedPath[] {
  const oldest = equal.find(({ settings, match }) => match && !settings.isCanary);
  if (!oldest || oldest.isRefused) return equal;
  return equal.map((each) => {
    if (each.isRefused || each.settings.isCanary || !protectsPath(each.settings)) return each;
    if (equalJson(each.settings.access, oldest.settings.access)) return each;
    const text = `Ingress "${objectKey(oldest.ingress)}" has the same path at ${each.host || 'all hosts'} without this protection`;
    const problems = [...each.problems, refusal(text, 'to this path')];
    return { ...each, filters: [], destination: unavailable, isRefused: true, access: undefined, problems };
  });
}

/** The reason why a canary cannot share the requests of the path `main`. */
function canaryObstacle(
  { ingress, settings, isRefused }: PlannedPath,
  main: PlannedPath | undefined,
): string | undefined {
  if (!settings.canary) return 'only the canary annotations of ingress-nginx are supported';
  if (!main || main.settings.isCanary) return 'no other Ingress has the same host and path';
  const other = `Ingress "${objectKey(main.ingress)}"`;
  if (main.isRefused) return `${other} is not served`;
  // The canary would get the credentials of the other namespace's clients.
  if (main.ingress.metadata.namespace !== ingress.metadata.namespace) return `${other} is in another namespace`;
  const isCovered = !settings.access || equalJson(settings.access, main.settings.access);
  return isRefused || !isCovered ? `it asks for protection that ${other} does not have` : undefined;
}
