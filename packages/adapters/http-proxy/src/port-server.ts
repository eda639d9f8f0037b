import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import type { Destination } from '@trireme/http-routing';
import { type ServerConnection, serveSocket } from '@trireme/http2';
import type { ClientHandshake } from './access/client-certificate.ts';
import type { ClientPlace, RequestHandler } from './client/client-stream.ts';
import { Http1Connection, type Http1ServerContext } from './client/http1-connection.ts';
import { Http2ClientStream } from './client/http2-stream.ts';
import type { Deadlines, Limited } from './deadlines.ts';
import { limits } from './limits.ts';
import { forwardConnection } from './streams/forward-connection.ts';
import type { StreamContext } from './streams/stream-backend.ts';
import { createTlsAcceptor, type TlsContext } from './tls-acceptor.ts';

export interface PortServerContext extends RequestHandler, TlsContext, StreamContext {
  readonly deadlines: Deadlines;
  /** The public port, which clients see. */
  readonly port: number;
  readonly usesTls: boolean;
  /** Other threads listen on the same port. */
  readonly isShared: boolean;
}

export interface PortServer {
  /** The number of clients that are connected. With TLS, a client counts after its handshake. */
  openConnections(): number;
  /** Must be called when the routing has changed. */
  refresh(): Promise<void>;
  /** Stops listening at once, and closes all connections after their requests or after `limits.drainMs`. */
  close(): Promise<void>;
}

const http2Options = {
  streamWindowBytes: 256 * 1024,
  connectionWindowBytes: 1024 * 1024,
  maxConcurrentStreams: 250,
  maxHeaderListBytes: limits.headBytes,
  maxHeldBytes: 16 * 1024 * 1024,
  idleMs: limits.idleClientMs,
  discardMs: limits.discardMs,
};

/** Rejects if the address is taken. */
export async function listenOn(host: string, nodePort: number, context: PortServerContext): Promise<PortServer> {
  const sockets = new Set<Socket>();
  const connections = new Map<Socket, { drain(): void }>();
  const http1 = {
    isDraining: false,
    onRequest: context.onRequest,
    onRefusal: context.onRefusal,
    onHttp2(socket: Socket, place: ClientPlace, received: Buffer): void {
      const connection = serveHttp2(socket, place, context);
      connections.set(socket, connection);
      connection.read(received);
    },
  };
  const serve = (socket: Socket, isHttp2: boolean, handshake?: ClientHandshake): void => {
    socket.setKeepAlive(true, limits.keepAliveMs);
    const scheme = context.usesTls ? 'https' : 'http';
    const address = (socket.remoteAddress ?? '').replace(/^::ffff:/, '');
    const serverName = ((socket as TLSSocket).servername || undefined)?.toLowerCase();
    const place: ClientPlace = { address, scheme, port: context.port, serverName, handshake };
    connections.set(
      socket,
      isHttp2 ? serveHttp2(socket, place, context) : serveHttp1(socket, place, context.deadlines, http1),
    );
  };
  const opened = (socket: Socket): void => {
    sockets.add(socket);
    socket.on('error', () => undefined);
    socket.once('close', () => {
      sockets.delete(socket);
      connections.delete(socket);
    });
  };
  const forward = (socket: Socket, destinations: readonly Destination[]): void => {
    if (!sockets.has(socket)) opened(socket);
    // Nothing tells whether a stream is between two requests.
    connections.set(socket, { drain: () => undefined });
    void forwardConnection(context, socket, destinations);
  };
  const tls = context.usesTls
    ? createTlsAcceptor(
        context,
        (socket, handshake) => {
          opened(socket);
          serve(socket, socket.alpnProtocol === 'h2', handshake);
        },
        forward,
      )
    : undefined;
  const server = createServer({ noDelay: true }, (socket) => {
    opened(socket);
    const { stream } = context.routing();
    if (stream) forward(socket, stream.destinations);
    else if (tls) tls.accept(socket);
    else serve(socket, false);
  });
  server.maxConnections = limits.connections;
  const refresh = async (): Promise<void> => await tls?.refresh();
  await refresh();
  await once(server.listen({ host, port: nodePort, reusePort: context.isShared }), 'listening');
  return {
    openConnections: () => connections.size,
    refresh,
    async close() {
      http1.isDraining = true;
      const closed = new Promise<void>((resolve) => server.close(() => resolve()));
      for (const connection of [...connections.values()]) connection.drain();
      const limit = setTimeout(() => {
        for (const socket of sockets) socket.destroy();
      }, limits.drainMs);
      await closed;
      clearTimeout(limit);
    },
  };
}

function serveHttp1(
  socket: Socket,
  place: ClientPlace,
  deadlines: Deadlines,
  server: Http1ServerContext,
): Http1Connection {
  const connection = new Http1Connection(socket, place, server);
  deadlines.add(connection);
  socket.once('close', () => deadlines.delete(connection));
  return connection;
}

function serveHttp2(socket: Socket, place: ClientPlace, context: PortServerContext): ServerConnection {
  const { deadlines, onRequest, onRefusal } = context;
  const firstRequest: Limited = {
    deadlineMs: performance.now() + limits.requestHeadMs,
    expire() {
      deadlines.delete(firstRequest);
      connection.drain();
    },
  };
  const connection = serveSocket(socket, http2Options, {
    onRequest(stream) {
      deadlines.delete(firstRequest);
      return new Http2ClientStream(stream, { place, deadlines, onRequest, onRefusal });
    },
    onSettings: () => undefined,
    onPing: () => undefined,
    onPong: () => undefined,
    onClose: () => deadlines.delete(firstRequest),
  });
  deadlines.add(firstRequest);
  return connection;
}
