import type { CanaryChoice, CookieAffinity } from '../../routing.ts';
import {
  type AnnotationReader,
  expression,
  headerText,
  matching,
  oneOf,
  onOrOff,
  token,
  wholeNumber,
} from '../annotation-reader.ts';

/** `path` is undefined if the cookie takes the path of each rule. */
export type AffinitySettings = Omit<CookieAffinity, 'path'> & { readonly path: string | undefined };

export function readAffinity(reader: AnnotationReader): AffinitySettings | undefined {
  if (!reader.read('affinity', oneOf('cookie'))) return undefined;
  // A client stays with its endpoint in both modes.
  reader.read('affinity-mode', oneOf('balanced', 'persistent'));
  reader.read('affinity-canary-behavior', oneOf('sticky'));
  const [maxAge, expires] = ['max-age', 'expires'].map((name) => reader.read(`session-cookie-${name}`, wholeNumber));
  const attributes = Object.entries({
    'Max-Age': maxAge ?? expires,
    Domain: reader.read('session-cookie-domain', matching(/^[\w.-]+$/, 'a domain')),
    SameSite: reader.read('session-cookie-samesite', oneOf('None', 'Lax', 'Strict')),
  });
  return {
    name: reader.read('session-cookie-name', token) ?? 'INGRESSCOOKIE',
    path: reader.read('session-cookie-path', matching(/^\/[!-:<-~]*$/, 'a path')),
    attributes: attributes.flatMap(([name, value]) => (value === undefined ? [] : [`${name}=${value}`])),
    isAlwaysSecure: reader.read('session-cookie-secure', onOrOff) ?? false,
  };
}

export interface CanarySettings {
  readonly choice: CanaryChoice;
  /** Of the requests for which `choice` does not decide. From 0 to 1. */
  readonly share: number;
}

export function readCanary(reader: AnnotationReader): CanarySettings | undefined {
  if (!reader.read('canary', onOrOff)) return undefined;
  const total = reader.read('canary-weight-total', wholeNumber) || 100;
  return {
    share: Math.min(1, (reader.read('canary-weight', wholeNumber) ?? 0) / total),
    choice: {
      header: reader.read('canary-by-header', token)?.toLowerCase(),
      headerValue: reader.read('canary-by-header-value', headerText),
      headerPattern: reader.read('canary-by-header-pattern', expression),
      cookie: reader.read('canary-by-cookie', token),
    },
  };
}
