import { once } from 'node:events';
import { type AddressInfo, createServer as createPlainServer, type Server, type Socket } from 'node:net';
import { createServer } from 'node:tls';
import { type CurrentTls, currentTls, keepCurrent, trustAnchors } from '@trireme/adapter-system';
import { type Bytes, CodedError, invariant, messageOf } from '@trireme/base';
import type { Logger, PeerTransport, Timer, Timers } from '@trireme/ports';
import type { PeerGreeting } from './greeting.ts';
import type { PeerTls } from './identity.ts';
import { createIncoming } from './incoming.ts';
import { checkMs, Outgoing, type OutgoingLimits, type PeerTraffic } from './outgoing.ts';

export interface TlsPeerTransportOptions {
  readonly id: bigint;
  readonly listen: { readonly host: string; readonly port: number };
  /** Without it, connections are plain and trust the network, and `greeting` is required. */
  readonly tls?: CurrentTls<PeerTls> | undefined;
  /** Identifies peers whose certificates do not name them. */
  readonly greeting?: PeerGreeting | undefined;
  readonly logger: Logger;
  readonly time: Timers;
  readonly traffic?: PeerTraffic | undefined;
  readonly limits?: Partial<OutgoingLimits & { readonly maxFrameBytes: number }>;
}

export interface TlsPeerTransport extends PeerTransport {
  readonly address: { readonly host: string; readonly port: number };
}

const defaultLimits = {
  maxQueueBytes: 64 << 20,
  minBackoffMs: 20,
  maxBackoffMs: 250,
  maxFrameBytes: 64 << 20,
};

/**
 * Messages between members over mutual TLS. Each member opens one connection to every other for the messages that it sends.
 * Both ends verify the other's certificate against the members' CA, and read the member id from it or from the greeting.
 */
export async function createTlsPeerTransport(options: TlsPeerTransportOptions): Promise<TlsPeerTransport> {
  const { tls, greeting, logger, time: timers, listen, traffic } = options;
  invariant(
    (tls && currentTls(tls).ca !== undefined) || greeting,
    'start the peer transport: members need certificates of one CA, or greetings',
  );
  const limits = { ...defaultLimits, ...options.limits };
  const outgoing = new Map<bigint, Outgoing>();
  let handler: (from: bigint, message: Bytes) => void = () => undefined;
  let connected: (from: bigint, host: string) => void = () => undefined;
  let disconnected: (from: bigint) => void = () => undefined;
  const ownGreeting = greeting && { cluster: greeting.cluster, from: options.id };
  const deps = { timers, logger, tls, greeting: ownGreeting, traffic };

  const incoming = createIncoming(
    { id: options.id, greeting, logger, timers, maxFrameBytes: limits.maxFrameBytes },
    {
      connected(from, host) {
        if (host) connected(from, host);
        outgoing.get(from)?.reachable();
      },
      received(from, frame) {
        outgoing.get(from)?.heard();
        traffic?.received(from, frame.length);
        handler(from, frame);
      },
      disconnected: (from) => disconnected(from),
    },
  );
  const server = tls
    ? createTlsServer(tls, logger, incoming.accept)
    : createPlainServer(socketOptions, incoming.accept);
  const closeServer = trackConnections(server);
  const address = await listenOn(server, listen);
  const check = (): void => {
    checking = outgoing.size > 0 ? timers.after(checkMs, check) : undefined;
    for (const peer of outgoing.values()) peer.check();
  };
  /** Undefined while this member has no peers. */
  let checking: Timer | undefined;

  return {
    address,
    send(to, message) {
      outgoing.get(to)?.send(message);
    },
    onMessage(next) {
      handler = next;
    },
    onConnect(next) {
      connected = next;
    },
    onDisconnect(next) {
      disconnected = next;
    },
    setPeers(peers) {
      const others = peers.filter(({ id }) => id !== options.id);
      const wanted = new Map(others.map(({ id, url, moreUrls = [] }) => [id, [...new Set([url, ...moreUrls])]]));
      for (const [id, known] of outgoing) {
        const urls = wanted.get(id);
        if (urls) {
          known.setUrls(urls);
          continue;
        }
        known.close();
        outgoing.delete(id);
      }
      for (const [id, urls] of wanted)
        if (!outgoing.has(id)) outgoing.set(id, new Outgoing(deps, { id, urls }, limits));
      checking ??= timers.after(checkMs, check);
    },
    async close() {
      handler = () => undefined;
      disconnected = () => undefined;
      checking?.cancel();
      incoming.close();
      for (const peer of outgoing.values()) peer.close();
      outgoing.clear();
      await closeServer();
    },
  };
}

const socketOptions = { noDelay: true, keepAlive: true, keepAliveInitialDelay: 5_000 } as const;

function createTlsServer(tls: CurrentTls<PeerTls>, logger: Logger, take: (socket: Socket) => void): Server {
  const contextOf = ({ ca, cert, key }: PeerTls) =>
    ({ ...trustAnchors(ca), cert, key, minVersion: 'TLSv1.3' }) as const;
  const first = currentTls(tls);
  const proof = { requestCert: first.ca !== undefined, rejectUnauthorized: first.ca !== undefined };
  const server = createServer({ ...socketOptions, ...proof, ...contextOf(first) }, take);
  keepCurrent(server, tls, contextOf);
  server.on('tlsClientError', (error) => {
    logger.log('debug', 'refused a connection in the TLS handshake', { error: error.message });
  });
  return server;
}

async function listenOn(server: Server, { host, port }: TlsPeerTransportOptions['listen']) {
  await once(server.listen(port, host), 'listening').catch((cause) => {
    const message = `listen for peers on ${host}:${port}: ${messageOf(cause)}. Choose another port.`;
    throw new CodedError('listen-failed', message, { cause });
  });
  return { host, port: (server.address() as AddressInfo).port };
}

/** Returns a function that closes the server with all its connections, also those that are still in the TLS handshake. */
function trackConnections(server: Server): () => Promise<void> {
  const sockets = new Set<Socket>();
  server.on('connection', (socket: Socket) => {
    sockets.add(socket);
    socket.on('close', () => sockets.delete(socket));
  });
  return () =>
    new Promise((resolve) => {
      server.close(() => resolve());
      for (const socket of sockets) socket.destroy();
    });
}
