import { Agent, type AgentOptions } from 'node:https';
import { createSecureContext } from 'node:tls';
import { type CurrentTls, currentTls, trustAnchors } from '@trireme/adapter-system';
import { CodedError } from '@trireme/base';
import type { Clock, Headers, HttpRequest, HttpResponse, HttpTransport } from '@trireme/ports';
import { ExchangeError, exchangeWith } from './client-exchange.ts';
import { exchangeOnPool } from './h2-client-exchange.ts';
import { createHttp2Pool, type Http2Pool, type Http2PoolOptions } from './h2-client-pool.ts';

/**
 * Orders equivalent endpoints by preference. The endpoint that worked last is first. A failed endpoint is last for some time,
 * so that a dead member costs one connection attempt instead of one per request.
 */
interface EndpointSet {
  inOrder(): readonly string[];
  worked(url: string): void;
  failed(url: string): void;
}

/** In PEM. Default `ca`: that of the system. */
export interface ClientTls {
  readonly ca?: string | undefined;
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
  /** The name that the server's certificate must have. Default: the host of the URL. */
  readonly serverName?: string | undefined;
  /** True: do not verify the server. */
  readonly insecure?: boolean | undefined;
}

export interface HttpsTransportOptions {
  /**
   * Equivalent servers: 'https://10.0.0.1:6443'. If one is unreachable, the next one is tried. A function is called
   * before each request, so that servers can be added and removed. It must return at least one.
   */
  readonly endpoints: readonly string[] | (() => readonly string[]);
  /** A function is called before each request, so that new connections use renewed certificates. */
  readonly tls: CurrentTls<ClientTls>;
  /** The bearer token of requests without an Authorization header. A function is called before each request. */
  readonly token?: string | (() => string | undefined) | undefined;
  readonly connectTimeoutMs?: number | undefined;
  readonly maxSockets?: number | undefined;
  /**
   * True: concurrent requests share a connection, instead of paying a TLS handshake each. The servers must speak HTTP/2, and
   * requests cannot upgrade.
   */
  readonly http2?: boolean | undefined;
  /** With `http2`: the time between pings, and the time that a server has to answer one. Default 10 s. */
  readonly pingMs?: number | undefined;
}

/**
 * Creates a client with persistent connections. It sends a request to the next endpoint if the server
 * cannot have received it, or if the request changes nothing. Rejects with a `CodedError`: 'unreachable' (not
 * received), 'broken-off' (possibly carried out) or 'cancelled'.
 */
export function createHttpsTransport(options: HttpsTransportOptions): HttpTransport {
  const { endpoints: given } = options;
  const urls = typeof given === 'function' ? given : () => given;
  if (urls().length === 0) {
    throw new CodedError('no-endpoints', 'create an HTTPS transport: no endpoints were given. Name at least one URL.');
  }
  const endpoints = createEndpointSet(urls, { monotonic: () => performance.now() });
  const connections = createConnections(options);
  return {
    request: (request) => requestAny(options, endpoints, connections.current(), request),
    close: async () => connections.close(),
  };
}

/** The connections that were opened with one set of certificates. */
interface Connections {
  exchange(endpoint: string, headers: Headers, request: HttpRequest): Promise<HttpResponse>;
  close(): void;
}

/**
 * Each set of certificates has its own connections. So they are parsed once, not for each connection, and a request never uses a
 * connection that another client certificate opened.
 */
function createConnections(options: HttpsTransportOptions): { current(): Connections; close(): void } {
  const { connectTimeoutMs = 3000, pingMs = 10_000, maxSockets = Number.POSITIVE_INFINITY } = options;
  const all: Connections[] = [];
  let shown: ClientTls | undefined;
  const create = ({ ca, cert, key, serverName, insecure }: ClientTls): Connections => {
    const tls = {
      secureContext: createSecureContext({ ...trustAnchors(ca), cert, key, minVersion: 'TLSv1.2' }),
      rejectUnauthorized: !insecure,
      ...(serverName && { servername: serverName }),
    };
    return options.http2
      ? connectHttp2({ tls, connectTimeoutMs, pingMs })
      : connectHttp1({ ...tls, maxSockets }, connectTimeoutMs);
  };
  return {
    current() {
      const current = currentTls(options.tls);
      if (!shown || !isSame(current, shown)) {
        // The former connections close when their requests have finished.
        all.push(create(current));
        shown = current;
      }
      return all.at(-1) as Connections;
    },
    close() {
      for (const connections of all) connections.close();
    },
  };
}

function connectHttp1(options: AgentOptions, connectTimeoutMs: number): Connections {
  const agent = new Agent({
    ...options,
    keepAlive: true,
    keepAliveMsecs: 15_000,
    // Keep enough connections for the next burst of requests: each new one costs both sides a handshake.
    maxFreeSockets: 128,
    // Close idle connections well before the server does, so that no request is sent on a closing one.
    timeout: 60_000,
    scheduling: 'lifo',
  });
  return {
    exchange: (endpoint, headers, request) =>
      exchangeWith({ url: new URL(endpoint), agent, headers, connectTimeoutMs }, request),
    close: () => agent.destroy(),
  };
}

function connectHttp2(options: Http2PoolOptions): Connections {
  const servers = new Map<string, { readonly url: URL; readonly pool: Http2Pool }>();
  return {
    exchange(endpoint, headers, request) {
      const server = servers.get(endpoint) ?? { url: new URL(endpoint), pool: createHttp2Pool(endpoint, options) };
      servers.set(endpoint, server);
      return exchangeOnPool(server.pool, server.url, headers, request);
    },
    close() {
      for (const { pool } of servers.values()) pool.close();
    },
  };
}

function isSame(a: ClientTls, b: ClientTls): boolean {
  return (
    a.cert === b.cert && a.key === b.key && a.ca === b.ca && a.serverName === b.serverName && a.insecure === b.insecure
  );
}

async function requestAny(
  options: HttpsTransportOptions,
  endpoints: EndpointSet,
  connections: Connections,
  request: HttpRequest,
): Promise<HttpResponse> {
  const headers = headersOf(options, request);
  let last: unknown;
  for (const endpoint of endpoints.inOrder()) {
    try {
      const response = await connections.exchange(endpoint, headers, request);
      endpoints.worked(endpoint);
      return response;
    } catch (error) {
      last = error;
      if (!(error instanceof ExchangeError) || error.code === 'cancelled') throw error;
      endpoints.failed(endpoint);
      if (error.code === 'broken-off' && !isRepeatable(request)) throw error;
    }
  }
  throw last;
}

/** True for a request that changes nothing and whose body, if any, can be sent again. */
function isRepeatable(request: HttpRequest): boolean {
  const harmless = request.method === 'GET' || request.method === 'HEAD' || request.method === 'OPTIONS';
  return harmless && (request.body === undefined || request.body instanceof Uint8Array);
}

function headersOf(options: HttpsTransportOptions, request: HttpRequest): Headers {
  const token = typeof options.token === 'function' ? options.token() : options.token;
  if (!token || request.headers.authorization) return request.headers;
  return { ...request.headers, authorization: `Bearer ${token}` };
}

/** `urls` is called each time, because servers can be added and removed. */
function createEndpointSet(urls: () => readonly string[], clock: Pick<Clock, 'monotonic'>, restMs = 5000): EndpointSet {
  const restsUntil = new Map<string, number>();
  let preferred = '';
  return {
    inOrder() {
      const now = clock.monotonic();
      const all = urls();
      const first = Math.max(0, all.indexOf(preferred));
      const rotated = [...all.slice(first), ...all.slice(0, first)];
      const rests = (url: string): boolean => (restsUntil.get(url) ?? 0) > now;
      return [...rotated.filter((url) => !rests(url)), ...rotated.filter(rests)];
    },
    worked(url) {
      preferred = url;
      restsUntil.delete(url);
    },
    failed(url) {
      restsUntil.set(url, clock.monotonic() + restMs);
    },
  };
}
