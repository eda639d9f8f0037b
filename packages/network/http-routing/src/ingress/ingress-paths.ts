import type { HTTPIngressPath, Ingress } from '@trireme/schema/types/networking/v1';
import { canonicalRulePath } from '../canonical-path.ts';
import { escapePath } from '../compile-rule.ts';
import { areAffordable, isPattern } from '../route-patterns.ts';
import type { HttpFilter, PathMatch } from '../routing.ts';
import type { IngressSettings } from './ingress-annotations.ts';

const special = /[\\^$.|?*+()[\]{}]/;
const exactFirst = 1_000_000;

/** True if the annotations of its own Ingress make a path a regular expression. */
export function isRegex(
  { path = '/', pathType }: HTTPIngressPath,
  { usesRegex, rewriteTarget }: IngressSettings,
): boolean {
  return pathType !== 'Exact' && (usesRegex || (rewriteTarget !== undefined && rewriteTarget !== path));
}

const affordable = new WeakMap<Ingress, boolean>();

function hasAffordablePaths(ingress: Ingress): boolean {
  const paths = (): readonly string[] =>
    (ingress.spec?.rules ?? []).flatMap(({ http }) => http?.paths.map(({ path = '/' }) => regexOf(path)) ?? []);
  if (!affordable.has(ingress)) affordable.set(ingress, areAffordable([...new Set(paths())]));
  return affordable.get(ingress) === true;
}

/** Undefined for a regular expression that is invalid or too large. ImplementationSpecific means Prefix. */
export function pathMatch(
  ingress: Ingress,
  { path = '/', pathType }: HTTPIngressPath,
  asRegex: boolean,
): PathMatch | undefined {
  if (pathType === 'Exact') return { type: 'exact', path };
  if (!asRegex) return { type: 'prefix', path: path || '/' };
  return hasAffordablePaths(ingress) && [regexOf(path), path].every(isPattern) ? regexMatch(path) : undefined;
}

/** Traefik compares a prefix by characters, so its protection of '/admin' covers '/admin.php'. */
export function asForTraefik(match: PathMatch): PathMatch {
  return match.type === 'prefix' && !match.path.endsWith('/') ? { type: 'start', path: match.path } : match;
}

/** As in ingress-nginx, case does not matter and the expression need not match the end of the path. */
const regexOf = (path: string): string => `(?i)(?:${path}).*`;
const regexMatch = (path: string): PathMatch => ({ type: 'regex', pattern: regexOf(path) });

/**
 * The match for a path that must not be served. Other controllers read ImplementationSpecific as a string prefix, a glob or a
 * regular expression, so such a path covers everything that begins as it does.
 */
export function refusedMatch(ingress: Ingress, path: HTTPIngressPath, asRegex: boolean): PathMatch {
  const match = pathMatch(ingress, path, asRegex);
  if (match && (asRegex || path.pathType !== 'ImplementationSpecific')) return match;
  // Kong marks regular expressions with '/~'.
  return pathsStartingLike((path.path ?? '').replace(/^\/~(?=\/)/, ''));
}

/** Matches at least the paths of a glob or of a regular expression in any dialect. */
export function pathsStartingLike(pattern: string): PathMatch {
  const start = literalStart(pattern.replace(/^\^/, ''));
  // '/admin/*' also guards '/admin'.
  if (start.endsWith('/')) return { type: 'prefix', path: start };
  // A shorter start covers more, and stays within the limits.
  return regexMatch([...start].slice(0, 100).join('').replaceAll('.', '\\.'));
}

/** The text that all matches of a regular expression or glob begin with. A dot counts as text unless it is repeated. */
export function literalStart(pattern: string): string {
  if (/^[^(]*\|/.test(pattern)) return '/';
  const end = pattern.replaceAll(/\.(?![*+?{])/g, '_').search(special);
  if (end < 0) return pattern;
  const isOptional = '?*{'.includes(pattern.charAt(end)) && pattern.charAt(end - 1) !== '/';
  return pattern.slice(0, isOptional ? end - 1 : end);
}

/** Equal for paths that match the same requests. */
export function pathKey({ path = '/', pathType }: HTTPIngressPath): string {
  const text = canonicalRulePath(path);
  return pathType === 'Exact' ? `=${text}` : text.replace(/\/$/, '');
}

/** Exact paths first, then longer paths. */
export function precedenceOf(path: HTTPIngressPath): number {
  return pathKey(path).length + (path.pathType === 'Exact' ? exactFirst : 0);
}

/** As in nginx, a target that is a URL redirects. */
export function rewrites(match: PathMatch, { rewriteTarget }: IngressSettings): readonly HttpFilter[] {
  if (rewriteTarget === undefined || (match.type === 'prefix' && match.path === rewriteTarget)) return [];
  const target = escapePath(rewriteTarget);
  if (!/^(https?:\/\/|\$\{?scheme)/.test(target)) return [{ type: 'rewrite-to', target }];
  return [{ type: 'redirect-to', status: 302, url: target.replace(/^https?:\/\/[\w.:-]+$/, '$&/'), keepsQuery: true }];
}
