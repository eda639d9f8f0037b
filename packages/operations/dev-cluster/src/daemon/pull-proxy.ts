import { createHmac, hash, timingSafeEqual } from 'node:crypto';
import { createServer, type Server } from 'node:http';
import { hasCode, messageOf } from '@trireme/base';
import type { ClusterSecrets } from '@trireme/membership';
import type { Logger } from '@trireme/ports';
import { splice } from '../link/sockets.ts';
import type { RegistryDialer } from './registry-dialer.ts';

const maxTunnels = 256;
const user = 'node';

export interface PullProxyOptions {
  readonly host: string;
  readonly port: number;
  readonly password: string;
  readonly dial: RegistryDialer;
  readonly logger: Logger;
}

/**
 * The password of the cluster's nodes for the pull proxy. It is derived from a secret that nodes do not have, and never changes,
 * because a containerd outlives the keeper.
 */
export function pullProxyPassword({
  agentSecret,
  sealingKey,
}: Pick<ClusterSecrets, 'agentSecret' | 'sealingKey'>): string {
  return createHmac('sha256', agentSecret ?? sealingKey)
    .update('pull proxy')
    .digest('base64url');
}

export function pullProxyUrl(host: string, port: number, password: string): string {
  return `http://${user}:${password}@${host}:${port}`;
}

/**
 * Starts an HTTP CONNECT proxy on the host's side of the node network, through which nodes without a route to the outside pull
 * images. Pods can reach that address too, so the proxy asks for a password.
 */
export async function startPullProxy({ host, port, password, dial, logger }: PullProxyOptions): Promise<Server> {
  let tunnels = 0;
  const wanted = digest(`Basic ${Buffer.from(`${user}:${password}`).toString('base64')}`);
  const server = createServer((_, response) => {
    response.writeHead(405, { connection: 'close' }).end('Only CONNECT is served here.\n');
  });
  server.on('connect', (request, client, head) => {
    client.on('error', () => client.destroy());
    const refuse = (status: string, header = ''): void => {
      if (!client.destroyed) client.end(`HTTP/1.1 ${status}\r\n${header}connection: close\r\n\r\n`);
    };
    if (!timingSafeEqual(digest(request.headers['proxy-authorization'] ?? ''), wanted)) {
      refuse('407 Proxy Authentication Required', 'proxy-authenticate: Basic realm="image pulls"\r\n');
      return;
    }
    const match = /^([\w.-]+|\[[\da-fA-F:]+\]):(\d{1,5})$/.exec(request.url ?? '');
    const [target, targetPort] = [match?.[1]?.replaceAll(/[[\]]/g, ''), Number(match?.[2])];
    if (!target || targetPort > 65535 || tunnels >= maxTunnels) {
      refuse('403 Forbidden');
      return;
    }
    tunnels += 1;
    dial(target, targetPort).then(
      (upstream) => {
        upstream.once('close', () => {
          tunnels -= 1;
        });
        if (!client.destroyed) client.write('HTTP/1.1 200 Connection Established\r\n\r\n');
        if (head.length > 0) upstream.write(head);
        splice(client, upstream);
      },
      (error: unknown) => {
        tunnels -= 1;
        logger.log('warn', 'cannot reach an image registry', { target: request.url, why: messageOf(error) });
        refuse(refusalOf(error));
      },
    );
  });
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject);
    server.listen(port, host, resolve);
  });
  return server;
}

/** The status line of a refusal. containerd shows its text in the events of the pod. */
function refusalOf(error: unknown): string {
  if (hasCode(error, 'egress-off')) return '403 images from outside are refused because egress of this cluster is off';
  return hasCode(error, 'refused-target') ? '403 Forbidden' : '502 Bad Gateway';
}

/** Hashes a text to a fixed length, as timingSafeEqual needs it. */
function digest(text: string): Buffer {
  return hash('sha256', text, 'buffer');
}
