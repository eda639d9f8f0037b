import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { type BackendTls, type Destination, servicePortKey } from '@trireme/http-routing';
import type { Endpoint } from '../backend/endpoint.ts';
import { endpointTls } from '../backend/endpoint-tls.ts';
import { joinSockets } from '../client/join-sockets.ts';
import { limits } from '../limits.ts';
import { chooseTarget, type StreamContext } from './stream-backend.ts';

/** Connects a client with an endpoint of one of the destinations. Closes the client if that fails. Never rejects. */
export async function forwardConnection(
  { backends, observer }: StreamContext,
  client: Socket,
  destinations: readonly Destination[],
): Promise<void> {
  // A client may send all that it has, and its end, before the endpoint answers.
  client.allowHalfOpen = true;
  const target = chooseTarget(destinations);
  const tried: Endpoint[] = [];
  while (target && !client.destroyed && tried.length < limits.attempts) {
    const endpoint = backends.at(target.backend).choose(tried);
    if (!endpoint) observer.onBackendError(servicePortKey(target.backend), 'no-endpoint');
    if (!endpoint || tried.includes(endpoint)) break;
    tried.push(endpoint);
    const socket = await open(endpoint, target.tls);
    if (socket) return join(client, socket, endpoint);
    endpoint.avoid();
    observer.onBackendError(servicePortKey(target.backend), 'refused');
  }
  client.destroy();
}

async function open({ address: { address, port, source } }: Endpoint, tls?: BackendTls): Promise<Socket | undefined> {
  const options = { host: address, port, ...(source && { localAddress: source }), allowHalfOpen: true };
  let socket: Socket | undefined;
  try {
    socket = tls ? connectTls({ ...options, ...endpointTls(tls) }) : connect(options);
    socket.on('error', () => undefined);
    await once(socket, tls ? 'secureConnect' : 'connect', { signal: AbortSignal.timeout(limits.connectMs) });
    return socket.setNoDelay(true);
  } catch {
    socket?.destroy();
    return undefined;
  }
}

function join(client: Socket, socket: Socket, endpoint: Endpoint): void {
  if (client.destroyed) return void socket.destroy();
  endpoint.openRequests++;
  socket.once('close', () => endpoint.openRequests--);
  joinSockets(client, socket, { toClient: Buffer.alloc(0), toEndpoint: undefined });
}
