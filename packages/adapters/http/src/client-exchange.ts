import { type ClientRequest, type IncomingMessage, request as requestHttp } from 'node:http';
import { type Agent, request as requestHttps } from 'node:https';
import type { Socket } from 'node:net';
import { byteStreamOf } from '@trireme/adapter-system';
import { bareHost, CodedError, emptyBytes } from '@trireme/base';
import type { Headers, HttpRequest, HttpResponse } from '@trireme/ports';
import { nodeHeaders, plainHeaders, withoutQuery } from './exchange.ts';
import { writeBody } from './write-body.ts';

/** The reason for a missing response. The code tells whether the server may have received the request. */
export class ExchangeError extends CodedError<'unreachable' | 'broken-off' | 'cancelled'> {
  override readonly name = 'ExchangeError';
}

export interface ClientExchangeOptions {
  readonly url: URL;
  readonly agent: Agent;
  readonly headers: Headers;
  /** TLS options of this request's connection, for an agent with connections to different servers. */
  readonly tls?: Readonly<Record<string, unknown>>;
  readonly connectTimeoutMs: number;
}

/** Sends a request to one endpoint. Rejects with `unreachable` if the server cannot have received it. */
export function exchangeWith(options: ClientExchangeOptions, request: HttpRequest): Promise<HttpResponse> {
  return new Promise((resolve, reject) => {
    if (request.signal?.aborted) {
      reject(cancellation(request));
      return;
    }
    const outgoing = openRequest(options, request);
    const state = { connected: false, answered: false };
    const cancel = (): void => {
      outgoing.destroy(cancellation(request));
    };
    request.signal?.addEventListener('abort', cancel);
    outgoing.once('close', () => request.signal?.removeEventListener('abort', cancel));
    outgoing.on('socket', (socket) => {
      whenConnected(socket, options.url.protocol === 'https:', options.connectTimeoutMs, outgoing, () => {
        state.connected = true;
        sendBody(outgoing, request);
      });
    });
    outgoing.on('error', (error) => {
      if (state.answered) return;
      reject(explain(error, request, options.url, state.connected));
    });
    outgoing.on('response', (incoming) => {
      state.answered = true;
      resolve(responseOf(incoming));
    });
    outgoing.on('upgrade', (incoming, socket, head) => {
      state.answered = true;
      socket.setTimeout(0);
      const stream = byteStreamOf(socket, head);
      resolve({ status: 101, headers: plainHeaders(incoming.headers), body: emptyBytes, stream });
    });
  });
}

function openRequest(options: ClientExchangeOptions, request: HttpRequest): ClientRequest {
  const { url } = options;
  const settings = {
    method: request.method,
    hostname: bareHost(url.hostname),
    port: url.port || (url.protocol === 'https:' ? 443 : 80),
    path: pathAt(url, request),
    // Node's default is 16 KiB, and Go's client takes much more.
    maxHeaderSize: 1 << 20,
    headers: nodeHeaders({ ...options.headers, ...lengthHeader(request) }),
  };
  if (url.protocol === 'http:') return requestHttp(settings);
  return requestHttps({ ...settings, ...options.tls, agent: options.agent });
}

export function pathAt(url: URL, request: HttpRequest): string {
  return `${url.pathname.replaceAll(/\/+/g, '/').replace(/\/$/, '')}${request.path}`;
}

export function lengthHeader(request: HttpRequest): Headers {
  if (!(request.body instanceof Uint8Array)) return {};
  return { 'content-length': String(request.body.length) };
}

function whenConnected(
  socket: Socket,
  secure: boolean,
  timeoutMs: number,
  outgoing: ClientRequest,
  connected: () => void,
): void {
  if (outgoing.reusedSocket) {
    connected();
    return;
  }
  socket.setNoDelay(true);
  socket.setKeepAlive(true, 15_000);
  const timer = setTimeout(() => outgoing.destroy(new Error(`no connection within ${timeoutMs} ms`)), timeoutMs);
  socket.once('close', () => clearTimeout(timer));
  socket.once(secure ? 'secureConnect' : 'connect', () => {
    clearTimeout(timer);
    connected();
  });
}

/** Sends the body. Called once connected, so that until then the request can be sent to another endpoint. */
function sendBody(outgoing: ClientRequest, request: HttpRequest): void {
  if (request.body === undefined) outgoing.end();
  else
    writeBody(outgoing, request.body).catch((error) =>
      outgoing.destroy(error instanceof Error ? error : new Error(String(error))),
    );
}

function responseOf(incoming: IncomingMessage): HttpResponse {
  // If the reader stops early, Node destroys the message and the request, as the port requires.
  return { status: incoming.statusCode ?? 0, headers: plainHeaders(incoming.headers), body: incoming };
}

export function cancellation(request: HttpRequest): ExchangeError {
  return new ExchangeError('cancelled', `${request.method} ${withoutQuery(request.path)}: cancelled by the caller.`);
}

export function explain(error: Error, request: HttpRequest, url: URL, connected: boolean): ExchangeError {
  if (error instanceof ExchangeError) return error;
  const what = `${request.method} ${withoutQuery(request.path)} at ${url.origin}`;
  const code = connected ? 'broken-off' : 'unreachable';
  return new ExchangeError(code, `${what}: ${error.message || (error as NodeJS.ErrnoException).code}`, {
    cause: error,
  });
}
