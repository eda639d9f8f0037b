import {
  canonicalPath,
  canonicalPattern,
  canonicalRulePath,
  otherReadings,
  withoutDotSegments,
} from './canonical-path.ts';
import { routePattern } from './route-patterns.ts';
import type { HttpMatch, HttpRule, PathChange, PathMatch, ValueMatch } from './routing.ts';

/** The parts of a request that rules look at. */
export interface RequestFacts {
  readonly method: string;
  /** Without the query. */
  readonly path: string;
  /** Without '?'. */
  readonly query: string;
  /** By its name in lower case. */
  header(name: string): string | undefined;
}

export interface CompiledRule {
  readonly rule: HttpRule;
  /** Expects a canonical path. `findRule` takes any spelling. */
  matches(request: RequestFacts): boolean;
  /** Applies the change to the path of a request that the rule matches. `withQuery` completes the result. */
  changePath(path: string, change: PathChange): string;
  /** The groups of the rule's regular expression in such a path. */
  groupsOf(path: string): readonly string[];
}

type Test = (text: string) => boolean;

export function compileRule(rule: HttpRule): CompiledRule {
  const { path, method, headers = [], query = [] } = rule.match;
  const regex = path?.type === 'regex' ? routePattern(canonicalPattern(path.pattern)) : undefined;
  const matchesPath = regex?.matchesWhole ?? (path ? compilePath(path) : () => true);
  const values = [...headers.map((match) => compileHeader(match)), ...compileQuery(query)];
  return {
    rule,
    matches: (request) =>
      matchesPath(request.path) &&
      (method === undefined || method === request.method) &&
      values.every((matches) => matches(request)),
    groupsOf: (text) => regex?.groupsOf(canonicalPath(text)) ?? [],
    changePath(text, { type, path: target }) {
      const changed = changePath(text, { type, path: escapePath(target) }, rule.match);
      // Without the slash, the text would continue the host of a redirect, or name a host in the request line.
      return changed.startsWith('/') ? changed : `/${changed}`;
    },
  };
}

/**
 * The first rule that matches a request. An endpoint might read the path as another one. If a refusal matches that path, the
 * refusal is returned. If a protected rule of another object matches it, the result answers 400.
 */
export function findRule<T extends CompiledRule>(rules: readonly T[], request: RequestFacts): T | undefined {
  const first = (path: string): T | undefined => {
    const facts = path === request.path ? request : { ...request, path };
    return rules.find((rule) => rule.matches(facts));
  };
  const path = canonicalPath(request.path);
  const readings = otherReadings(path);
  if (readings.length === 0 || !rules.some(({ rule }) => rule.isRefusal || rule.access)) return first(path);
  const others = [...new Set(readings.map(withoutDotSegments))].map(first);
  const refusal = others.find((found) => found?.rule.isRefusal);
  if (refusal) return refusal;
  const own = first(path);
  const bypassed = others.find((found) => found?.rule.access && found.rule.source !== own?.rule.source);
  if (!bypassed) return own;
  const { source, match } = bypassed.rule;
  return { ...bypassed, rule: { source, match, destinations: [{ weight: 1, status: 400 }] } };
}

/** Joins the result of `changePath` and the query of the request. */
export function withQuery(path: string, query: string): string {
  if (path.endsWith('?')) return path.slice(0, -1);
  return query === '' ? path : `${path}${path.includes('?') ? '&' : '?'}${query}`;
}

/** For all but valid regular expressions. */
function compilePath(match: PathMatch): Test {
  if (match.type === 'regex') return () => false;
  const path = canonicalRulePath(match.path);
  if (match.type === 'exact') return (text) => text === path;
  if (match.type === 'start') return (text) => text.startsWith(path);
  const prefix = withoutSlash(path);
  return (text) =>
    text.startsWith(prefix) && (text.length === prefix.length || text.charCodeAt(prefix.length) === 0x2f);
}

/** '/a/' -> '/a', '/' -> ''. */
const withoutSlash = (path: string): string => (path.endsWith('/') ? path.slice(0, -1) : path);

function compileValue(match: ValueMatch): Test {
  return match.type === 'exact' ? (text) => text === match.value : compilePattern(match.pattern);
}

function compileHeader(match: ValueMatch): (request: RequestFacts) => boolean {
  const test = compileValue(match);
  return (request) => {
    const value = request.header(match.name);
    return value !== undefined && test(value);
  };
}

/** A parameter that is repeated counts with its first value. */
function compileQuery(matches: readonly ValueMatch[]): readonly ((request: RequestFacts) => boolean)[] {
  if (matches.length === 0) return [];
  const tests = matches.map((match) => [match.name, compileValue(match)] as const);
  return [
    ({ query }) => {
      const parameters = parseQuery(query);
      return tests.every(([name, test]) => {
        const value = parameters.get(name);
        return value !== undefined && test(value);
      });
    },
  ];
}

function parseQuery(query: string): ReadonlyMap<string, string> {
  const found = new Map<string, string>();
  for (const part of query.split('&')) {
    const at = part.indexOf('=');
    const name = decode(at < 0 ? part : part.slice(0, at));
    if (name !== '' && !found.has(name)) found.set(name, at < 0 ? '' : decode(part.slice(at + 1)));
  }
  return found;
}

function decode(text: string): string {
  try {
    return decodeURIComponent(text.replaceAll('+', ' '));
  } catch {
    return text;
  }
}

/** An invalid expression matches nothing. */
function compilePattern(source: string): Test {
  return routePattern(source)?.matchesWhole ?? (() => false);
}

/** As `compilePattern`, but the expression may match any part of the text. */
export function compileSearch(source: string): Test {
  return routePattern(source)?.test ?? (() => false);
}

/** The path of a filter may contain any character. An unescaped space or line end would break the request line or a header. */
export function escapePath(path: string): string {
  return path.replaceAll(/[^!-~]+/g, (part) => encodeURIComponent(part.toWellFormed()));
}

function changePath(path: string, change: PathChange, { path: match }: HttpMatch): string {
  if (change.type === 'full') return change.path;
  // The rest keeps its spelling, so the prefix is skipped by its number of segments.
  const segments = match?.type === 'prefix' ? match.path.split('/').filter((part) => part !== '').length : 0;
  let rest = path;
  for (let skipped = 0; skipped < segments; skipped++) rest = rest.replace(/^\/+[^/]*/, '');
  return `${withoutSlash(change.path)}${rest}`;
}

/** The value of the first cookie with this name. */
export function cookieOf(request: Pick<RequestFacts, 'header'>, name: string): string | undefined {
  return request
    .header('cookie')
    ?.split(/[;,]\s*/)
    .find((each) => each.startsWith(`${name}=`))
    ?.slice(name.length + 1);
}
