import { objectKey } from '@trireme/api-machinery';
import type { Destination, HttpRule, PathMatch } from '../routing.ts';
import { literalStart, precedenceOf } from './ingress-paths.ts';
import { acmePath, type PlannedPath, protectsPath } from './plan-ingresses.ts';

/** How requests arrive. 'avoidable': without TLS, although their host has it. */
type Transport = 'tls' | 'plain' | 'avoidable';

/** The rules for the paths of one host, in order of precedence. */
export function hostRules(paths: readonly PlannedPath[], transport: Transport): readonly HttpRule[] {
  return paths
    .map((planned) => ({ planned, rank: rankOf(planned, paths) }))
    .sort((a, b) => b.rank - a.rank)
    .flatMap(({ planned }) => (planned.match ? rulesOf(planned, planned.match, transport) : []));
}

/** A refusal or a protection comes before paths of its length, and before each expression that is longer without being more specific. */
function rankOf({ path, isRefused, settings }: PlannedPath, all: readonly PlannedPath[]): number {
  const own = path ? precedenceOf(path) : -1;
  if (!isRefused && !protectsPath(settings)) return own;
  if (!path) return own + 0.5;
  const start = literalStart(path.path ?? '/').toLowerCase();
  const wider = all.flatMap((other) => {
    if (!other.path || other.isRefused || other.match?.type !== 'regex') return [];
    const otherStart = literalStart(other.path.path ?? '/').toLowerCase();
    // Served paths with the same start keep the order of ingress-nginx.
    const isWider =
      start.startsWith(otherStart) && (isRefused || (start !== otherStart && !protectsPath(other.settings)));
    return isWider ? [precedenceOf(other.path)] : [];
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
  const redirect: HttpRule = { ...rule, filters: [{ type: 'redirect', scheme: 'https', status: 308 }] };
  const hasChallenges =
    match.type === 'prefix' &&
    filters.every(({ type }) => type === 'cors') &&
    /^\/(\.well-known\/?)?$/.test(match.path);
  return hasChallenges ? [{ ...rule, match: { path: { type: 'prefix', path: acmePath } } }, redirect] : [redirect];
}

/** The parts of a rule that annotations add. */
function optionsOf({ settings, path, access, destination, canary }: PlannedPath): Partial<HttpRule> {
  const { rateLimits, affinity, transport } = settings;
  const { timeouts, maxBodyBytes } = transport;
  const cookiePath = /^\/[\w./~%-]*/.exec(literalStart(path?.path ?? '/'))?.[0] ?? '/';
  const split = canary?.settings.canary;
  return {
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
