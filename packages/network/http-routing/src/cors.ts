import type { RequestFacts } from './compile-rule.ts';
import type { CorsPolicy, HeaderChanges, HeaderValue } from './routing.ts';

type CorsRequest = Pick<RequestFacts, 'method' | 'header'>;

/** These headers are removed from the answer of an endpoint, so that only the policy grants access. */
const granting = ['access-control-allow-origin', 'access-control-allow-credentials', 'access-control-expose-headers'];

/** A browser asks whether a page of another origin may send a request. */
export function isPreflight({ method, header }: CorsRequest): boolean {
  return (
    method === 'OPTIONS' && header('origin') !== undefined && header('access-control-request-method') !== undefined
  );
}

/** The headers of the answer to a request, or to a preflight request (Fetch standard, "CORS protocol"). */
export function corsChanges(policy: CorsPolicy, request: CorsRequest): HeaderChanges {
  const origin = request.header('origin');
  const isAllowed = origin !== undefined && policy.origins.some((pattern) => matchesOrigin(pattern, origin, policy));
  return {
    set: isAllowed ? grants(policy, request, origin) : [],
    // Otherwise a cache would give one origin the answer for another one.
    add: [{ name: 'vary', value: 'Origin' }],
    remove: granting,
  };
}

/** Browsers ignore '*' for requests with credentials, so a wildcard repeats the values of the request. */
function grants(policy: CorsPolicy, request: CorsRequest, origin: string): readonly HeaderValue[] {
  const { methods, headers, exposedHeaders, allowsCredentials, maxAgeSeconds } = policy;
  const listed = (names: readonly string[], asking: string): string =>
    names.includes('*') ? (request.header(asking) ?? '') : names.join(', ');
  const values = {
    'allow-origin': origin,
    'allow-credentials': allowsCredentials ? 'true' : '',
    'expose-headers': exposedHeaders.filter((name) => name !== '*' || !allowsCredentials).join(', '),
    ...(isPreflight(request) && {
      'allow-methods': listed(methods, 'access-control-request-method'),
      'allow-headers': listed(headers, 'access-control-request-headers'),
      'max-age': String(maxAgeSeconds),
    }),
  };
  return Object.entries(values)
    .filter(([, value]) => value !== '')
    .map(([name, value]) => ({ name: `access-control-${name}`, value }));
}

function matchesOrigin(pattern: string, origin: string, { wildcardLabels }: CorsPolicy): boolean {
  if (pattern === '*' || pattern === origin) return true;
  const [wanted, given] = [parseOrigin(pattern), parseOrigin(origin)];
  if (!wanted || !given || wanted.scheme !== given.scheme || wanted.port !== given.port) return false;
  if (!wanted.host.startsWith('*')) return given.host === wanted.host;
  return wildcardLabels === 'one'
    ? given.host.replace(/^[^.]+/, '*') === wanted.host
    : given.host.endsWith(wanted.host.slice(1));
}

function parseOrigin(
  text: string,
): { readonly scheme: string; readonly host: string; readonly port: number } | undefined {
  const [, scheme, host, port] = /^(https?):\/\/([\w.*-]+|\[[\da-f:.]+\])(?::(\d+))?$/.exec(text.toLowerCase()) ?? [];
  if (scheme === undefined || host === undefined) return undefined;
  return { scheme, host, port: Number(port ?? (scheme === 'https' ? 443 : 80)) };
}
