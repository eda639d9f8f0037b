import { createSocket, type RemoteInfo, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { isIPv6 } from 'node:net';
import { servicePortKey } from '@trireme/http-routing';
import type { Endpoint } from '../backend/endpoint.ts';
import type { Limited } from '../deadlines.ts';
import { limits } from '../limits.ts';
import type { PortServer, PortServerContext } from '../port-server.ts';
import { chooseTarget, type StreamTarget } from './stream-backend.ts';

/** The datagrams of one address and port of a client. */
interface Flow extends Limited {
  deadlineMs: number;
  readonly target: StreamTarget;
  readonly endpoint: Endpoint;
  send(datagram: Buffer): void;
}

type Context = Pick<PortServerContext, 'backends' | 'observer' | 'deadlines' | 'routing'>;

const socketFor = (address: string): Socket => createSocket(isIPv6(address) ? 'udp6' : 'udp4');
const ignore = (): void => undefined;

/** Passes datagrams between clients and endpoints. Each client has a socket of its own, so answers find it. Rejects if the address is taken. */
export async function listenOnUdp(host: string, nodePort: number, context: Context): Promise<PortServer> {
  const server = socketFor(host);
  /** The flow whose client has been silent for the longest time is first. */
  const flows = new Map<string, Flow>();
  const flowOf = (key: string, client: RemoteInfo): Flow | undefined => {
    const known = flows.get(key);
    if (known && !known.endpoint.isRemoved) return known;
    known?.expire();
    if (flows.size >= limits.udpClients) flows.values().next().value?.expire();
    const answer = (datagram: Buffer): void => server.send(datagram, client.port, client.address, ignore);
    return openFlow(context, answer, () => flows.delete(key));
  };
  server.on('message', (datagram, client) => {
    // No answer can go to port 0.
    if (client.port === 0) return;
    const key = `${client.address} ${client.port}`;
    const flow = flowOf(key, client);
    if (!flow) return;
    flows.delete(key);
    flows.set(key, flow);
    flow.send(datagram);
  });
  try {
    await once(server.bind(nodePort, host), 'listening');
  } catch (error) {
    server.close();
    throw error;
  }
  server.on('error', ignore);
  return {
    openConnections: () => flows.size,
    async refresh() {
      const { destinations = [] } = context.routing().stream ?? {};
      const routed = destinations.flatMap((each) =>
        'backend' in each && each.weight > 0 ? [servicePortKey(each.backend)] : [],
      );
      for (const flow of flows.values()) if (!routed.includes(servicePortKey(flow.target.backend))) flow.expire();
    },
    async close() {
      for (const flow of flows.values()) flow.expire();
      await new Promise<void>((resolve) => server.close(resolve));
    },
  };
}

function openFlow(
  { backends, observer, deadlines, routing }: Context,
  answer: (datagram: Buffer) => void,
  onEnd: () => void,
): Flow | undefined {
  const target = chooseTarget(routing().stream?.destinations ?? []);
  if (!target) return undefined;
  const endpoint = backends.at(target.backend).choose([]);
  if (!endpoint) return void observer.onBackendError(servicePortKey(target.backend), 'no-endpoint');
  const { address, port, source } = endpoint.address;
  const socket = socketFor(address);
  /** Undefined once the socket is connected. */
  let waiting: Buffer[] | undefined = [];
  let isOpen = true;
  const flow: Flow = {
    target,
    endpoint,
    deadlineMs: performance.now() + limits.udpSilenceMs,
    send(datagram) {
      flow.deadlineMs = performance.now() + limits.udpSilenceMs;
      if (waiting) waiting.push(datagram);
      else socket.send(datagram, ignore);
    },
    expire() {
      if (!isOpen) return;
      isOpen = false;
      deadlines.delete(flow);
      socket.close();
      onEnd();
    },
  };
  socket.on('message', (datagram) => {
    flow.deadlineMs = performance.now() + limits.udpSilenceMs;
    answer(datagram);
  });
  socket.on('error', () => {
    endpoint.avoid();
    observer.onBackendError(servicePortKey(target.backend), 'refused');
    flow.expire();
  });
  socket.once('connect', () => {
    for (const datagram of waiting ?? []) if (isOpen) socket.send(datagram, ignore);
    waiting = undefined;
  });
  // A connected socket gets only the datagrams of its endpoint.
  socket.bind({ port: 0, ...(source && { address: source }) }, () => isOpen && socket.connect(port, address));
  deadlines.add(flow);
  return flow;
}
