import { messageOf } from '@trireme/base';
import { createMetrics, type Metrics } from '@trireme/base/metrics';
import {
  createRateLimiter,
  type HttpDataPath,
  type HttpListener,
  httpPortName,
  listenerName,
  nodePortOf,
  type PortState,
} from '@trireme/http-routing';
import type { Logger } from '@trireme/ports';
import type { RouteEvidence } from '@trireme/telemetry';
import { type AuthServerDeps, askAuthServer } from './access/ask-auth-server.ts';
import { isBeyondNode, isOutside, type MayReach } from './access/ask-outside.ts';
import { BasicLogins, type CheckPassword } from './access/basic-logins.ts';
import { checkLogin } from './access/check-login.ts';
import { Backends } from './backend/backends.ts';
import { Deadlines } from './deadlines.ts';
import { Exchange, type ExchangeContext } from './exchange.ts';
import { AccessLog } from './observe/access-log.ts';
import { type Observer, refusedRequest } from './observe/observer.ts';
import { RecentAnswers } from './observe/recent-answers.ts';
import { RequestMetrics } from './observe/request-metrics.ts';
import { servedCertificates } from './observe/served-certificates.ts';
import { compileListener, noRules, type PortRouting } from './port-routing.ts';
import { listenOn, type PortServer, type PortServerContext } from './port-server.ts';
import { createServerCertificates } from './server-certificates.ts';
import { listenOnUdp } from './streams/udp-server.ts';
import { behindProxies } from './trusted-proxies.ts';

interface LoginsDeps extends Pick<ExchangeContext, 'backends' | 'observer' | 'rateLimiter'> {
  /** By `listenerName`. */
  readonly routings: ReadonlyMap<string, PortRouting>;
  readonly basicLogins: BasicLogins;
  /** Undefined while egress is off. */
  mayReach(): MayReach | undefined;
}

export interface HttpProxyDeps {
  readonly logger: Logger;
  readonly metrics?: Metrics | undefined;
  /** Absent: requests with a password get 500. */
  readonly checkPassword?: CheckPassword | undefined;
  readonly rateLimiter?: ExchangeContext['rateLimiter'] | undefined;
}

export interface HttpProxy extends HttpDataPath {
  /** Starts the access log, or ends it with undefined. `write` gets whole lines of ASCII and must not throw. */
  logRequests(write: ((lines: string) => void) | undefined): void;
  /** Whether forward authentication may ask servers outside the cluster. At first it may not. */
  allowEgress(isOn: boolean): void;
  /** `source`: as in `HttpRule`. */
  evidence(source: string): Promise<RouteEvidence>;
}

export interface HttpProxyOptions {
  /** The address of the node. */
  readonly host: string;
  /** The port of the node at which a public port is served. Default: `nodePortOf`. */
  readonly nodePort?: ((publicPort: number) => number) | undefined;
  /** The addresses that egress may go to. Default: none that are local to the node. */
  readonly mayReach?: MayReach | undefined;
  /** Set if several threads share the TCP ports. Only the main one serves UDP. */
  readonly thread?: 'main' | 'worker' | undefined;
}

interface OpenPort {
  readonly server: PortServer;
  readonly port: number;
  /** The settings that need a new server. */
  readonly form: string;
}

const formOf = ({ certificates, nodePort }: HttpListener): string => `${certificates ? 'TLS' : 'plain'} ${nodePort}`;

/** Serves HTTP, and passes on TLS, TCP and UDP, in this thread. */
export function createHttpProxy(
  {
    logger,
    metrics = createMetrics(),
    rateLimiter = createRateLimiter(),
    checkPassword = () => Promise.reject(new Error('no thread checks passwords')),
  }: HttpProxyDeps,
  { host, nodePort = nodePortOf, mayReach = isBeyondNode, thread }: HttpProxyOptions,
): HttpProxy {
  const deadlines = new Deadlines();
  const certificates = createServerCertificates(logger);
  const routings = new Map<string, PortRouting>();
  /** By `listenerName`, as are the routings. */
  const servers = new Map<string, OpenPort>();
  const backends = new Backends(deadlines);
  const counted = new RequestMetrics(metrics);
  const answers = new RecentAnswers();
  let routed: readonly HttpListener[] = [];
  let accessLog: AccessLog | undefined;
  const observer: Observer = {
    onFinished(request) {
      counted.onFinished(request);
      answers.add(request, Date.now());
      accessLog?.add(request);
    },
    onBackendError: (backend, error) => counted.onBackendError(backend, error),
  };
  metrics.reading('trireme_http_open_connections', 'Connections of clients.', 'gauge', () =>
    [...Map.groupBy(servers.values(), ({ port }) => String(port))].map(
      ([port, all]) => [all.reduce((sum, { server }) => sum + server.openConnections(), 0), { port }] as const,
    ),
  );

  let placeOf = behindProxies([]);
  let hasEgress = false;
  let closedRanges: readonly string[] = [];
  const mayAsk: MayReach = (address, port) => mayReach(address, port) && isOutside(closedRanges, address);
  const shared = { backends, observer, rateLimiter };
  const logins = createLogins({
    ...shared,
    routings,
    basicLogins: new BasicLogins(checkPassword),
    mayReach: () => (hasEgress ? mayAsk : undefined),
  });

  const close = async (name: string): Promise<void> => {
    const present = servers.get(name);
    const routing = routings.get(name);
    servers.delete(name);
    await present?.server.close();
    if (routings.get(name) === routing) routings.delete(name);
  };
  const open = async (name: string, listener: HttpListener): Promise<PortState> => {
    const { port, stream } = listener;
    if (stream?.protocol === 'UDP' && thread === 'worker') return { port };
    const routing = (): PortRouting => routings.get(name) ?? noRules;
    const context = { ...shared, routing, checkLogin: logins };
    const listen = stream?.protocol === 'UDP' ? listenOnUdp : listenOn;
    try {
      const serverContext: PortServerContext = {
        ...context,
        deadlines,
        certificates,
        port,
        isShared: thread !== undefined,
        usesTls: listener.certificates !== undefined,
        onRequest: (client) => new Exchange(context, client, placeOf(client)),
        onRefusal: (place, status) => observer.onFinished(refusedRequest(place, status)),
      };
      const server = await listen(host, listener.nodePort ?? nodePort(port), serverContext);
      servers.set(name, { server, port, form: formOf(listener) });
      return { port };
    } catch (error) {
      return { port, problem: messageOf(error) };
    }
  };
  const serve = async ([name, listener]: readonly [string, HttpListener]): Promise<PortState> => {
    routings.set(name, compileListener(listener));
    const present = servers.get(name);
    if (!present) return await open(name, listener);
    await present.server.refresh();
    return { port: listener.port };
  };

  return {
    async route({ listeners, clusterRanges = [], trustedRanges = [] }) {
      placeOf = behindProxies(trustedRanges);
      closedRanges = clusterRanges;
      const wanted = new Map(listeners.map((listener) => [listenerName(listener), listener]));
      // All close before any opens, because a port of the node can pass from one listener to another.
      const replaced: Promise<void>[] = [];
      for (const [name, { form }] of [...servers]) {
        const listener = wanted.get(name);
        if (!listener) void close(name);
        else if (formOf(listener) !== form) replaced.push(close(name));
      }
      if (replaced.length > 0) await Promise.all(replaced);
      routed = listeners;
      answers.route(listeners);
      const states = await Promise.all([...wanted].map(serve));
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
    evidence: async (source) => ({
      answers: answers.of(source),
      certificates: thread === 'worker' ? [] : await servedCertificates(routed, certificates, source),
    }),
    async stop() {
      await Promise.all([...servers.keys()].map(close));
      backends.close();
    },
  };
}

/** Checks logins. Requests to their servers in the cluster take the same way as those of clients, but are not logged or counted. */
function createLogins(deps: LoginsDeps): ExchangeContext['checkLogin'] {
  const { backends, rateLimiter, routings, basicLogins } = deps;
  const observer = { onBackendError: deps.observer.onBackendError, onFinished: () => undefined };
  // A server behind its own forward authentication would be asked without end.
  const checkInnerLogin: ExchangeContext['checkLogin'] = (login, fields) =>
    checkLogin({ basicLogins, ask: () => Promise.reject(new Error('its server needs a login too')) }, login, fields);
  const serve: AuthServerDeps['serve'] = (client, forward) => {
    const routing = (): PortRouting => routings.get(httpPortName(client.place.port)) ?? noRules;
    const exchange = new Exchange({ backends, rateLimiter, observer, routing, checkLogin: checkInnerLogin }, client);
    exchange.start(forward);
    return () => exchange.onGone();
  };
  return (login, fields, place) =>
    checkLogin(
      {
        basicLogins,
        ask: (auth, request) => askAuthServer({ mayReach: deps.mayReach(), serve }, auth, request, place),
      },
      login,
      fields,
    );
}
