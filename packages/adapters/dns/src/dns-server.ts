import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { isIPv6 } from 'node:net';
import { CodedError, messageOf } from '@trireme/base';
import type { Listener, ListenerDeps } from './listener.ts';
import { listenTcp } from './tcp-listener.ts';

export interface ListenAddress {
  /**
   * One address of the machine, never 0.0.0.0: a UDP socket on all addresses answers from the address of the outgoing
   * interface, and connection tracking cannot match that answer to a query for a cluster IP.
   */
  readonly host: string;
  /** 0 for a free port, which is the same for UDP and TCP. */
  readonly port: number;
}

export interface DnsServerOptions extends ListenerDeps {
  readonly listen: readonly ListenAddress[];
}

export interface DnsServer {
  /** Resolves when all addresses are open. Rejects with 'dns-listen-failed' if one fails, and closes the others. */
  start(): Promise<void>;
  /** Closes all sockets. Queries in progress get no answer. */
  stop(): Promise<void>;
  /** The open addresses, with the actual ports. */
  readonly addresses: readonly ListenAddress[];
}

export function createDnsServer(options: DnsServerOptions): DnsServer {
  const listeners: Listener[] = [];
  const addresses: ListenAddress[] = [];
  const stop = async (): Promise<void> => {
    addresses.length = 0;
    await Promise.all(listeners.splice(0).map((listener) => listener.close()));
  };
  return {
    addresses,
    stop,
    async start() {
      for (const { host, port } of options.listen) {
        try {
          const tcp = await listenTcp(options, host, port);
          listeners.push(tcp);
          listeners.push(await listenUdp(options, host, tcp.port));
          addresses.push({ host, port: tcp.port });
        } catch (error) {
          await stop();
          const reason = `${messageOf(error)}. See what else listens there (ss -lnup), or choose another port.`;
          throw new CodedError('dns-listen-failed', `listen for DNS on ${host}:${port}: ${reason}`, { cause: error });
        }
      }
    },
  };
}

/** Answers each datagram, which is one query, with one datagram. */
async function listenUdp(deps: ListenerDeps, host: string, port: number): Promise<Listener> {
  const { answer, logger, isClient = () => true } = deps;
  const socket = createSocket({ type: isIPv6(host) ? 'udp6' : 'udp4' });
  let open = true;
  const reply = async (message: Uint8Array, toPort: number, toAddress: string): Promise<void> => {
    try {
      const response = await answer(message, 'udp', toAddress);
      if (!open || response.length === 0) return;
      // Send errors are ignored: the client may have gone.
      socket.send(response, toPort, toAddress, () => undefined);
    } catch (error) {
      logger.log('error', 'could not answer a DNS query over UDP', { error: String(error) });
    }
  };
  socket.on('message', (message, from) => {
    if (isClient(from.address)) void reply(message, from.port, from.address);
  });
  await once(socket.bind(port, host), 'listening');
  socket.on('error', (error) => logger.log('warn', 'error in the DNS server for UDP', { error: error.message }));
  return {
    port: socket.address().port,
    close: () =>
      new Promise((closed) => {
        open = false;
        socket.close(() => closed());
      }),
  };
}
