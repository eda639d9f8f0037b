import { setOwn, stackOf } from '@trireme/base';
import type { Headers, HttpHandler, HttpRequest, HttpResponse, Logger, Peer } from '@trireme/ports';
import { compressFor, mayCompress } from './compress.ts';

/** The dependencies of an exchange in any protocol version. */
export interface ExchangeDeps {
  readonly handler: HttpHandler;
  readonly logger: Logger;
}

const failure: HttpResponse = {
  status: 500,
  headers: { 'content-type': 'text/plain; charset=utf-8' },
  body: new TextEncoder().encode('internal server error\n'),
};

/** Calls the handler. An exception is a bug of the handler: it is logged, and the client gets a plain 500. */
export async function answer(deps: ExchangeDeps, request: HttpRequest, peer: Peer): Promise<HttpResponse> {
  try {
    const response = await deps.handler(request, peer);
    return mayCompress(response) ? await compressFor(request.headers['accept-encoding'], response) : response;
  } catch (error) {
    deps.logger.log('error', 'handler failed', {
      auditId: request.headers['audit-id'],
      method: request.method,
      path: withoutQuery(request.path),
      error: stackOf(error),
    });
    return failure;
  }
}

/** The path of a request for logs and errors. A query may have tokens, or the command line of an exec. */
export function withoutQuery(path = ''): string {
  return path.split('?', 1)[0] ?? '';
}

/** Logs that a body ended early, with the audit ID that the handler gave the request. */
export function logBrokenOff(
  { logger }: ExchangeDeps,
  path: string | undefined,
  { headers }: HttpResponse,
  error: unknown,
): void {
  logger.log('debug', 'response broke off', {
    auditId: headers['audit-id'],
    path: withoutQuery(path),
    error: String(error),
  });
}

/** Joins the values of a repeated header as HTTP requires; those of Set-Cookie, which cannot be joined, by newlines. */
export function joinHeader(name: string, values: readonly string[]): string {
  return values.join(name === 'cookie' ? '; ' : name === 'set-cookie' ? '\n' : ', ');
}

const lineBreaks = /[\r\n\0]/;

/** Values joined by newlines (Warning, Set-Cookie) become a header each. */
export function splitHeader(value: string): readonly string[] {
  return lineBreaks.test(value) ? value.replace(/[\r\0]/g, '').split('\n') : [value];
}

/** Converts the headers of Node to those of the port: in lower case, with repeated ones joined. */
export function plainHeaders(headers: Readonly<Record<string, string | readonly string[] | undefined>>): Headers {
  const plain: Record<string, string> = {};
  for (const name of Object.keys(headers)) {
    const value = headers[name];
    if (value !== undefined) setOwn(plain, name, typeof value === 'string' ? value : joinHeader(name, value));
  }
  return plain;
}

/** Converts headers of the port to those of Node. */
export function nodeHeaders(headers: Headers): Record<string, string | string[]> {
  const out: Record<string, string | string[]> = {};
  for (const name of Object.keys(headers)) {
    const values = splitHeader(headers[name] as string);
    setOwn(out, name, values.length === 1 ? (values[0] as string) : [...values]);
  }
  return out;
}
