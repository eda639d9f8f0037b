import { fromHeaderValue, getOwn } from '@trireme/base';
import type { HttpRequest } from '@trireme/ports';

export type WithHeaders = Pick<HttpRequest, 'headers' | 'headerValues'>;

/** The values of a header that may be repeated. A value can have commas: 'CN=ops,DC=example' is one group. */
export function valuesOf({ headers, headerValues }: WithHeaders, name: string): readonly string[] {
  const joined = getOwn(headers, name);
  if (joined === undefined) return [];
  return (headerValues?.(name) ?? joined.split('\n')).filter((value) => value !== '').map(fromHeaderValue);
}

/** The extra fields of a user, from all headers with the prefix. `prefix` is in lower case. */
export function extraOf(request: WithHeaders, prefix: string): Readonly<Record<string, readonly string[]>> {
  const names = Object.keys(request.headers).filter((name) => name.startsWith(prefix));
  return Object.fromEntries(names.map((name) => [decoded(name.slice(prefix.length)), valuesOf(request, name)]));
}

/** As upstream, a key with invalid escapes is used as it is. */
function decoded(key: string): string {
  try {
    return decodeURIComponent(key);
  } catch {
    return key;
  }
}
