import { once } from 'node:events';
import { createServer, type Server } from 'node:net';
import { pipeline } from 'node:stream';
import { connectThrough } from '@trireme/adapter-http';
import { hostPort, messageOf } from '@trireme/base';
import type { Logger } from '@trireme/ports';
import type { LoopbackAddress } from '@trireme/registries';

/** Ports on the loopback of a node that lead to the same ports on the loopback of its machine. */
export interface LoopbackRelays {
  /** Opens these ports and closes all others. Returns what could not be opened. */
  keep(addresses: readonly LoopbackAddress[]): Promise<readonly string[]>;
}

/**
 * For a node of `up`, which has a network namespace of its own. containerd never uses a proxy for loopback, so each connection is
 * passed to `proxy` here.
 */
export function createLoopbackRelays(proxy: URL, logger: Logger): LoopbackRelays {
  const servers = new Map<string, Server>();
  const open = async ({ host, port }: LoopbackAddress): Promise<Server> => {
    const server = createServer((client) => {
      client.on('error', () => client.destroy());
      connectThrough(proxy, host, port).then(
        (upstream) => pipeline(client, upstream, client, () => undefined),
        (error: unknown) => {
          logger.log('warn', "cannot reach a registry on the machine's loopback", { port, error: messageOf(error) });
          client.resetAndDestroy();
        },
      );
    });
    await once(server.listen(port, listenHost(host)), 'listening');
    return server;
  };
  return {
    async keep(addresses) {
      const wanted = new Map(addresses.map((each) => [hostPort(listenHost(each.host), each.port), each]));
      for (const [key, server] of servers) if (!wanted.has(key) && servers.delete(key)) server.close();
      const problems: string[] = [];
      for (const [key, address] of wanted) {
        try {
          if (!servers.has(key)) servers.set(key, await open(address));
        } catch (error) {
          problems.push(`${key} does not lead to the machine's loopback: ${messageOf(error)}`);
        }
      }
      return problems;
    },
  };
}

function listenHost(host: string): string {
  return host === 'localhost' ? '127.0.0.1' : host;
}
