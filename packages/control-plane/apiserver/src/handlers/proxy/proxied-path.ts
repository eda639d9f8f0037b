import { normalPath, utf8 } from '@trireme/base';

/** The path of a request to `.../proxy/<path>`, split at the end of `proxy`. */
export interface ProxiedPath {
  /** The path for the server behind the proxy, cleaned as in Kubernetes. '' for `.../proxy` itself. */
  readonly path: string;
  /** '/api/v1/namespaces/default/pods/web/proxy' */
  readonly prefix: string;
}

/** Splits the raw path of a request below a subresource `proxy`. */
export function proxiedPath(requestPath: string): ProxiedPath {
  const segments = requestPath.split('/');
  const prefix: string[] = [];
  // Counts segments, because an object may be named `proxy`: '/api/v1/nodes/proxy/proxy'.
  const isNamespaced = segments.filter((segment) => segment !== '')[2] === 'namespaces';
  const ownSegments = isNamespaced ? 7 : 5;
  let at = 0;
  for (; at < segments.length && prefix.length < ownSegments; at++) {
    const segment = segments[at];
    if (segment) prefix.push(segment);
  }
  const rest = at < segments.length ? `/${segments.slice(at).join('/')}` : '';
  return { path: rest === '' ? '' : cleanPath(sameEncoding(rest)), prefix: `/${prefix.join('/')}` };
}

const plainCharacter = /[A-Za-z0-9\-._~$&+,/:;=@]/;

/** Normalizes percent-encoding, so that '%2e%2e' is recognized as '..'. */
function sameEncoding(path: string): string {
  return path.replace(/%[0-9a-f]{2}|./gisu, (text) => {
    const isEncoded = text.length === 3;
    const character = isEncoded ? String.fromCharCode(Number.parseInt(text.slice(1), 16)) : text;
    if (plainCharacter.test(character)) return character;
    if (isEncoded) return text.toUpperCase();
    // In the request line of a server, each character stands for one byte.
    const code = text.charCodeAt(0);
    const bytes = code < 256 ? [code] : [...utf8(text)];
    return bytes.map((byte) => `%${byte.toString(16).padStart(2, '0').toUpperCase()}`).join('');
  });
}

/** Resolves '.', '..' and repeated slashes. Keeps a slash at the end. */
export function cleanPath(path: string): string {
  const joined = normalPath(path);
  return path.endsWith('/') && joined !== '/' ? `${joined}/` : joined;
}
