import type { Server } from 'node:https';
import type { Socket } from 'node:net';

/**
 * The limits for one turn of the event loop. A handshake takes a millisecond, half of which is spent when the client's
 * answer arrives.
 */
const perTurn = { most: 8, holdMs: 5 };
/** The time limit for the first bytes of a client, and again for the rest of its handshake. */
export const handshakeTimeoutMs = 10_000;
/** The most handshakes in progress, because many clients can answer in the same turn. */
const mostAtOnce = 16;
/** A handshake that takes longer no longer counts, so that silent clients do not keep others waiting. */
const patience = { longestMs: 1000, shortestMs: 10 };

/**
 * Delays the handshakes of connections that arrive together. Otherwise the server would answer no open connection until it has
 * computed all of them. Call it after the other listeners of the server were added.
 */
export function paceHandshakes(server: Server): void {
  const begin = server.listeners('connection') as ((socket: Socket) => void)[];
  const waiting: Socket[] = [];
  /** A timer for each handshake in progress, the oldest first. */
  const running: NodeJS.Timeout[] = [];
  let patienceMs = patience.longestMs;
  let isScheduled = false;
  const beginNext = (): void => {
    const socket = running.length < mostAtOnce ? waiting.shift() : undefined;
    if (!socket || socket.destroyed) return;
    running.push(setTimeout(end, patienceMs, 0.5).unref());
    for (const listener of begin) listener.call(server, socket);
  };
  const schedule = (): void => {
    if (isScheduled || waiting.length === 0 || running.length >= mostAtOnce) return;
    isScheduled = true;
    let startedMs: number | undefined;
    // Node computes a handshake after the callback that begins it, so each has a callback of its own.
    for (let i = 0; i < perTurn.most; i++)
      setImmediate(() => {
        startedMs ??= performance.now();
        if (performance.now() - startedMs < perTurn.holdMs) beginNext();
      });
    setImmediate(() => {
      isScheduled = false;
      schedule();
    });
  };
  /** Only the number of handshakes in progress matters, so each end removes the oldest. */
  const end = (patienceFactor: number): void => {
    clearTimeout(running.shift());
    patienceMs = Math.min(patience.longestMs, Math.max(patience.shortestMs, patienceMs * patienceFactor));
    schedule();
  };
  server.removeAllListeners('connection');
  server.on('connection', (socket: Socket) => {
    const silence = setTimeout(() => socket.destroy(), handshakeTimeoutMs).unref();
    // A client can leave before its turn.
    socket.on('error', () => clearTimeout(silence));
    // Node sizes the read buffer of a TLS connection by the bytes that have arrived. Without any, it takes 64 kB.
    socket.once('readable', () => {
      clearTimeout(silence);
      if (socket.readableLength === 0) socket.destroy();
      else waiting.push(socket);
      schedule();
    });
  });
  server.on('secureConnection', () => end(2));
  server.on('tlsClientError', () => end(1));
}
