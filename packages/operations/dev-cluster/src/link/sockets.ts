import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { isInRanges } from '@trireme/adapter-system';

const connectTimeoutMs = 10_000;
const socketOptions = { allowHalfOpen: true, noDelay: true };

/** Copies bytes in both directions. When one side closes, its last bytes still reach the other. */
export function splice(one: Duplex, other: Duplex): void {
  const carry = (from: Duplex, to: Duplex): void => {
    from.on('error', () => from.destroy());
    from.once('close', () => {
      if (!from.readableEnded || to.writableFinished) to.destroy();
      else to.once('finish', () => to.destroy());
    });
    from.pipe(to);
    if (from.destroyed) to.destroy();
  };
  carry(one, other);
  carry(other, one);
}

export async function dial(host: string, port: number): Promise<Socket> {
  const socket = connect({ host, port, ...socketOptions });
  const timer = setTimeout(() => socket.destroy(new Error(`connect to ${host}:${port}: no answer`)), connectTimeoutMs);
  await once(socket, 'connect').finally(() => clearTimeout(timer));
  return socket;
}

/** True if a program accepts connections at this port of the loopback. */
export function isAnswering(port: number): Promise<boolean> {
  return dial('127.0.0.1', port).then(
    (socket) => Boolean(socket.destroy()),
    () => false,
  );
}

/** Listens, and joins each client with a connection of `open`. A client is reset if that fails, or if it is outside `clientRanges`. */
export async function forward(
  host: string,
  port: number,
  open: () => Promise<Duplex>,
  clientRanges?: readonly string[],
): Promise<Server> {
  const server = createServer(socketOptions, (client) => {
    client.on('error', () => client.destroy());
    if (clientRanges && !isInRanges(client.remoteAddress ?? '', clientRanges)) return void client.resetAndDestroy();
    open().then(
      (other) => splice(client, other),
      () => client.destroyed || client.resetAndDestroy(),
    );
  });
  await once(server.listen(port, host), 'listening');
  // Without free descriptors, one client fails.
  return server.on('error', () => undefined);
}
