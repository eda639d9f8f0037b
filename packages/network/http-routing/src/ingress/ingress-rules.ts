import { objectKey } from '@trireme/api-machinery';
import { acmePath, isChallengePath } from '../challenge-path.ts';
import type { Destination, HttpRule, PathMatch } from '../routing.ts';
import { literalStart, precedenceOf } from './ingress-paths.ts';
import { type PlannedPath, protectsPath } from './plan-ingresses.ts';

/** How requests arrive. 'avoidable': without TLS, although their host has it. */
type Transport = 'tls' | 'plain' | 'avoidable';

/** The rules for the paths of one host, in order of precedence. */
export function hostRules(paths: readonly PlannedPath[], transport: Transport): readonly HttpRule[] {
  const rules = paths
    .map((planned) => ({ planned, rank: rankOf(planned, paths) }))
    .sort((a, b) => b.rank - a.rank)
    .flatMap(({ planned }) => (planned.match ? rulesOf(planned, planned.match, transport) : []));
  const rooted = paths.find(({ settings, match, isRefused }) => settings.appRoot && match && !isRefused);
  if (!rooted) return rules;
  const filters = [
    { type: 'redirect-to', status: 302, url: `$scheme://$http_host${rooted.settings.appRoot}` } as const,
  ];
  return [...rulesOf({ ...rooted, filters }, { type: 'exact', path: '/' }, transport), ...rules];
}

const maxPriority = 1e12;
/** Without an annotation, the priority in Traefik is the length of a rule: its host, its path, and this text. */
const ruleSyntax = 'Host("") && PathPrefix("")';

/** Challenges come first, and the default backend last. */
function ownRankOf({ host, path, settings: { priority } }: PlannedPath): number {
  if (!path) return -2 * maxPriority;
  if (isChallengePath(path.path)) return 2 * maxPriority + precedenceOf(path);
  if (priority === undefined) return precedenceOf(path);
  return Math.max(-maxPriority, Math.min(priority, maxPriority)) - host.length - ruleSyntax.length;
}

/** A refusal or a protection comes before paths of its length, and before each expression or priority that ranks higher without being more specific. */
function rankOf(planned: PlannedPath, all: readonly PlannedPath[]): number {
  const { path, isRefused, settings } = planned;
  const own = ownRankOf(planned);
  if (!isRefused && !protectsPath(settings)) return own;
  if (!path) return own + 0.5;
  const start = literalStart(path.path ?? '/').toLowerCase();
  const wider = all.flatMap((other) => {
    if (
      !other.path ||
      other.isRefused ||
      !(other.match?.type === 'regex' || other.settings.priority || settings.priority)
    )
      return [];
    const otherStart = literalStart(other.path.path ?? '/').toLowerCase();
    // Served paths with the same start keep the order of ingress-nginx.
    const isWider =
      start.startsWith(otherStart) && (isRefused || (start !== otherStart && !protectsPath(other.settings)));
    return isWider ? [ownRankOf(other)] : [];
  });
  return Math.max(own, ...wider) + 0.5;
}

function rulesOf(planned: PlannedPath, match: PathMatch, transport: Transport): readonly HttpRule[] {
  const { ingress, settings, path, filters, destination, isRefused } = planned;
  const plain = {
    source: `Ingress ${objectKey(ingress)}`,
    match: { path: match },
    filters,
    destinations: [destination],
  };
  if (isRefused) return [{ ...plain, isRefusal: true }];
  const rule = { ...plain, ...optionsOf(planned) };
  const redirectsToTls = planned.access?.clientCertificate ? 'always' : settings.redirectsToTls;
  const redirects =
    transport === 'avoidable' ? redirectsToTls !== 'never' : transport === 'plain' && redirectsToTls === 'always';
  if (!redirects) return [rule];
  // An ACME server checks a host without TLS before it issues the first certificate.
  const isChallenge = `${literalStart(path?.path ?? '/')}/`.startsWith(`${acmePath}/`);
  if (isChallenge) return [rule];
  const redirect: HttpRule = {
    ...rule,
    filters: [{ type: 'redirect', scheme: 'https', status: 308, onlyOtherScheme: true }, ...filters],
  };
  const hasChallenges =
    match.type === 'prefix' &&
    filters.every(({ type }) => type === 'cors' || (settings.isForTraefik && type === 'request-headers')) &&
    /^\/(\.well-known\/?)?$/.test(match.path);
  return hasChallenges ? [{ ...rule, match: { path: { type: 'prefix', path: acmePath } } }, redirect] : [redirect];
}

/** The parts of a rule that annotations add. */
function optionsOf(planned: PlannedPath): Partial<HttpRule> {
  const { ingress, settings, path, access, destination, canary } = planned;
  const { name, namespace = '' } = ingress.metadata;
  const { service = '', port = '' } = 'backend' in destination ? destination.backend : {};
  const { rateLimits, affinity = planned.affinity, transport } = settings;
  const { timeouts, maxBodyBytes } = transport;
  const cookiePath = /^\/[\w./~%-]*/.exec(literalStart(path?.path ?? '/'))?.[0] ?? '/';
  const split = canary?.settings.canary;
  return {
    variables: { namespace, ingress_name: name, service_name: service, service_port: String(port) },
    ...(access && { access }),
    ...(rateLimits && { rateLimits }),
    ...(timeouts && { timeouts }),
    ...(maxBodyBytes && { maxBodyBytes }),
    ...(affinity && { affinity: { ...affinity, path: affinity.path ?? cookiePath } }),
    ...(split && {
      canary: split.choice,
      destinations: [
        { ...destination, weight: 1 - split.share },
        { ...withTransportOf(destination, canary.destination), weight: split.share },
      ],
    }),
  };
}

/** A canary speaks the protocol of its main path, unless it names one. */
function withTransportOf(main: Destination, canary: Destination): Destination {
  if (!('backend' in main && 'backend' in canary) || canary.protocol || canary.tls) return canary;
  return { ...main, backend: canary.backend };
}
