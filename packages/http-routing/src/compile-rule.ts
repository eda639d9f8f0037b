import { RE2JS, RE2JSException } from 're2js';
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
  matches(request: RequestFacts): boolean;
  /** Applies the change to the path of a request that the rule matches. */
  changePath(path: string, change: PathChange): string;
}

type Test = (text: string) => boolean;

export function compileRule(rule: HttpRule): CompiledRule {
  const { path, method, headers = [], query = [] } = rule.match;
  const matchesPath = path ? compilePath(path) : () => true;
  const values = [...headers.map((match) => compileHeader(match)), ...compileQuery(query)];
  return {
    rule,
    matches: (request) =>
      matchesPath(request.path) &&
      (method === undefined || method === request.method) &&
      values.every((matches) => matches(request)),
    changePath: (text, change) => changePath(text, { ...change, path: escapePath(change.path) }, rule.match),
  };
}

function compilePath(match: PathMatch): Test {
  if (match.type === 'exact') return (text) => text === match.path;
  if (match.type === 'regex') return compilePattern(match.pattern);
  const prefix = withoutSlash(match.path);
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

/** RE2 takes linear time, so an expression of one user cannot delay the requests of others. An invalid one matches nothing. */
function compilePattern(pattern: string): Test {
  const regex = parsePattern(pattern);
  return regex ? (text) => regex.matches(text) : () => false;
}

function parsePattern(pattern: string): RE2JS | undefined {
  try {
    return RE2JS.compile(pattern);
  } catch (error) {
    if (error instanceof RE2JSException) return undefined;
    throw error;
  }
}

/** The path of a filter may contain any character. An unescaped space or line end would break the request line or a header. */
function escapePath(path: string): string {
  return path.replaceAll(/[^!-~]+/g, (part) => encodeURIComponent(part.toWellFormed()));
}

function changePath(path: string, change: PathChange, { path: match }: HttpMatch): string {
  if (change.type === 'full') return change.path;
  if (change.type === 'prefix') {
    const rest = match?.type === 'prefix' ? path.slice(withoutSlash(match.path).length) : path;
    return `${withoutSlash(change.path)}${rest}` || '/';
  }
  const matcher = match?.type === 'regex' ? parsePattern(match.pattern)?.matcher(path) : undefined;
  if (!matcher?.matches()) return change.path;
  const changed = change.path.replaceAll(/\$([1-9])/g, (_, digit: string) => {
    const group = Number(digit);
    return group <= matcher.groupCount() ? (matcher.group(group) ?? '') : '';
  });
  return changed.startsWith('/') ? changed : `/${changed}`;
}
