import { dnsSubdomainErrors, type FieldPath, fieldErrors, portNumberErrors } from '@trireme/api-machinery';
import { fromBase64, fromUtf8, isIpv6 } from '@trireme/base';
import type { ServiceReference } from '@trireme/schema/types/apiextensions/v1';
import type { Findings } from './field-rules.ts';

const desired = '; desired format: https://host[/path]';
const urlForm = /^(?:([a-z][a-z0-9+.-]*):)?(?:\/\/([^/?#]*))?([^?#]*)(?:\?([^#]*))?(?:#(.*))?$/is;

/** The rules for the URL of a webhook. */
export function* urlErrors(url: string, at: FieldPath): Findings {
  const [, scheme = '', authority = '', path = '', query = '', fragment = ''] = urlForm.exec(url) ?? [];
  const user = authority.includes('@') ? authority.slice(0, authority.lastIndexOf('@')) : undefined;
  const host = authority.slice(authority.lastIndexOf('@') + 1);
  const problem = /[^ -~\P{ASCII}]/u.test(url)
    ? 'net/url: invalid control character in URL'
    : syntaxProblem(host, path);
  if (problem) {
    yield fieldErrors.required(at, `url must be a valid URL: parse ${JSON.stringify(url)}: ${problem}${desired}`);
    return;
  }
  if (scheme.toLowerCase() !== 'https') {
    yield fieldErrors.invalid(at, scheme, `'https' is the only allowed URL scheme${desired}`);
  }
  if (host === '') yield fieldErrors.invalid(at, host, `host must be specified${desired}`);
  if (user !== undefined) yield fieldErrors.invalid(at, user, 'user information is not permitted in the URL');
  if (fragment !== '') yield fieldErrors.invalid(at, fragment, 'fragments are not permitted in the URL');
  if (query !== '') yield fieldErrors.invalid(at, query, 'query parameters are not permitted in the URL');
}

/** Why Go cannot parse a URL with this host and path. */
function syntaxProblem(host: string, path: string): string | undefined {
  const [, literal, port = ''] = /^(?:\[(.*)\]|[^:]*)(.*)$/s.exec(host) ?? [];
  if (host.includes('[') && !isIpv6(literal?.split('%25')[0] ?? '')) return 'invalid IP-literal';
  if (!/^(:\d*)?$/.test(port)) return `invalid port ${JSON.stringify(port)} after host`;
  const [character] = /[ \\^`{|}]/.exec(host) ?? [];
  if (character) return `invalid character ${JSON.stringify(character)} in host name`;
  // A host may escape only '%' and bytes beyond ASCII.
  const [sequence] = /%(?!25|[89a-f][\da-f]).{0,2}/i.exec(host) ?? /%(?![\da-f]{2}).{0,2}/i.exec(path) ?? [];
  return sequence && `invalid URL escape ${JSON.stringify(sequence)}`;
}

/** The rules for the Service of a webhook. */
export function* serviceErrors({ name, namespace, path = '', port = 443 }: ServiceReference, at: FieldPath): Findings {
  if (!name) yield fieldErrors.required(at.child('name'));
  if (!namespace) yield fieldErrors.required(at.child('namespace'));
  const messages = portNumberErrors(port);
  if (messages.length > 0) {
    yield fieldErrors.invalid(at.child('port'), port, `port is not valid: ${messages.join(', ')}`);
  }
  if (path === '' || path === '/') return;
  const place = at.child('path');
  if (path === '//') {
    yield fieldErrors.invalid(place, path, 'segment[0] may not be empty');
    return;
  }
  if (!path.startsWith('/')) yield fieldErrors.invalid(place, path, "must start with a '/'");
  for (const [i, segment] of path.slice(1).replace(/\/$/, '').split('/').entries()) {
    if (segment === '') yield fieldErrors.invalid(place, path, `segment[${i}] may not be empty`);
    else {
      for (const message of dnsSubdomainErrors(segment)) {
        yield fieldErrors.invalid(place, path, `segment[${i}]: ${message}`);
      }
    }
  }
}

/** The certificates that a webhook's server is checked with, as base64 of PEM. */
export function* bundleErrors(caBundle: string, at: FieldPath): Findings {
  const bytes = fromBase64(caBundle);
  if (bytes && fromUtf8(bytes).includes('-----BEGIN CERTIFICATE-----')) return;
  yield fieldErrors.invalid(at, caBundle, 'unable to load root certificates: unable to parse bytes as PEM block');
}
