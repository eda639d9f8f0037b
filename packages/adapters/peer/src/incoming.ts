import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { type Bytes, utf8 } from '@trireme/base';
import type { Logger, Timer, Timers } from '@trireme/ports';
import { createFrameReader, framed } from './frames.ts';
import { decodeOpening, type Opening, type PeerGreeting } from './greeting.ts';
import { memberOf } from './identity.ts';

/** The connections that other members open. Each is identified by its certificate or its greeting. */
export interface Incoming {
  accept(socket: Socket): void;
  close(): void;
}

export interface IncomingOptions {
  /** The id of this member. */
  readonly id: bigint;
  readonly greeting: PeerGreeting | undefined;
  readonly logger: Logger;
  readonly timers: Timers;
  readonly maxFrameBytes: number;
}

export interface PeerEvents {
  connected(from: bigint, host: string): void;
  received(from: bigint, frame: Bytes): void;
  disconnected(from: bigint): void;
}

const greetingTimeoutMs = 10_000;
/** At most one refusal per address and minute is logged as a warning. */
const rememberRefusalsMs = 60_000;

export function createIncoming(options: IncomingOptions, peers: PeerEvents): Incoming {
  const { id, greeting, logger, timers, maxFrameBytes } = options;
  const connections = new Map<bigint, Socket>();
  let forgetting: Timer | undefined;
  const refused = new Set<string | undefined>();
  const refuse = (socket: Socket, why: string): void => {
    const { remoteAddress: address } = socket;
    // A refused peer retries often, so only its first refusal is a warning.
    logger.log(refused.has(address) ? 'debug' : 'warn', `refused a connection: ${why}`, { address });
    if (refused.size === 0) forgetting = timers.after(rememberRefusalsMs, () => refused.clear());
    refused.add(address);
    socket.destroy();
  };

  /** Returns the member that sent the opening. Undefined if it was refused, or was a question, which gets its answer. */
  const identify = (socket: Socket, frame: Bytes): bigint | undefined => {
    const opening = decodeOpening(frame);
    if (opening?.type === 'question') {
      const ended = (): void => void socket.end();
      greeting?.answer?.(opening.question).then((answer) => {
        if (answer !== undefined) socket.write(framed(utf8(answer)));
        ended();
      }, ended);
      return undefined;
    }
    const wrong = refusalOf(options, opening);
    if (wrong) refuse(socket, wrong);
    return wrong ? undefined : opening?.from;
  };

  const admit = (from: bigint, socket: Socket): void => {
    // A member opens a new connection only after it has given up the old one.
    connections.get(from)?.destroy();
    connections.set(from, socket);
    peers.connected(from, socket.remoteAddress?.replace(/^::ffff:/, '') ?? '');
    socket.on('close', () => {
      if (connections.get(from) !== socket) return;
      connections.delete(from);
      peers.disconnected(from);
    });
  };

  const accept = (socket: Socket): void => {
    socket.on('error', (error) => logger.log('debug', 'a peer connection failed', { error: error.message }));
    let from = greeting || !(socket instanceof TLSSocket) ? undefined : memberOf(socket.getPeerCertificate());
    if (from !== undefined && from !== id) admit(from, socket);
    else if (!greeting) {
      refuse(socket, 'its certificate does not name another member');
      return;
    }
    const silent = greeting && timers.after(greetingTimeoutMs, () => from === undefined && socket.destroy());
    socket.on('close', () => silent?.cancel());
    const reader = createFrameReader(maxFrameBytes, (frame) => {
      if (from !== undefined) {
        if (connections.get(from) !== socket) return;
        peers.received(from, frame);
        return;
      }
      from = identify(socket, frame);
      if (from !== undefined) admit(from, socket);
    });
    socket.on('data', (chunk: Buffer) => {
      if (reader.push(chunk)) return;
      logger.log('warn', 'closed a connection: a peer sent a frame over the limit', { peer: String(from) });
      socket.destroy();
    });
  };

  return {
    accept,
    close: () => forgetting?.cancel(),
  };
}

function refusalOf(
  { id, greeting }: IncomingOptions,
  opening: Exclude<Opening, { type: 'question' }> | undefined,
): string | undefined {
  if (!opening) return 'it sent no valid greeting';
  if (opening.cluster !== greeting?.cluster) return `it belongs to another cluster, ${opening.cluster}`;
  if (opening.to !== id) return `it expects member ${opening.to}, and this is member ${id}`;
  return opening.from === id ? "it claims this member's own id" : undefined;
}
