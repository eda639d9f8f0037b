import type { Headers } from '@trireme/ports';
import { cookieValues } from './browser-headers.ts';

/** A user who has signed in. Only the browser keeps it, so any replica of the dashboard can answer. */
export interface SignIn {
  readonly token: string;
  /** The origin of the page on which the user signed in. Proxies change Host, so later requests are compared with this. */
  readonly origin: string;
}

/** Browsers keep about 4 KiB in a cookie, and tokens with many groups are longer. */
const partLength = 3600;
const partNames = [0, 1, 2].map((part) => `trireme-session-${part}`);
/** The characters of a bearer token (RFC 6750), all of which a cookie may have. */
const tokenForm = /^[\w.~+/=-]{1,10000}$/;

export function isToken(text: string): boolean {
  return tokenForm.test(text);
}

export function signInOf(headers: Headers): SignIn | undefined {
  const parts = partNames.map((name) => cookieValues(headers, name));
  // Another host of the domain may have added a cookie of the same name.
  if (parts.some((values) => values.length > 1)) return undefined;
  const [origin = '', token = ''] = parts.flat().join('').split(':');
  return isToken(token) ? { token, origin: Buffer.from(origin, 'base64url').toString() } : undefined;
}

/** Sets the cookies, or removes them. Without `path`, browsers limit them to the directory of the request. */
export function sessionCookies(signIn: SignIn | undefined, path?: string): string {
  const value = signIn ? `${Buffer.from(signIn.origin).toString('base64url')}:${signIn.token}` : '';
  const flags = `${path ? `; Path=${path}` : ''}; HttpOnly; SameSite=Lax${signIn?.origin.startsWith('https:') ? '; Secure' : ''}`;
  const cookies = partNames.map((name, at) => {
    const part = value.slice(at * partLength, (at + 1) * partLength);
    return `${name}=${part}${flags}${part ? '' : '; Max-Age=0'}`;
  });
  return cookies.join('\n');
}
