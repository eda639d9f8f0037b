import { createServer as createPlainServer, type IncomingMessage, type Server } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo, Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import { type CurrentTls, currentTls, keepCurrent } from '@trireme/adapter-system';
import { CodedError, messageOf } from '@trireme/base';
import { closeGently } from '@trireme/http2';
import type { HttpHandler, Logger } from '@trireme/ports';
import type { ExchangeDeps } from './exchange.ts';
import { exchangeHttp1 } from './h1-exchange.ts';
import { type Http2Connection, serveHttp2 } from './h2-connection.ts';
import { handshakeTimeoutMs, paceHandshakes } from './pace-handshakes.ts';
import { recognizeProxy } from './peer-of-socket.ts';
import { exchangeUpgrade } from './upgrade-exchange.ts';

export interface ListenAddress {
  readonly host: string;
  /** 0: a free port, shown in `addresses`. */
  readonly port: number;
  /** True: several processes can listen on this address. The kernel distributes connections among them. */
  readonly reusePort?: boolean;
}

/** In PEM. With `clientCa`, the server requests a client certificate but does not require one. */
export interface ServerTls {
  readonly cert: string;
  readonly key: string;
  readonly clientCa?: string | undefined;
  /** The CAs of authenticating proxies. Needs `clientCa`. */
  readonly proxyCa?: string | undefined;
}

export interface HttpsServerOptions {
  readonly handler: HttpHandler;
  readonly listen: readonly ListenAddress[];
  readonly tls: CurrentTls<ServerTls>;
  readonly logger: Logger;
  readonly limits?: Partial<HttpsLimits>;
}

export interface HttpsLimits {
  /** The time limit for the headers of a request. */
  readonly headersTimeoutMs: number;
  /**
   * The time limit for a whole request with its body (HTTP/1.1). Default 0: no limit, because uploads through the API
   * server's proxy may take any time, and other handlers have their own limits.
   */
  readonly requestTimeoutMs: number;
  /**
   * The time after which an idle connection is closed. Longer than in clients, so that the client closes it
   * first.
   */
  readonly keepAliveTimeoutMs: number;
  readonly maxHeaderSizeBytes: number;
  readonly maxConcurrentStreams: number;
  readonly maxConnections: number;
}

/** Excludes the TLS 1.2 suites of Node without forward secrecy or authenticated encryption. */
const ciphers = [
  'TLS_AES_128_GCM_SHA256',
  'TLS_AES_256_GCM_SHA384',
  'TLS_CHACHA20_POLY1305_SHA256',
  'ECDHE-ECDSA-AES128-GCM-SHA256',
  'ECDHE-RSA-AES128-GCM-SHA256',
  'ECDHE-ECDSA-AES256-GCM-SHA384',
  'ECDHE-RSA-AES256-GCM-SHA384',
  'ECDHE-ECDSA-CHACHA20-POLY1305',
  'ECDHE-RSA-CHACHA20-POLY1305',
].join(':');

const defaultLimits: HttpsLimits = {
  headersTimeoutMs: 32_000,
  requestTimeoutMs: 0,
  keepAliveTimeoutMs: 180_000,
  maxHeaderSizeBytes: 64 * 1024,
  maxConcurrentStreams: 250,
  maxConnections: 20_000,
};

export interface HttpsServer {
  /** The addresses with their actual ports, in the order of `listen`. */
  readonly addresses: readonly { readonly host: string; readonly port: number }[];
  /** Stops listening, and closes all connections after `graceMs` (default 1000) plus 1 ms per connection. 0: at once. */
  close(graceMs?: number): Promise<void>;
}

/** Serves a handler over HTTP/1.1 and HTTP/2 with TLS on the same ports. Rejects if it cannot listen on an address. */
export async function createHttpsServer(options: HttpsServerOptions): Promise<HttpsServer> {
  const listeners: Listener[] = [];
  try {
    for (const address of options.listen) listeners.push(await startListener(address, options));
  } catch (error) {
    await Promise.all(listeners.map((listener) => listener.close(0)));
    throw error;
  }
  return {
    addresses: listeners.map((listener) => listener.address),
    close: async (graceMs = 1000) => {
      await Promise.all(listeners.map((listener) => listener.close(graceMs)));
    },
  };
}

/** Serves a handler over HTTP/1.1 without TLS, for a browser on the same machine or a proxy in front. */
export async function createHttpServer(deps: ExchangeDeps, address: ListenAddress): Promise<HttpsServer> {
  const server = createPlainServer({
    maxHeaderSize: defaultLimits.maxHeaderSizeBytes,
    headersTimeout: defaultLimits.headersTimeoutMs,
    keepAliveTimeout: defaultLimits.keepAliveTimeoutMs,
  });
  server.maxConnections = defaultLimits.maxConnections;
  attachExchanges(server, deps);
  const sockets = trackSockets(server);
  await listen(server, address);
  server.on('error', (error) => deps.logger.log('error', 'listener failed', { error: messageOf(error) }));
  return {
    addresses: [{ host: address.host, port: (server.address() as AddressInfo).port }],
    close: (graceMs = 1000) => closeListener(server, sockets, new Set(), graceMs),
  };
}

interface Listener {
  readonly server: Server;
  readonly address: { readonly host: string; readonly port: number };
  close(graceMs: number): Promise<void>;
}

function secureContext(tls: ServerTls): { cert: string; key: string; ca?: string } {
  return { cert: tls.cert, key: tls.key, ...(tls.clientCa ? { ca: `${tls.clientCa}\n${tls.proxyCa ?? ''}` } : {}) };
}

async function startListener(address: ListenAddress, options: HttpsServerOptions): Promise<Listener> {
  const limits = { ...defaultLimits, ...options.limits };
  const deps: ExchangeDeps = { handler: options.handler, logger: options.logger };
  const tls = currentTls(options.tls);
  const server = createServer({
    ...secureContext(tls),
    ALPNProtocols: ['h2', 'http/1.1'],
    requestCert: tls.clientCa !== undefined,
    rejectUnauthorized: false,
    minVersion: 'TLSv1.2',
    ciphers,
    maxHeaderSize: limits.maxHeaderSizeBytes,
    headersTimeout: limits.headersTimeoutMs,
    requestTimeout: limits.requestTimeoutMs,
    keepAliveTimeout: limits.keepAliveTimeoutMs,
    handshakeTimeout: handshakeTimeoutMs,
  });
  keepCurrent(server, options.tls, secureContext);
  server.maxConnections = limits.maxConnections;
  const connections = serveBothVersions(server, deps, limits);
  if (tls.proxyCa !== undefined)
    server.prependListener('secureConnection', (socket) => recognizeProxy(socket, currentTls(options.tls)));
  attachExchanges(server, deps);
  paceHandshakes(server);
  const sockets = trackSockets(server);
  await listen(server, address);
  const bound = server.address() as AddressInfo;
  server.on('error', (error) => options.logger.log('error', 'listener failed', { error: messageOf(error) }));
  return {
    server,
    address: { host: address.host, port: bound.port },
    close: (graceMs) => closeListener(server, sockets, connections, graceMs),
  };
}

/** Leaves HTTP/1.1 to Node. Returns the open connections of HTTP/2. */
function serveBothVersions(server: Server, deps: ExchangeDeps, limits: HttpsLimits): Set<Http2Connection> {
  const connections = new Set<Http2Connection>();
  const serveHttp1 = server.listeners('secureConnection');
  server.removeAllListeners('secureConnection');
  server.on('secureConnection', (socket: TLSSocket) => {
    socket.setNoDelay(true);
    socket.setKeepAlive(true, 30_000);
    socket.on('error', () => undefined);
    if (socket.alpnProtocol !== 'h2') {
      // Node closes with this method after the last answer, which a client loses if it is still sending.
      socket.destroySoon = () => closeGently(socket);
      for (const serve of serveHttp1) serve.call(server, socket);
      return;
    }
    const connection = serveHttp2(deps, socket, limits);
    connections.add(connection);
    socket.once('close', () => connections.delete(connection));
  });
  return connections;
}

function attachExchanges(server: Server, deps: ExchangeDeps): void {
  const report = (error: unknown): void => {
    deps.logger.log('error', 'exchange failed', { error: messageOf(error) });
  };
  server.on('request', (incoming, outgoing) => {
    exchangeHttp1(deps, incoming, outgoing).catch(report);
  });
  server.on('upgrade', (incoming: IncomingMessage, socket: Duplex, head: Uint8Array) => {
    exchangeUpgrade(deps, incoming, socket, head).catch(report);
  });
  server.on('clientError', (_error, socket: Duplex) => {
    // The parser reports each further part of a bad request.
    if (socket.writableEnded) return;
    if (socket.writable) socket.write('HTTP/1.1 400 Bad Request\r\nConnection: close\r\nContent-Length: 0\r\n\r\n');
    closeGently(socket);
  });
  // Node would answer a failed handshake like a bad request.
  server.removeAllListeners('tlsClientError');
  server.on('tlsClientError', (_error, socket) => socket.destroy());
}

/** All sockets, also those in the TLS handshake: the server closes only after them. */
function trackSockets(server: Server): Set<Socket> {
  const sockets = new Set<Socket>();
  server.on('connection', (socket: Socket) => {
    sockets.add(socket);
    socket.once('close', () => sockets.delete(socket));
  });
  return sockets;
}

/** All nodes connect at once after a restart. Node's default is 511. */
const backlog = 4096;

function listen(server: Server, address: ListenAddress): Promise<void> {
  return new Promise((resolve, reject) => {
    const failed = (error: Error): void => {
      reject(
        new CodedError(
          'listen-failed',
          `listen on ${address.host}:${address.port}: ${error.message}. Free the address or choose another.`,
          {
            cause: error,
          },
        ),
      );
    };
    server.once('error', failed);
    server.listen({ host: address.host, port: address.port, reusePort: address.reusePort ?? false, backlog }, () => {
      server.off('error', failed);
      resolve();
    });
  });
}

async function closeListener(
  server: Server,
  sockets: ReadonlySet<Socket>,
  connections: ReadonlySet<Http2Connection>,
  graceMs: number,
): Promise<void> {
  const closed = new Promise<void>((resolve) => server.close(() => resolve()));
  for (const connection of connections) connection.drain();
  const cut = setTimeout(
    () => {
      for (const socket of sockets) socket.destroy();
    },
    graceMs && graceMs + sockets.size,
  );
  await closed;
  clearTimeout(cut);
}
