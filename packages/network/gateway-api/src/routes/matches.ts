import { type HttpMatch, type PathMatch, pathsStartingLike, type ValueMatch } from '@trireme/http-routing';
import type { GRPCRouteMatch, HTTPRouteMatch, NamedMatch } from '../kinds/routes.ts';

export function httpMatch({ path, headers = [], queryParams = [], method }: HTTPRouteMatch): HttpMatch {
  return {
    ...(path && { path: pathMatch(path) }),
    ...(method && { method }),
    ...(headers.length > 0 && { headers: headerMatches(headers) }),
    ...(queryParams.length > 0 && { query: queryParams.map((each) => valueMatch(each, each.name)) }),
  };
}

function pathMatch({ type, value }: NonNullable<HTTPRouteMatch['path']>): PathMatch {
  if (type === 'RegularExpression') return { type: 'regex', pattern: value };
  return { type: type === 'Exact' ? 'exact' : 'prefix', path: value };
}

/** A gRPC call is a POST to /SERVICE/METHOD. */
export function grpcMatch({ method, headers = [] }: GRPCRouteMatch): HttpMatch {
  return {
    ...(method && { path: callPath(method) }),
    ...(headers.length > 0 && { headers: headerMatches(headers) }),
  };
}

function callPath({ type, service, method }: NonNullable<GRPCRouteMatch['method']>): PathMatch {
  if (type === 'RegularExpression') return { type: 'regex', pattern: `/${service ?? '[^/]+'}/${method ?? '[^/]+'}` };
  if (service && method) return { type: 'exact', path: `/${service}/${method}` };
  return service ? { type: 'prefix', path: `/${service}` } : { type: 'regex', pattern: `/[^/]+/${method}` };
}

/** Names of headers ignore case, and the first of equal names counts. */
function headerMatches(headers: readonly NamedMatch[]): readonly ValueMatch[] {
  const byName = new Map<string, ValueMatch>();
  for (const header of headers) {
    const name = header.name.toLowerCase();
    if (!byName.has(name)) byName.set(name, valueMatch(header, name));
  }
  return [...byName.values()];
}

function valueMatch({ type, value }: NamedMatch, name: string): ValueMatch {
  return type === 'RegularExpression' ? { type: 'regex', name, pattern: value } : { type: 'exact', name, value };
}

/** A match for at least the requests that were meant, although some of its expressions cannot be compiled. */
export function withoutInvalidPatterns(
  { path, headers, query, ...others }: HttpMatch,
  isUsable: (pattern: string) => boolean,
): HttpMatch {
  const isValid = (each: PathMatch | ValueMatch): boolean => each.type !== 'regex' || isUsable(each.pattern);
  return {
    ...others,
    ...(path && { path: path.type === 'regex' && !isValid(path) ? pathsStartingLike(path.pattern) : path }),
    ...(headers && { headers: headers.filter(isValid) }),
    ...(query && { query: query.filter(isValid) }),
  };
}

/** All regular expressions of a match. */
export function patternsOf({ path, headers = [], query = [] }: HttpMatch): readonly string[] {
  return [path, ...headers, ...query].flatMap((each) => (each?.type === 'regex' ? [each.pattern] : []));
}
