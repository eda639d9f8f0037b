import { StatusError } from '@trireme/api-machinery';
import { CodedError, fromUtf8, utf8 } from '@trireme/base';
import { type CancelSignal, type Headers, type HttpTransport, readBody } from '@trireme/ports';
import { errorOfResponse } from './response-status.ts';

export interface JsonRequest {
  readonly path: string;
  /** Default: GET. */
  readonly method?: string;
  readonly headers?: Headers;
  readonly body?: object | undefined;
  readonly signal?: CancelSignal | undefined;
  /** The action, like 'list the members'. It begins the message of an error. */
  readonly what?: string;
  /** Default: close to the longest string of JavaScript. */
  readonly limitBytes?: number;
  /** Default: `JSON.parse`. */
  readonly parse?: (text: string) => unknown;
}

/** Sends a request and reads the whole answer, whatever its status is. */
export async function requestText(
  transport: HttpTransport,
  { method = 'GET', path, headers, body, signal, limitBytes = 500 * 2 ** 20 }: JsonRequest,
): Promise<{ readonly status: number; readonly headers: Headers; readonly text: string }> {
  const response = await transport.request({
    method,
    path,
    headers: { accept: 'application/json', ...(body && { 'content-type': 'application/json' }), ...headers },
    body: body && utf8(JSON.stringify(body)),
    signal,
  });
  const bytes = await readBody(response.body, limitBytes);
  if (!bytes) throw new CodedError('too-large', `${method} ${path}: the answer is too large. Ask for less`);
  return { status: response.status, headers: response.headers, text: fromUtf8(bytes) };
}

/**
 * Requests JSON from any route, once. An answer that is no success throws a `StatusError`: its `code` is the reason, like
 * 'NotFound', and its `status.code` is the HTTP status. Without an answer, the error is that of the transport.
 */
export async function requestJson<Answer>(transport: HttpTransport, request: JsonRequest): Promise<Answer> {
  const { method = 'GET', path, what, parse = JSON.parse } = request;
  const { status, text } = await requestText(transport, request);
  if (status < 300) return parse(text || '{}') as Answer;
  const error = errorOfResponse(status, utf8(text), { method, path, headers: {} });
  if (what === undefined) throw error;
  const reason = text.startsWith('{') ? error.message : text.trim();
  throw new StatusError({ ...error.status, message: `${what}: the cluster answered ${status}: ${reason}` });
}

/** The server has refused the request itself, so repeating it does not help. */
export function isRefusal(error: unknown): boolean {
  const code = error instanceof StatusError ? (error.status.code ?? 0) : 0;
  return code >= 400 && code < 500 && code !== 429;
}
