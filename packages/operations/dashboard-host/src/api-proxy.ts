import { emptyBytes, fromUtf8, utf8 } from '@trireme/base';
import { errorOfResponse } from '@trireme/client';
import {
  type Headers,
  type HttpRequest,
  type HttpResponse,
  type HttpTransport,
  readBody,
  type Time,
} from '@trireme/ports';
import { answerUpgrade, createWebSocketConnection, joinStreams, wantedUpgrade } from '@trireme/streaming';
import { dataHeaders, failure, failureOf } from './answers.ts';

/** Only these pass. Cookies, credentials and impersonation do not. */
const requestHeaders = ['accept', 'accept-encoding', 'content-type', 'content-length', 'if-none-match'];
const upgradeHeaders = [
  'connection',
  'upgrade',
  'sec-websocket-key',
  'sec-websocket-version',
  'sec-websocket-protocol',
];
const responseHeaders = ['content-encoding', 'date', 'etag', 'retry-after', 'warning', 'audit-id', 'trireme-at'];
const userAgent = 'trireme-dashboard';
const maxStatusBytes = 1024 * 1024;

/**
 * Passes a request to the API. Pods, Services and extension servers write some of the answers, so every answer is JSON or plain text,
 * and cannot set cookies or redirect.
 */
export async function proxyApi(transport: HttpTransport, time: Time, request: HttpRequest): Promise<HttpResponse> {
  const { method, path, body, signal } = request;
  const upgrade = wantedUpgrade(request.headers) === 'websocket' ? upgradeHeaders : [];
  const headers = { ...only(request.headers, [...requestHeaders, ...upgrade]), 'user-agent': userAgent };
  const response = await transport.request({ method, path, headers, body, signal });
  const { status, stream } = response;
  if (stream) {
    const agreed = only(response.headers, [...upgradeHeaders, 'sec-websocket-accept']);
    if (signal?.aborted) stream.destroy();
    return { status, headers: agreed, body: emptyBytes, onUpgrade: (browser) => joinStreams(browser, stream, time) };
  }
  const isJson = /^application\/json\s*(;|$)/.test(response.headers['content-type'] ?? '');
  const type = isJson ? 'application/json' : 'text/plain; charset=utf-8';
  return {
    status,
    headers: { ...only(response.headers, responseHeaders), ...dataHeaders, 'content-type': type },
    body: response.body,
  };
}

/**
 * Sends the body of a GET as text messages of a WebSocket, because browsers open only six HTTP/1.1 connections to a host. Messages do
 * not end at line breaks. Closes with 1000 at the end, and with 4000 + the HTTP status after an error. `accept` asks for Tables.
 */
export function streamApi(transport: HttpTransport, request: HttpRequest, query: URLSearchParams): HttpResponse {
  const path = query.get('path') ?? '';
  if (!/^\/[!-~]*$/.test(path) || wantedUpgrade(request.headers) !== 'websocket')
    return failure(400, 'open a stream: connect a WebSocket to stream?path=/api/...');
  const headers = { accept: query.get('accept') ?? 'application/json, */*', 'user-agent': userAgent };
  return answerUpgrade(request, { spdy: [], webSocket: [''] }, (stream) => {
    const socket = createWebSocketConnection(stream);
    const gone = new AbortController();
    const awaitClose = async (): Promise<void> => {
      for await (const _ignored of socket.messages);
      gone.abort();
      stream.end();
    };
    void awaitClose();
    const sent = { method: 'GET', path, headers, signal: gone.signal };
    void sendBody(transport, sent, (message) => socket.send(utf8(message), 'text')).then(
      () => socket.close(1000),
      (error: unknown) => socket.close(4000 + failureOf(error).status),
    );
  });
}

async function sendBody(
  transport: HttpTransport,
  request: HttpRequest,
  send: (message: string) => Promise<void>,
): Promise<void> {
  const { status, body } = await transport.request(request);
  if (status !== 200) throw errorOfResponse(status, (await readBody(body, maxStatusBytes)) ?? emptyBytes, request);
  if (body instanceof Uint8Array) return await send(fromUtf8(body));
  // Browsers close a WebSocket whose text is not UTF-8, and a piece can end inside a character.
  const decoder = new TextDecoder();
  for await (const piece of body) await send(decoder.decode(piece, { stream: true }));
}

export function only(headers: Headers, names: readonly string[]): Headers {
  return Object.fromEntries(Object.entries(headers).filter(([name]) => names.includes(name)));
}
