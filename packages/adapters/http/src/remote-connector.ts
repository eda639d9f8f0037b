import { readdir, readFile } from 'node:fs/promises';
import { Agent, type AgentOptions } from 'node:https';
import { connect as connectTcp, type Socket } from 'node:net';
import { delimiter, join } from 'node:path';
import type { Duplex } from 'node:stream';
import {
  type ConnectionOptions,
  connect as connectTls,
  createSecureContext,
  rootCertificates,
  type SecureContext,
} from 'node:tls';
import { trustAnchors } from '@trireme/adapter-system';
import { bareHost, messageOf, parseIp } from '@trireme/base';
import type { ConnectRemoteServer, RemoteServerTls, ServerRoute } from '@trireme/ports';
import { exchangeWith } from './client-exchange.ts';
import { connectThrough } from './connect-through.ts';
import { duplexOf } from './duplex-of.ts';
import { proxyFor } from './proxy-environment.ts';

/** The bundles of Debian, of Fedora and RHEL, of SUSE, and of Alpine and macOS. */
const systemBundles = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem',
  '/etc/ssl/ca-bundle.pem',
  '/etc/ssl/cert.pem',
];

const rejects = 0x0200;

const agentOptions: AgentOptions = { keepAlive: true, maxFreeSockets: 32, timeout: 60_000, scheduling: 'lifo' };
const connectTimeoutMs = 10_000;
/** A pod that this machine can route to answers in a fraction of this time. */
const directTimeoutMs = 1000;

type HasRoute = (host: string) => Promise<boolean>;

/**
 * Connects over TLS. A Service is reached directly if this machine has a route to the endpoint, and else through the endpoint's
 * node. Other servers are reached through HTTPS_PROXY, unless NO_PROXY names them. Without a CA of its own, a server is
 * verified with the CAs of the machine, which are read at the first such request. `hasRoute` is by default the machine's route
 * table.
 */
export function createRemoteConnector(
  hasRoute: HasRoute = hasRouteTo,
  environment: NodeJS.ProcessEnv = process.env,
): ConnectRemoteServer {
  const machineCas = lazily(() => readMachineCas(environment));
  // A context of all CAs takes 15 ms to create, so servers and connections share it.
  const contextWith = async (own: Pick<RemoteServerTls, 'cert' | 'key'>): Promise<SecureContext> =>
    createSecureContext({ ...own, ca: [...(await machineCas())], allowPartialTrustChain: true, minVersion: 'TLSv1.2' });
  const sharedContext = lazily(() => contextWith({}));
  const agentFor = (url: URL): Agent => {
    const [host, port] = [bareHost(url.hostname), Number(url.port || 443)];
    const proxy = proxyFor(environment, host, port);
    if (!proxy) return new Agent(agentOptions);
    return new RoutedAgent(async () =>
      connectThrough(proxy, host, port, proxy.protocol === 'https:' ? await sharedContext() : undefined),
    );
  };
  return ({ origin, tls, route }) => {
    const url = new URL(origin);
    let agent = route && (new RoutedAgent(async () => follow(await route(), hasRoute)) as Agent);
    const { cert, key } = tls;
    const context = cert === undefined ? sharedContext : lazily(() => contextWith({ cert, key }));
    return {
      async request(request) {
        // An invalid HTTPS_PROXY fails the request, not the caller that configures it.
        agent ??= agentFor(url);
        const options = { ...optionsOf(tls), ...(!tls.ca && !tls.insecure && { secureContext: await context() }) };
        return exchangeWith({ url, agent, headers: request.headers, tls: options, connectTimeoutMs }, request);
      },
      close: async () => agent?.destroy(),
    };
  };
}

function lazily<T>(create: () => Promise<T>): () => Promise<T> {
  let created: Promise<T> | undefined;
  return () => {
    created ??= create();
    return created;
  };
}

function optionsOf({ insecure, ca, ...pem }: RemoteServerTls): Readonly<Record<string, unknown>> {
  const given = Object.entries(pem).filter(([, value]) => value !== undefined);
  return { ...Object.fromEntries(given), ...trustAnchors(ca), rejectUnauthorized: !insecure, minVersion: 'TLSv1.2' };
}

/** Opens each connection with `open`. The server's certificate must have the name in the URL. */
class RoutedAgent extends Agent {
  readonly #open: () => Promise<Duplex>;

  constructor(open: () => Promise<Duplex>) {
    super(agentOptions);
    this.#open = open;
  }

  override createConnection(options: ConnectionOptions, callback: (error: Error | null, stream: Duplex) => void) {
    const none = undefined as unknown as Duplex;
    this.#open().then(
      (socket) => callback(null, connectTls({ ...options, path: undefined, socket })),
      (error) => callback(error instanceof Error ? error : new Error(String(error)), none),
    );
    return none;
  }
}

async function follow({ host, port, throughNode }: ServerRoute, hasRoute: HasRoute): Promise<Duplex> {
  if (!throughNode) return await dial(host, port, connectTimeoutMs);
  if (await hasRoute(host)) {
    try {
      return await dial(host, port, directTimeoutMs);
    } catch {
      // A route to the address does not prove that it leads to the pod.
    }
  }
  return duplexOf(await throughNode());
}

function dial(host: string, port: number, timeoutMs: number): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket = connectTcp({ host, port, noDelay: true, keepAlive: true });
    const timer = setTimeout(() => socket.destroy(new Error(`dial tcp ${host}:${port}: i/o timeout`)), timeoutMs);
    socket.once('close', () => clearTimeout(timer));
    socket.once('error', reject);
    socket.once('connect', () => {
      clearTimeout(timer);
      socket.off('error', reject);
      resolve(socket);
    });
  });
}

/**
 * True if this machine has a route to an IPv4 address other than its default route, which leads to the internet. False on
 * systems without /proc/net/route.
 */
export async function hasRouteTo(host: string, read = () => readFile('/proc/net/route', 'utf8')): Promise<boolean> {
  const ip = parseIp(host);
  if (ip?.bits !== 32) return false;
  const address = Number(ip.value);
  const text = await read().catch(() => '');
  const routes = text.split('\n').slice(1).map(parseRoute);
  const matching = routes.filter(({ destination, mask }) => mask !== 0 && (address & mask) >>> 0 === destination);
  const [longest] = matching.sort((a, b) => b.mask - a.mask);
  return longest !== undefined && (longest.flags & rejects) === 0;
}

/** The kernel prints addresses in the byte order of the machine, which is little-endian on all supported ones. */
function parseRoute(line: string): { readonly destination: number; readonly mask: number; readonly flags: number } {
  const [, destination = '', , flags = '', , , , mask = ''] = line.split('\t');
  return { destination: swapped(destination), mask: swapped(mask), flags: Number.parseInt(flags, 16) };
}

function swapped(hex: string): number {
  return Number.parseInt(hex.match(/../g)?.toReversed().join('') ?? '0', 16);
}

/**
 * The CAs that this machine trusts, in PEM: those of the system, or of Node if it has none, and those that SSL_CERT_FILE,
 * SSL_CERT_DIR and NODE_EXTRA_CA_CERTS name. The launcher renames the last to TRIREME_EXTRA_CA_CERTS, because Node would
 * parse that file at each start.
 */
async function readMachineCas(environment: NodeJS.ProcessEnv): Promise<readonly string[]> {
  const { SSL_CERT_FILE, SSL_CERT_DIR = '', NODE_EXTRA_CA_CERTS, TRIREME_EXTRA_CA_CERTS } = environment;
  const texts = [await readSystemBundle()];
  for (const file of [SSL_CERT_FILE, NODE_EXTRA_CA_CERTS, TRIREME_EXTRA_CA_CERTS])
    if (file) texts.push((await readFile(file, 'utf8').catch(warn)) ?? '');
  for (const directory of SSL_CERT_DIR.split(delimiter).filter(Boolean)) {
    for (const name of (await readdir(directory).catch(warn)) ?? [])
      texts.push(await readFile(join(directory, name), 'utf8').catch(() => ''));
  }
  return [...new Set(texts.join('\n').match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g))];
}

async function readSystemBundle(): Promise<string> {
  for (const path of systemBundles) {
    const text = await readFile(path, 'utf8').catch(() => '');
    if (text !== '') return text;
  }
  return rootCertificates.join('\n');
}

function warn(error: unknown): undefined {
  process.emitWarning(`read the CAs that the environment names: ${messageOf(error)}`);
}
