import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { createDeferred, type Deferred } from '@trireme/base';
import {
  type HttpBackend,
  type HttpDataPath,
  type HttpRouting,
  type PortState,
  routedPorts,
} from '@trireme/http-routing';
import { sleep, type Time } from '@trireme/ports';
import type { HttpProxyOptions } from '../http-proxy/http-proxy-options.ts';
import { type HttpProxyAnswer, type HttpProxyRequest, readMessages, writeMessage } from '../http-proxy/messages.ts';

export interface DataPathTarget extends Pick<HttpProxyOptions, 'socket' | 'revision'> {
  /** Default false. It is no flag of the process, so that a change closes no connection. */
  readonly logsRequests?: boolean | undefined;
  /** Whether forward authentication may ask servers outside the cluster. Default false. */
  readonly hasEgress?: boolean | undefined;
}

const reconnectMs = 50;

/**
 * Controls the process `http-proxy` through its socket. Each new connection gets the whole state, so the process may restart at
 * any time. `stop` closes only the connection, and rejects a call of `route` that waits.
 */
export function connectDataPath(time: Time, target: DataPathTarget): HttpDataPath {
  const backends = new Map<string, HttpBackend>();
  let last: { readonly id: number; readonly routing: HttpRouting } | undefined;
  let answer: Deferred<readonly PortState[]> | undefined;
  let connection: Socket | undefined;
  const stopped = new AbortController();

  const send = (request: HttpProxyRequest): void => {
    if (connection?.writable) writeMessage(connection, request);
  };
  const converse = async (): Promise<void> => {
    const socket = connect(target.socket);
    await once(socket, 'connect');
    if (stopped.signal.aborted) return void socket.destroy();
    connection = socket;
    send({ type: 'hello', revision: target.revision });
    send({ type: 'access-log', isOn: target.logsRequests ?? false });
    send({ type: 'egress', isOn: target.hasEgress ?? false });
    send({ type: 'backends', backends: [...backends] });
    if (last) send({ type: 'route', ...last });
    for await (const { id, states } of readMessages<HttpProxyAnswer>(socket)) {
      if (id !== last?.id) continue;
      answer?.resolve(states);
      answer = undefined;
    }
  };
  const stayConnected = async (): Promise<void> => {
    while (!stopped.signal.aborted) {
      // Connections fail while the process starts. Its supervisor logs why it ended.
      await converse().catch(() => undefined);
      await sleep(time, reconnectMs, stopped.signal);
    }
  };
  const running = stayConnected();

  return {
    route(routing) {
      const routed = routedPorts(routing);
      for (const key of last ? routedPorts(last.routing).keys() : []) if (!routed.has(key)) backends.delete(key);
      last = { id: (last?.id ?? 0) + 1, routing };
      answer ??= createDeferred();
      send({ type: 'route', ...last });
      return answer.promise;
    },
    setBackends(changed) {
      for (const [key, backend] of changed) backends.set(key, backend);
      send({ type: 'backends', backends: changed });
    },
    async stop() {
      stopped.abort();
      connection?.destroy();
      answer?.reject(new Error('the connection to the HTTP data path was closed'));
      await running;
    },
  };
}
