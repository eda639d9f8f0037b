import { once } from 'node:events';
import { createServer, type RequestListener, type Server } from 'node:http';
import { type AddressInfo, connect, createServer as createTcpServer, type Socket } from 'node:net';
import type { Metrics } from '@trireme/base/metrics';
import type { HttpListener, HttpRule } from '@trireme/http-routing';
import { silentLogger } from '@trireme/ports';
import { freePorts } from '@trireme/programs';
import { matchesPassword } from '../src/access/matches-password.ts';
import type { HttpProxyOptions } from '../src/create-http-proxy.ts';
import { createHttpProxy, type HttpProxy } from '../src/index.ts';

export const host = '127.0.0.1';
export const web = { namespace: 'default', service: 'web', port: 80 };

export const toWeb: HttpRule = {
  source: 'test',
  match: { path: { type: 'prefix', path: '/' } },
  destinations: [{ weight: 1, backend: web }],
};

/** The Gateway `main` with port 80, and the Service `web`. */
export const gatewayObjects = `
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: { name: trireme }
spec: { controllerName: trireme.dev/gateway-controller }
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: main }
spec: { gatewayClassName: trireme, listeners: [{ name: http, port: 80, protocol: HTTP }] }
---
apiVersion: v1
kind: Service
metadata: { name: web }
spec: { ports: [{ port: 80 }] }`;

export interface TestProxy extends HttpProxy {
  /** Where the listener with this public port listens. */
  portOf(publicPort: number): number;
  setEndpoints(...ports: readonly number[]): void;
}

/** A data path on free ports, which sends everything to the Service `web`. */
export async function startProxy(
  listeners?: readonly HttpListener[],
  metrics?: Metrics,
  options?: Pick<HttpProxyOptions, 'mayReach'>,
): Promise<TestProxy> {
  const ports = new Map<number, number>();
  for (const port of [80, 443]) ports.set(port, await freePort());
  const portOf = (port: number): number => ports.get(port) ?? 0;
  const proxy = createHttpProxy(
    { logger: silentLogger, metrics, checkPassword: async (question) => matchesPassword(question) },
    { ...options, host, nodePort: portOf },
  );
  await proxy.route({ listeners: listeners ?? [{ port: 80, hosts: [{ host: { type: 'any' }, rules: [toWeb] }] }] });
  return {
    ...proxy,
    portOf,
    setEndpoints(...found) {
      const endpoints = found.map((port) => ({ address: host, port }));
      proxy.setBackends([['default/web:80', { protocol: 'http', endpoints }]]);
    },
  };
}

/** A port that nothing listens on, and that no other test takes. */
export async function freePort(): Promise<number> {
  const [port = 0] = await freePorts(1);
  return port;
}

export async function startEndpoint(
  listener: RequestListener,
): Promise<{ readonly server: Server; readonly port: number }> {
  const server = createServer(listener).listen(0, host);
  await once(server, 'listening');
  return { server, port: (server.address() as AddressInfo).port };
}

/** An endpoint that handles the bytes of each connection itself. */
export async function startRawEndpoint(
  serve: (socket: Socket) => void,
): Promise<{ readonly port: number; close(): void }> {
  const sockets = new Set<Socket>();
  const server = createTcpServer((socket) => {
    sockets.add(socket);
    socket.on('error', () => undefined);
    serve(socket);
  }).listen(0, host);
  await once(server, 'listening');
  const close = (): void => {
    server.close();
    for (const socket of sockets) socket.destroy();
  };
  return { port: (server.address() as AddressInfo).port, close };
}

/** Sends bytes and returns everything that arrives until the connection ends. */
export async function sendRaw(port: number, text: string): Promise<string> {
  const socket = connect(port, host);
  socket.on('error', () => undefined);
  socket.write(text, 'latin1');
  const parts: Buffer[] = [];
  socket.on('data', (part: Buffer) => parts.push(part));
  await once(socket, 'close');
  return Buffer.concat(parts).toString('latin1');
}
