import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { byteStreamOf } from '@trireme/adapter-system';
import { type Bytes, CodedError, emptyBytes, type JsonObject, messageOf } from '@trireme/base';
import { errorOfResponse, requestJson } from '@trireme/client';
import { resourcePath, withQuery } from '@trireme/client/paths';
import { type HttpRequest, type HttpResponse, type HttpTransport, readBody } from '@trireme/ports';
import { containersOf, isPodReady } from '@trireme/rules/pods';
import { pods } from '@trireme/schema/resources';
import type { Pod } from '@trireme/schema/types/core/v1';
import { connectForwardedPort, joinStreams, portForwardUpgrade } from '@trireme/streaming';
import { failure, json, readObject } from './answers.ts';

interface Wanted {
  /** For the list of forwards: 'service/web:80'. */
  readonly title: string;
  readonly namespace: string;
  /** Either this or `labelSelector` is empty. */
  readonly pod: string;
  readonly labelSelector: string;
  /** The number or the name of a container's port. */
  readonly port: number | string;
  /** 0: a free one. */
  readonly localPort: number;
}

interface Forward extends Wanted {
  /** Why the last connection failed. */
  problem?: string | undefined;
  stop(): void;
}

export interface PortForwards {
  /** `GET /forwards`, `POST /forwards` and `DELETE /forwards/LOCAL_PORT`. */
  answer(request: HttpRequest): Promise<HttpResponse>;
  close(): void;
}

/** Each forward has its own port of 127.0.0.1. For a browser that is another origin, whose requests the dashboard refuses. */
export function createPortForwards(transport: HttpTransport): PortForwards {
  const forwards = new Map<string, Forward>();
  return {
    async answer(request) {
      if (request.method === 'DELETE') {
        forwards.get(request.path)?.stop();
        forwards.delete(request.path);
      }
      if (request.method !== 'POST') return json([...forwards.values()]);
      const wanted = wantedOf((await readObject(request)) ?? {});
      if (!wanted)
        return failure(400, 'forward a port: send a namespace, a pod or a labelSelector, and ports up to 65535');
      // A missing right or pod is reported now, not at the first connection.
      (await openSession(transport, wanted)).session.destroy();
      const forward = await listen(transport, wanted);
      forwards.set(`/forwards/${forward.localPort}`, forward);
      return json(forward, 201);
    },
    close() {
      for (const forward of forwards.values()) forward.stop();
    },
  };
}

function wantedOf({ title = '', namespace, pod = '', labelSelector = '', port, localPort = 0 }: JsonObject) {
  const isPort = (value: unknown): boolean => typeof value === 'number' && value === (value & 0xffff);
  const hasTypes =
    [title, namespace, pod, labelSelector].every((each) => typeof each === 'string') &&
    (typeof port === 'string' || isPort(port)) &&
    isPort(localPort);
  const isComplete = namespace && port && !pod !== !labelSelector;
  return hasTypes && isComplete ? ({ title, namespace, pod, labelSelector, port, localPort } as Wanted) : undefined;
}

/** Each connection chooses its pod, so a forward outlasts a rollout. */
async function choosePod(transport: HttpTransport, { namespace, pod, labelSelector }: Wanted): Promise<Pod> {
  if (pod) return await requestJson(transport, { path: resourcePath(pods, namespace, pod) });
  const path = withQuery(resourcePath(pods, namespace), { labelSelector, fieldSelector: 'status.phase=Running' });
  const { items } = await requestJson<{ items: readonly Pod[] }>(transport, { path });
  const staying = items.filter(({ metadata }) => !metadata.deletionTimestamp);
  const chosen = staying.find(isPodReady) ?? staying[0];
  if (!chosen) throw new CodedError('no-pod', `forward a port: no pod with the labels ${labelSelector} runs`);
  return chosen;
}

async function openSession(transport: HttpTransport, wanted: Wanted) {
  const { metadata, spec } = await choosePod(transport, wanted);
  const declared = containersOf(spec).flatMap(({ ports = [] }) => ports);
  const port = declared.find(({ name }) => name === wanted.port)?.containerPort ?? wanted.port;
  if (typeof port === 'string')
    throw new CodedError('no-port', `forward a port: pod ${metadata.name} has no port named "${port}"`);
  const path = resourcePath(pods, wanted.namespace, metadata.name, 'portforward');
  const request = { method: 'POST', path, headers: portForwardUpgrade };
  const { stream: session, status, body } = await transport.request(request);
  if (!session) throw errorOfResponse(status, (await readBody(body, 64 * 1024)) ?? emptyBytes, request);
  return { session, port };
}

async function listen(transport: HttpTransport, wanted: Wanted): Promise<Forward> {
  const server = createServer({ allowHalfOpen: true, noDelay: true }).listen(wanted.localPort, '127.0.0.1');
  await once(server, 'listening').catch((error: unknown) => {
    throw new CodedError('no-port', `${messageOf(error)}. Choose another local port, or leave it empty`);
  });
  const sockets = new Set<Socket>();
  const forward: Forward = {
    ...wanted,
    localPort: (server.address() as AddressInfo).port,
    stop() {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
  server.on('error', (error) => {
    forward.problem = messageOf(error);
  });
  server.on('connection', (socket) => {
    sockets.add(socket.once('close', () => sockets.delete(socket)));
    void pass(transport, forward, socket);
  });
  return forward;
}

async function pass(transport: HttpTransport, forward: Forward, socket: Socket): Promise<void> {
  const local = byteStreamOf(socket);
  const fail = (error: unknown): undefined => {
    if (!socket.destroyed) forward.problem = messageOf(error);
    socket.destroySoon();
  };
  const opened = await openSession(transport, forward).catch(fail);
  if (!opened || socket.destroyed) return opened?.session.destroy();
  const remote = connectForwardedPort(opened.session, opened.port);
  socket.once('close', remote.destroy);
  async function* incoming(): AsyncGenerator<Bytes> {
    let hasAnswered = false;
    try {
      for await (const bytes of remote.incoming) {
        hasAnswered = true;
        forward.problem = undefined;
        yield bytes;
      }
    } catch (error) {
      // Many servers reset a connection after their answer.
      if (!hasAnswered) fail(error);
    }
  }
  joinStreams(local, { ...remote, incoming: incoming() });
}
