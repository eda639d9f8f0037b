import { objectKey } from '@trireme/api-machinery';
import { equalJson } from '@trireme/base';
import { services } from '@trireme/schema/resources';
import type { HTTPIngressPath, Ingress, IngressBackend } from '@trireme/schema/types/networking/v1';
import type { AccessPolicy } from '../access-policy.ts';
import { guardsIn, guardText, unmetAnnotations } from '../annotation-table.ts';
import { needsTls } from '../http-backend.ts';
import { expectedPattern } from '../route-patterns.ts';
import type { BackendTls, Destination, HttpFilter, PathMatch } from '../routing.ts';
import type { RoutingView } from '../routing-source.ts';
import { type IngressSettings, ingressSettings } from './ingress-annotations.ts';
import { isRegex, pathKey, pathMatch, refusedMatch, rewrites } from './ingress-paths.ts';
import { servicePortOf } from './service-port-of.ts';

/** A difference between what an Ingress asks for and what the data path does. */
export interface IngressProblem {
  /** The reason of the event. */
  readonly reason:
    | 'ProtectionUnavailable'
    | 'CanaryIgnored'
    | 'SettingIgnored'
    | 'PathInvalid'
    | 'PathConflict'
    | 'BackendUnsupported'
    | 'BackendNotFound'
    | 'CertificateInvalid'
    | 'CertificateNotFound';
  readonly message: string;
}

/** A path or the default backend of an Ingress, at one host. */
export interface PlannedPath {
  readonly ingress: Ingress;
  readonly settings: IngressSettings;
  /** '' for all hosts, '*.example.com'. */
  readonly host: string;
  /** Undefined for the default backend, which comes after all paths of its host. */
  readonly path: HTTPIngressPath | undefined;
  /** Undefined if no request gets here. */
  readonly match: PathMatch | undefined;
  readonly filters: readonly HttpFilter[];
  readonly destination: Destination;
  /** It needs protection that the data path cannot provide. */
  readonly isRefused: boolean;
  /** That of its Ingress, with the client certificate of its host. */
  readonly access: AccessPolicy | undefined;
  /** The path of another Ingress that gets a part of the requests. */
  readonly canary?: PlannedPath | undefined;
  readonly problems: readonly IngressProblem[];
}

interface Claim extends Pick<PlannedPath, 'ingress' | 'settings' | 'host' | 'path'> {
  readonly backend: IngressBackend | undefined;
}

type View = Pick<RoutingView, 'get'>;

export const acmePath = '/.well-known/acme-challenge';
const everyPath: PathMatch = { type: 'prefix', path: '/' };
const unavailable: Destination = { weight: 1, status: 503 };

/** Decides about each path of these Ingresses. The routing and all reports are made from the result. */
export function planIngresses(ours: readonly Ingress[], view: View): readonly PlannedPath[] {
  const byHost = Map.groupBy(
    ours.toSorted(oldestFirst).flatMap((ingress) => claimsOf(ingress, view)),
    ({ host }) => host,
  );
  return [...byHost.values()].flatMap((claims) => {
    const main = claims.filter(({ settings }) => !settings.isCanary);
    const hostGuard = main.find(({ settings }) =>
      settings.unmet.some((each) => each.type === 'guard' && each.coversHost),
    );
    const hasRegex = main.some(({ path, settings }) => path && isRegex(path, settings));
    const certifier = main.find(({ settings }) => settings.access?.clientCertificate);
    const planned = claims.map((claim) =>
      planPath(claim, { hostGuard: hostGuard?.ingress, certifier, hasRegex }, view),
    );
    return [...Map.groupBy(planned, ({ path }) => path && pathKey(path)).values()].flatMap(settle);
  });
}

export function oldestFirst(a: Ingress, b: Ingress): number {
  // An Ingress without a time is being created.
  const order = (ingress: Ingress): string => `${ingress.metadata.creationTimestamp ?? '9'} ${objectKey(ingress)}`;
  return order(a) < order(b) ? -1 : 1;
}

function claimsOf(ingress: Ingress, view: View): readonly Claim[] {
  const { rules = [], defaultBackend } = ingress.spec;
  const settings = ingressSettings(ingress, view);
  const claim = (host: string, path: HTTPIngressPath | undefined): Claim => {
    return { ingress, settings, host: host.toLowerCase(), path, backend: path?.backend ?? defaultBackend };
  };
  const ofPaths = rules.flatMap(({ host = '', http }) => (http?.paths ?? []).map((path) => claim(host, path)));
  // A guarded host without paths must not fall to the rules for all hosts.
  const isGuarded = settings.access !== undefined || settings.unmet.some(({ type }) => type === 'guard');
  const hosts = rules.filter(({ http }) => defaultBackend || (isGuarded && !http)).map(({ host = '' }) => host);
  return [...ofPaths, ...[...new Set(defaultBackend ? ['', ...hosts] : hosts)].map((host) => claim(host, undefined))];
}

interface HostFacts {
  /** An Ingress whose guard covers all paths of the host. */
  readonly hostGuard: Ingress | undefined;
  /** The oldest Ingress that asks for a client certificate. Its settings apply to the whole host. */
  readonly certifier: Claim | undefined;
  /** As in ingress-nginx, one regular expression makes the other paths of the host such expressions too. */
  readonly hasRegex: boolean;
}

function planPath({ backend, ...claim }: Claim, facts: HostFacts, view: View): PlannedPath {
  const { ingress, settings, path } = claim;
  const { destination, problems: ofBackend } = planBackend(
    backend,
    ingress.metadata.namespace ?? '',
    settings.transport,
    view,
  );
  const { access, problems: ofAccess } = planAccess(claim, facts);
  const problems = [...ofAccess, ...ofBackend];
  const asRegex =
    path !== undefined && (isRegex(path, settings) || (facts.hasRegex && path.pathType === 'ImplementationSpecific'));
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
  const wideMatch = (): PathMatch => (path ? refusedMatch(ingress, path, asRegex || facts.hasRegex) : everyPath);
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
  const filters = [...settings.filters, ...(path && match ? rewrites(match, settings) : [])];
  return {
    ...claim,
    match: protectsPath(settings) ? wideMatch() : match,
    filters,
    destination,
    isRefused,
    access,
    problems,
  };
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

function refusal(cause: string, requests: string): IngressProblem {
  return { reason: 'ProtectionUnavailable', message: `${cause}; requests ${requests} get 503` };
}

function planBackend(
  backend: IngressBackend | undefined,
  namespace: string,
  { protocol, tls }: IngressSettings['transport'],
  view: View,
): Pick<PlannedPath, 'destination' | 'problems'> {
  if (!backend) return { destination: unavailable, problems: [] };
  const found = servicePortOf(backend, namespace, view);
  if ('problem' in found) {
    const reason = found.isUnsupported ? 'BackendUnsupported' : 'BackendNotFound';
    return { destination: unavailable, problems: [{ reason, message: found.problem }] };
  }
  const target = view.get(services, found.port.service, found.port.namespace);
  const named = view.get(services, backend.service?.name ?? '', namespace);
  const problems = [...new Set([named, target])].flatMap((service): readonly IngressProblem[] => {
    if (!service) return [];
    const { annotations } = service.metadata;
    const about = `service "${objectKey(service)}":`;
    const ignored = unmetAnnotations(annotations).filter(({ type }) => type === 'ignored');
    return [
      ...guardsIn(annotations).map((text) => refusal(`${about} ${text}`, 'to this service')),
      ...ignored.map(
        ({ key }) => ({ reason: 'SettingIgnored', message: `${about} annotation "${key}" has no effect` }) as const,
      ),
    ];
  });
  const { appProtocol } = target?.spec?.ports?.find(({ port }) => port === found.port.port) ?? {};
  if (needsTls(appProtocol) && !tls) {
    const message = `service "${found.port.namespace}/${found.port.service}": appProtocol ${appProtocol} has no effect; endpoints get HTTP without TLS unless the Ingress sets backend-protocol`;
    problems.push({ reason: 'SettingIgnored', message });
  }
  const ownTls: BackendTls | undefined = tls && {
    ...tls,
    name: tls.name ?? `${found.port.service}.${found.port.namespace}.svc`,
  };
  return {
    destination: { weight: 1, backend: found.port, ...(protocol && { protocol }), ...(ownTls && { tls: ownTls }) },
    problems,
  };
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
