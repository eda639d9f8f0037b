import { messageOf } from '@trireme/base';
import { createMetrics, type Metrics } from '@trireme/base/metrics';
import {
  createRateLimiter,
  type HttpDataPath,
  type HttpListener,
  nodePortOf,
  type PortState,
} from '@trireme/http-routing';
import type { Logger } from '@trireme/ports';
import { isBeyondNode, type MayReach } from './access/ask-outside.ts';
import { BasicLogins, type CheckPassword } from './access/basic-logins.ts';
import { Backends } from './backend/backends.ts';
import { createLogins } from './create-logins.ts';
import { Deadlines } from './deadlines.ts';
import { Exchange } from './exchange.ts';
import { AccessLog } from './observe/access-log.ts';
import { type Observer, refusedRequest } from './observe/observer.ts';
import { RequestMetrics } from './observe/request-metrics.ts';
import { compileListener, type PortRouting } from './port-routing.ts';
import { listenOn, type PortServer } from './port-server.ts';
import { createServerCertificates } from './server-certificates.ts';

export interface HttpProxyDeps {
  readonly logger: Logger;
  readonly metrics?: Metrics | undefined;
  /** Absent: requests with a password get 500. */
  readonly checkPassword?: CheckPassword | undefined;
}

export interface HttpProxy extends HttpDataPath {
  /** Starts the access log, or ends it with undefined. `write` gets whole lines of ASCII and must not throw. */
  logRequests(write: ((lines: string) => void) | undefined): void;
  /** Whether forward authentication may ask servers outside the cluster. At first it may not. */
  allowEgress(isOn: boolean): void;
}

export interface HttpProxyOptions {
  /** The address of the node. */
  readonly host: string;
  /** The port of the node at which a public port is served. Default: `nodePortOf`. */
  readonly nodePort?: ((publicPort: number) => number) | undefined;
  /** The addresses that egress may go to. Default: none that are local to the node. */
  readonly mayReach?: MayReach | undefined;
}

/** Serves HTTP in this thread. */
export function createHttpProxy(
  {
    logger,
    metrics = createMetrics(),
    checkPassword = () => Promise.reject(new Error('no thread checks passwords')),
  }: HttpProxyDeps,
  { host, nodePort = nodePortOf, mayReach = isBeyondNode }: HttpProxyOptions,
): HttpProxy {
  const deadlines = new Deadlines();
  const certificates = createServerCertificates(logger);
  const routings = new Map<number, PortRouting>();
  const servers = new Map<number, PortServer>();
  const backends = new Backends(deadlines);
  const counted = new RequestMetrics(metrics);
  let accessLog: AccessLog | undefined;
  const observer: Observer = {
    onFinished(request) {
      counted.onFinished(request);
      accessLog?.add(request);
    },
    onBackendError: (backend, error) => counted.onBackendError(backend, error),
  };
  metrics.reading('trireme_http_open_connections', 'Connections of clients.', 'gauge', () =>
    [...servers].map(([port, server]) => [server.openConnections(), { port: String(port) }] as const),
  );

  let hasEgress = false;
  const shared = { backends, observer, rateLimiter: createRateLimiter() };
  const logins = createLogins({
    ...shared,
    routings,
    basicLogins: new BasicLogins(checkPassword),
    mayReach: () => (hasEgress ? mayReach : undefined),
  });

  const close = async (port: number): Promise<void> => {
    const server = servers.get(port);
    servers.delete(port);
    await server?.close();
    if (!servers.has(port)) routings.delete(port);
  };
  const open = async (port: number, usesTls: boolean): Promise<PortState> => {
    const routing = (): PortRouting => routings.get(port) as PortRouting;
    const context = { ...shared, routing, checkLogin: logins };
    try {
      const server = await listenOn(host, nodePort(port), {
        deadlines,
        certificates,
        port,
        usesTls,
        routing,
        onRequest: (client) => new Exchange(context, client),
        onRefusal: (place, status) => observer.onFinished(refusedRequest(place, status)),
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
      const states = await Promise.all(listeners.map(serve));
      backends.keepRouted({ listeners });
      counted.keepOnly({ listeners });
      return states;
    },
    setBackends(changed) {
      for (const [key, backend] of changed) backends.named(key).set(backend);
    },
    logRequests(write) {
      accessLog = write && new AccessLog(write);
    },
    allowEgress(isOn) {
      hasEgress = isOn;
    },
    async stop() {
      await Promise.all([...servers.keys()].map(close));
      backends.close();
    },
  };
}
