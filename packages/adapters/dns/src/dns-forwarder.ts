import { randomFillSync } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { connect, isIPv6 } from 'node:net';
import { createSystemTime } from '@trireme/adapter-system';
import { withTimeout } from '@trireme/async';
import { CodedError, createDeferred, type Deferred, hostPort, messageOf } from '@trireme/base';
import type { DnsForwarder, DnsTransport, Logger } from '@trireme/ports';
import { createFrameReader, frameOf } from './tcp-frames.ts';

export interface Upstream {
  readonly host: string;
  /** Default 53. */
  readonly port?: number | undefined;
}

export interface DnsForwarderOptions {
  /**
   * Servers in order of preference: each is asked if the one before it fails. A server that has failed comes last until it
   * answers again. A function is called for each query.
   */
  readonly upstreams: readonly Upstream[] | (() => Promise<readonly Upstream[]>);
  readonly logger: Logger;
  /** The time limit for each server. Default 2000. */
  readonly timeoutMs?: number | undefined;
  /** The maximum number of concurrent queries, each of which uses a socket. Further ones are refused. Default 1000. */
  readonly maxConcurrent?: number | undefined;
}

/** Implements `DnsForwarder` with sockets. Each query has a random source port and id, which make answers hard to forge. */
export function createDnsForwarder(options: DnsForwarderOptions): DnsForwarder {
  const { logger, timeoutMs = 2000, maxConcurrent = 1000 } = options;
  let running = 0;
  // Servers that failed while another one answered. If all fail, the cause may be the name in the query.
  const down = new Map<string, { isChecking: boolean }>();
  const askAny: DnsForwarder['forward'] = async (message, transport, chosen) => {
    const upstreams =
      chosen ?? (typeof options.upstreams === 'function' ? await options.upstreams() : options.upstreams);
    const servers = upstreams.map(({ host, port = 53 }) => ({
      key: `${transport} ${hostPort(host, port)}`,
      ask: () => ask(senders[transport], message, host, port, timeoutMs),
    }));
    // Only the first server may know private names, so it must return soon. No client waits for its check.
    for (const { key, ask } of servers) {
      const state = down.get(key);
      if (!state || state.isChecking) continue;
      state.isChecking = true;
      ask().then(
        () => down.delete(key),
        () => Object.assign(state, { isChecking: false }),
      );
    }
    const failed: string[] = [];
    for (const { key, ask } of servers.toSorted((a, b) => Number(down.has(a.key)) - Number(down.has(b.key)))) {
      try {
        const answer = await ask();
        down.delete(key);
        for (const each of failed) if (!down.has(each)) down.set(each, { isChecking: false });
        return answer;
      } catch (error) {
        failed.push(key);
        logger.log('debug', 'a DNS upstream did not answer', { server: key, error: messageOf(error) });
      }
    }
    const why =
      upstreams.length === 0 ? 'this machine has no DNS server' : `none of ${upstreams.length} upstreams answered`;
    throw new CodedError('dns-no-upstream', `forward a DNS query: ${why}`);
  };
  return {
    async forward(message, transport, servers) {
      if (running >= maxConcurrent)
        throw new CodedError('dns-busy', `forward a DNS query: ${maxConcurrent} others are running`);
      running++;
      try {
        // Use a random id. A client that knows the id could forge an answer, which a cache would then give to other clients.
        const answer = await askAny(randomFillSync(new Uint8Array(message), 0, 2), transport, servers);
        answer.set(message.subarray(0, 2));
        return answer;
      } finally {
        running--;
      }
    },
  };
}

/** Sends the query and settles `answer`. Returns a function that closes the socket. */
type Send = (message: Uint8Array, host: string, port: number, answer: Deferred<Uint8Array>) => () => void;

const senders: Readonly<Record<DnsTransport, Send>> = {
  udp(message, host, port, { resolve, reject }) {
    const socket = createSocket({ type: isIPv6(host) ? 'udp6' : 'udp4' });
    socket.on('error', reject);
    socket.on('message', (answer) => {
      if (isAnswerTo(message, answer)) resolve(answer);
    });
    // A connected socket receives datagrams from this address only.
    socket.connect(port, host, () => socket.send(message));
    return () => void socket.removeAllListeners('connect').close();
  },
  tcp(message, host, port, { resolve, reject }) {
    const reader = createFrameReader();
    const socket = connect({ host, port }, () => socket.write(frameOf(message)));
    socket.on('error', reject);
    socket.on('end', () => reject(new Error('the connection ended without an answer')));
    socket.on('data', (chunk: Buffer) => {
      const answer = reader.push(chunk).find((candidate) => isAnswerTo(message, candidate));
      if (answer) resolve(answer);
    });
    return () => void socket.destroy();
  },
};

const time = createSystemTime();

async function ask(send: Send, message: Uint8Array, host: string, port: number, limitMs: number): Promise<Uint8Array> {
  const answer = createDeferred<Uint8Array>();
  const close = send(message, host, port, answer);
  return await withTimeout(time, limitMs, answer.promise, () => {
    throw new Error(`no answer from ${host}:${port} within ${limitMs} ms`);
  }).finally(close);
}

function isAnswerTo(query: Uint8Array, answer: Uint8Array): boolean {
  return answer.length >= 12 && answer[0] === query[0] && answer[1] === query[1];
}
