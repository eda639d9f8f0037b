import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import type { Logger } from '@trireme/ports';
import type { Listener, ListenerDeps } from './listener.ts';
import { createFrameReader, frameOf } from './tcp-frames.ts';

// Limits how long idle clients can hold sockets. RFC 7766 section 6.2.3 leaves the value to the server.
const idleLimitMs = 10_000;
const maxConnections = 256;
/** The maximum number of concurrent queries of one connection. Its socket is paused at this number. */
const maxPipelined = 64;

/** Answers each query of a connection when its answer is ready, in any order (RFC 7766 section 7). */
export async function listenTcp(deps: ListenerDeps, host: string, port: number): Promise<Listener> {
  const { answer, logger, isClient = () => true } = deps;
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    if (!isClient(socket.remoteAddress ?? '')) {
      socket.destroy();
      return;
    }
    sockets.add(socket);
    socket.on('close', () => sockets.delete(socket));
    serve(socket, answer, logger);
  });
  server.maxConnections = maxConnections;
  await once(server.listen(port, host), 'listening');
  server.on('error', (error) => logger.log('warn', 'error in the DNS server for TCP', { error: error.message }));
  const address = server.address();
  return {
    port: typeof address === 'object' && address ? address.port : port,
    close: () =>
      new Promise((closed) => {
        server.close(() => closed());
        for (const socket of sockets) socket.destroy();
      }),
  };
}

function serve(socket: Socket, answer: ListenerDeps['answer'], logger: Logger): void {
  const reader = createFrameReader();
  let pending = 0;
  const reply = async (message: Uint8Array): Promise<void> => {
    pending++;
    if (pending >= maxPipelined) socket.pause();
    try {
      const response = await answer(message, 'tcp', socket.remoteAddress);
      if (response.length > 0 && socket.writable) socket.write(frameOf(response));
    } catch (error) {
      logger.log('error', 'could not answer a DNS query over TCP', { error: String(error) });
    }
    pending--;
    if (pending === 0) socket.resume();
  };
  socket.setTimeout(idleLimitMs, () => socket.destroy());
  socket.on('error', () => socket.destroy());
  socket.on('data', (chunk: Buffer) => {
    for (const message of reader.push(chunk)) void reply(message);
  });
}
