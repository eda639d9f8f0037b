import { canonicalPath, canonicalRulePath } from './canonical-path.ts';
import { escapePath, withQuery } from './compile-rule.ts';
import { routePattern } from './route-patterns.ts';
import type { HeaderValue, PathEdit, Replacement } from './routing.ts';

export interface EditedPath {
  readonly path: string;
  /** Tells the endpoint about the edit. */
  readonly header?: HeaderValue;
}

/** Rules match all spellings of a path, so an edit must not miss one. The client's own spelling is tried first, and so stays. */
function inAnySpelling<T>(path: string, attempt: (path: string) => T | undefined): T | undefined {
  const canonical = canonicalPath(path);
  return attempt(path) ?? (canonical === path ? undefined : attempt(canonical));
}

const asPath = (text: string): string => (text.startsWith('/') ? text : `/${text}`);
const asPathText = (text: string): string => escapePath(text).replaceAll(/[?#]/g, encodeURIComponent);

export function editPath(path: string, edit: PathEdit): EditedPath | 'too-long' {
  if (edit.type === 'add-prefix') return { path: asPath(asPathText(edit.prefix) + path) };
  if (edit.type === 'strip-prefix') return inAnySpelling(path, (each) => strip(each, edit)) ?? { path };
  const found = inAnySpelling(path, (each) => replace(each, edit.pattern, asPathText(edit.replacement)));
  if (typeof found !== 'object') return found ?? { path };
  return { path: asPath(found.text), header: { name: 'x-replaced-path', value: path } };
}

function strip(
  path: string,
  { prefixes, areRegex }: Extract<PathEdit, { type: 'strip-prefix' }>,
): EditedPath | undefined {
  const value = prefixes
    .map((each) => (areRegex ? routePattern(each)?.findAll(path, 1)[0] : canonicalRulePath(each)))
    .find((each) => each && path.startsWith(each));
  return value ? { path: asPath(path.slice(value.length)), header: { name: 'x-forwarded-prefix', value } } : undefined;
}

/** Undefined if the URL stays. `origin` is the scheme and the authority. */
export function editUrl(origin: string, path: string, query: string, { pattern, replacement }: Replacement) {
  return inAnySpelling(path, (each) => {
    const url = origin + withQuery(each, query);
    const found = replace(url, pattern, escapePath(replacement));
    return typeof found === 'object' && found.text === url ? undefined : found;
  });
}

function replace(
  given: string,
  source: string,
  replacement: string,
): { readonly text: string } | 'too-long' | undefined {
  const pattern = routePattern(source);
  if (!pattern?.test(given)) return undefined;
  const text = pattern.replaceAll(given, replacement);
  return text === undefined ? 'too-long' : { text };
}
