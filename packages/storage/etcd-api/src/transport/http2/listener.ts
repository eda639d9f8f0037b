import { createServer as createPlainServer, type Server, type Socket } from 'node:net';
import { createServer as createTlsServer, type SecureContextOptions, type TLSSocket } from 'node:tls';
import { type CurrentTls, currentTls, keepCurrent, trustAnchors } from '@trireme/adapter-system';
import { urlHost } from '@trireme/base';
import type { AcceptCall, AcceptPlainCall } from '../http-call.ts';
import { createHttp1Server } from '../http1/http1-server.ts';
import { type Connection, type ConnectionLimits, createConnection } from './http2-connection.ts';

const preface = 'PRI';

/** All values are PEM. With `clientCa`, clients need a certificate from this CA. */
export interface EtcdServerTls {
  readonly cert: string;
  readonly key: string;
  readonly clientCa?: string | undefined;
}

/** `insecure` disables TLS for this address only. */
export type ListenAddress = {
  readonly insecure?: boolean | undefined;
} & (
  | {
      readonly host: string;
      /** 0 for a free port. */
      readonly port: number;
    }
  | { readonly socketPath: string }
);

export interface ListenerOptions {
  readonly accept: AcceptCall;
  /** Receives requests by HTTP/1.1. */
  readonly acceptPlain: AcceptPlainCall;
  readonly tls: CurrentTls<EtcdServerTls> | undefined;
  readonly limits: ConnectionLimits;
}

export interface Listener {
  readonly url: string;
  /** Stops listening, asks clients to leave, and disconnects the remaining ones after `graceMs`. */
  close(graceMs: number): Promise<void>;
}

/** Serves HTTP/2 and HTTP/1.1 at an address. */
export async function openListener(address: ListenAddress, options: ListenerOptions): Promise<Listener> {
  const tls = address.insecure ? undefined : options.tls;
  const connections = new Set<Connection>();
  const http1 = createHttp1Server(options.acceptPlain, options.limits.handshakeTimeoutMs);

  const serve = (socket: Socket): void => {
    const connection = createConnection(socket, options.accept, options.limits, () => connections.delete(connection));
    connections.add(connection);
  };

  const server = tls
    ? secureServer(tls, options.limits, (socket) =>
        socket.alpnProtocol === 'h2' ? serve(socket) : http1.serve(socket),
      )
    : createPlainServer({ noDelay: true }, (socket) =>
        sniffPreface(socket, options.limits.handshakeTimeoutMs, { http2: serve, http1: http1.serve }),
      );
  const sockets = new Set<Socket>();
  server.on('connection', (socket: Socket) => {
    sockets.add(socket);
    socket.once('close', () => sockets.delete(socket));
  });
  const url = await listen(server, address, tls ? 'https' : 'http');
  return {
    url,
    async close(graceMs) {
      const closed = new Promise((resolve) => server.close(resolve));
      for (const connection of connections) connection.drain();
      http1.drain();
      const cut = setTimeout(() => {
        for (const connection of connections) connection.destroy();
        for (const socket of sockets) socket.destroy();
      }, graceMs);
      await closed;
      clearTimeout(cut);
      http1.close();
    },
  };
}

function contextOf({ cert, key, clientCa }: EtcdServerTls): SecureContextOptions {
  return { cert, key, ...trustAnchors(clientCa), minVersion: 'TLSv1.2' };
}

function secureServer(
  tls: CurrentTls<EtcdServerTls>,
  limits: ConnectionLimits,
  onSocket: (socket: TLSSocket) => void,
): Server {
  const first = currentTls(tls);
  const server = createTlsServer(
    {
      ...contextOf(first),
      requestCert: first.clientCa !== undefined,
      rejectUnauthorized: first.clientCa !== undefined,
      ALPNProtocols: ['h2', 'http/1.1'],
      handshakeTimeout: limits.handshakeTimeoutMs,
      noDelay: true,
    },
    (socket) => {
      socket.on('error', () => undefined);
      socket.disableRenegotiation();
      onSocket(socket);
    },
  );
  keepCurrent(server, tls, contextOf);
  // A refused client gets a TLS alert. That is no error of the server.
  server.on('tlsClientError', () => undefined);
  return server;
}

function listen(server: Server, address: ListenAddress, scheme: 'http' | 'https'): Promise<string> {
  const isPath = 'socketPath' in address;
  const name = isPath ? '' : urlHost(address.host);
  const where = isPath ? address.socketPath : `${name}:${address.port}`;
  return new Promise((resolve, reject) => {
    server.once('error', (error) =>
      reject(new Error(`listen at ${where}: ${error.message}. Choose another address.`, { cause: error })),
    );
    server.listen(isPath ? { path: address.socketPath } : { host: address.host, port: address.port }, () => {
      const bound = server.address();
      if (isPath || bound === null || typeof bound === 'string')
        resolve(`${scheme === 'https' ? 'unixs' : 'unix'}://${where}`);
      else resolve(`${scheme}://${name}:${bound.port}`);
    });
  });
}

/**
 * Detects the HTTP version from the first bytes: no method of HTTP/1.1 begins like the preface of HTTP/2. Returns the bytes to
 * the socket. Disconnects a client that sends nothing.
 */
function sniffPreface(
  socket: Socket,
  timeoutMs: number,
  to: { readonly http2: (socket: Socket) => void; readonly http1: (socket: Socket) => void },
): void {
  let heard: Buffer = Buffer.alloc(0);
  const timer = setTimeout(() => socket.destroy(), timeoutMs);
  const stop = (): void => {
    clearTimeout(timer);
    socket.off('data', listen);
    socket.off('close', stop);
  };
  const listen = (bytes: Buffer): void => {
    heard = heard.length === 0 ? bytes : Buffer.concat([heard, bytes]);
    const start = heard.toString('latin1', 0, preface.length);
    if (start.length < preface.length && preface.startsWith(start)) return;
    stop();
    socket.pause();
    socket.unshift(heard);
    if (start === preface) to.http2(socket);
    else to.http1(socket);
    socket.resume();
  };
  socket.on('error', () => undefined);
  socket.on('close', stop);
  socket.on('data', listen);
}
