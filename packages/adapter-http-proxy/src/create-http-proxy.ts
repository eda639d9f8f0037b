import { messageOf } from '@trireme/base';
import {
  type HttpDataPath,
  type HttpListener,
  nodePortOf,
  type PortState,
  type ServicePort,
  servicePortKey,
} from '@trireme/http-routing';
import type { Logger } from '@trireme/ports';
import { Backend } from './backend/backend.ts';
import { Deadlines } from './deadlines.ts';
import { Exchange } from './exchange.ts';
import { compileListener, type PortRouting } from './port-routing.ts';
import { listenOn, type PortServer } from './port-server.ts';
import { createServerCertificates } from './server-certificates.ts';

export interface HttpProxyOptions {
  /** The address of the node. */
  readonly host: string;
  /** The port of the node at which a public port is served. Default: `nodePortOf`. */
  readonly nodePort?: ((publicPort: number) => number) | undefined;
}

/** Serves HTTP in this thread. */
export function createHttpProxy({ logger }: { readonly logger: Logger }, options: HttpProxyOptions): HttpDataPath {
  const { host, nodePort = nodePortOf } = options;
  const deadlines = new Deadlines();
  const certificates = createServerCertificates(logger);
  const routings = new Map<number, PortRouting>();
  const servers = new Map<number, PortServer>();
  const backends = new Map<string, Backend>();

  const backendOf = (key: string): Backend => {
    const known = backends.get(key);
    if (known) return known;
    const created = new Backend(deadlines);
    backends.set(key, created);
    return created;
  };
  /** Saves each request the making of a key. */
  const backendsByPort = new WeakMap<ServicePort, Backend>();
  const backendAt = (port: ServicePort): Backend => {
    const known = backendsByPort.get(port);
    if (known) return known;
    const found = backendOf(servicePortKey(port));
    backendsByPort.set(port, found);
    return found;
  };
  const close = async (port: number): Promise<void> => {
    const server = servers.get(port);
    servers.delete(port);
    await server?.close();
    if (!servers.has(port)) routings.delete(port);
  };
  const open = async (port: number, usesTls: boolean): Promise<PortState> => {
    const routing = (): PortRouting => routings.get(port) as PortRouting;
    const context = { routing, backend: backendAt };
    try {
      const server = await listenOn(host, nodePort(port), {
        deadlines,
        certificates,
        port,
        usesTls,
        routing,
        onRequest: (client) => new Exchange(context, client),
      });
      servers.set(port, server);
      return { port };
    } catch (error) {
      return { port, problem: messageOf(error) };
    }
  };
  const serve = async (listener: HttpListener): Promise<PortState> => {
    const { port } = listener;
    const usesTls = listener.certificates !== undefined;
    const present = servers.get(port);
    if (present && present.usesTls !== usesTls) await close(port);
    routings.set(port, compileListener(listener));
    const server = servers.get(port);
    if (!server) return await open(port, usesTls);
    await server.refresh();
    return { port };
  };

  return {
    async route({ listeners }) {
      const wanted = new Set(listeners.map(({ port }) => port));
      for (const port of [...servers.keys()]) if (!wanted.has(port)) void close(port);
      return await Promise.all(listeners.map(serve));
    },
    setBackends(changed) {
      for (const [key, backend] of changed) backendOf(key).set(backend);
    },
    async stop() {
      await Promise.all([...servers.keys()].map(close));
      for (const backend of backends.values()) backend.set({ endpoints: [], protocol: 'http' });
    },
  };
}
