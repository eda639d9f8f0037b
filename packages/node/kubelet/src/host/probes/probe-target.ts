import { utf8 } from '@trireme/base';
import type { HttpProbe } from '@trireme/ports';
import type { Container, HTTPGetAction } from '@trireme/schema/types/core/v1';

/** Resolves the name of a container port. Undefined if the container has no port with this name. */
export function portNumber(port: number | string, container: Container): number | undefined {
  if (typeof port === 'number') return port;
  const named = container.ports?.find(({ name }) => name === port)?.containerPort;
  if (named !== undefined) return named;
  return /^\d+$/.test(port) ? Number(port) : undefined;
}

export function httpProbeOf(
  action: HTTPGetAction,
  container: Container,
  podIp: string,
  timeoutMs: number,
): HttpProbe | undefined {
  const port = portNumber(action.port, container);
  if (port === undefined) return undefined;
  return {
    scheme: action.scheme === 'HTTPS' ? 'https' : 'http',
    host: action.host || podIp,
    port,
    path: requestTarget(action.path ?? ''),
    headers: (action.httpHeaders ?? []).map(({ name, value }) => ({ name, value })),
    timeoutMs,
  };
}

const urlParts = /^(?:[a-z][a-z\d+.-]*:(?=\/))?(?:\/\/[^/?#]+|\/\/(?=$|[?#]))?([^?#]*)(\?[^#]*)?/i;
/** Go's parser of URLs refuses control characters, and a percent sign in the path that begins no escape. */
const noUrl = /^[^#]*?[^ -~\u0080-\uffff]|^[^?#]*?%(?![\da-f]{2})/i;

/**
 * The path and query that upstream requests. It reads `path` as a URL, and drops its scheme, host and fragment: '//status' becomes
 * '/'. A text that is no URL is a path as a whole. Dot segments stay.
 */
function requestTarget(text: string): string {
  const [, path = '', query = ''] = urlParts.exec(text) ?? [];
  const target = noUrl.test(text)
    ? escaped(text, /[^\w\-.~$&+,/:;=@]+/g)
    : escaped(path, /[^\w\-.~$&+,/:;=@!'()*[\]%]+/g) + escaped(query, /[^!-~]+/g);
  return target.startsWith('/') ? target : `/${target}`;
}

function escaped(text: string, unsafe: RegExp): string {
  const spell = (byte: number): string => `%${byte.toString(16).toUpperCase().padStart(2, '0')}`;
  return text.replaceAll(unsafe, (part) => [...utf8(part)].map(spell).join(''));
}
