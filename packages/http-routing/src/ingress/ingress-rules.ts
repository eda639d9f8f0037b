import { objectKey } from '@trireme/api-machinery';
import type { HTTPIngressPath, Ingress, IngressBackend } from '@trireme/schema/types/networking/v1';
import type { Destination, HostPattern, HttpFilter, HttpRule, PathMatch } from '../routing.ts';
import type { RoutingView } from '../routing-source.ts';
import { type IngressSettings, ingressSettings } from './ingress-annotations.ts';
import { servicePortOf } from './service-port-of.ts';

/** A rule of an Ingress and the host that it belongs to. */
export interface HostRule {
  /** '' for all hosts, '*.example.com'. */
  readonly host: string;
  readonly rule: HttpRule;
  /** Rules are sorted by it, highest first. Equal ones stay in their order. */
  readonly precedence: number;
}

const anyPath: PathMatch = { type: 'prefix', path: '/' };
const exactFirst = 1_000_000;

/** The rules for requests without TLS, or with it. `tlsHosts`: the hosts for which the Ingress has TLS. */
export function ingressRules(
  ingress: Ingress,
  view: RoutingView,
  requests: { readonly withTls: boolean; readonly tlsHosts: ReadonlySet<string> },
): readonly HostRule[] {
  const { rules = [], defaultBackend } = ingress.spec;
  const settings = ingressSettings(ingress);
  const source = `Ingress ${objectKey(ingress)}`;
  const redirects = (host: string): boolean =>
    !requests.withTls &&
    (settings.redirectsToTls === 'always' || (settings.redirectsToTls === 'with-tls' && requests.tlsHosts.has(host)));
  const ruleOf = (
    host: string,
    path: PathMatch,
    backend: IngressBackend,
    filters: readonly HttpFilter[],
  ): HttpRule => ({
    source,
    match: { path },
    filters: redirects(host) ? [{ type: 'redirect', scheme: 'https', status: 308 }] : filters,
    destinations: [destinationOf(backend, ingress, view)],
  });
  const ofPaths = rules.flatMap(({ host = '', http }) =>
    (http?.paths ?? []).map((path): HostRule => {
      const match = pathMatch(path, settings);
      return {
        host,
        precedence: precedenceOf(path),
        rule: ruleOf(host, match, path.backend, rewrites(match, settings)),
      };
    }),
  );
  if (!defaultBackend) return ofPaths;
  const hosts = new Set(['', ...rules.map(({ host = '' }) => host)]);
  // The default backend comes after all other rules of its hosts, including the rules of other Ingresses.
  const ofDefault = [...hosts].map((host) => ({
    host,
    precedence: -1,
    rule: ruleOf(host, anyPath, defaultBackend, []),
  }));
  return [...ofPaths, ...ofDefault];
}

function destinationOf(backend: IngressBackend, ingress: Ingress, view: RoutingView): Destination {
  const found = servicePortOf(backend, ingress.metadata.namespace ?? '', view);
  return 'port' in found ? { weight: 1, backend: found.port } : { weight: 1, status: 503 };
}

/** ImplementationSpecific means Prefix, unless an annotation makes the path a regular expression. */
function pathMatch({ path = '/', pathType }: HTTPIngressPath, { usesRegex }: IngressSettings): PathMatch {
  if (pathType === 'Exact') return { type: 'exact', path };
  // As in ingress-nginx, case does not matter and the expression need not match the end of the path.
  if (usesRegex) return { type: 'regex', pattern: `(?i)(?:${path}).*` };
  return { type: 'prefix', path: path || '/' };
}

function rewrites(match: PathMatch, { rewriteTarget }: IngressSettings): readonly HttpFilter[] {
  if (rewriteTarget === undefined) return [];
  return [{ type: 'rewrite', path: { type: match.type === 'regex' ? 'groups' : 'full', path: rewriteTarget } }];
}

/** Exact paths first, then longer paths. */
function precedenceOf({ path = '/', pathType }: HTTPIngressPath): number {
  return path.length + (pathType === 'Exact' ? exactFirst : 0);
}

export function hostPattern(host: string): HostPattern {
  if (host === '') return { type: 'any' };
  const name = host.toLowerCase();
  return name.startsWith('*.') ? { type: 'wildcard', domain: name.slice(2), labels: 'one' } : { type: 'exact', name };
}
