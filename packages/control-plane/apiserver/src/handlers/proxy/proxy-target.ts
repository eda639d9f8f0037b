import { goQuote, statusErrors } from '@trireme/api-machinery';
import { hostPort } from '@trireme/base';
import type { ByteStream, HttpTransport } from '@trireme/ports';
import { endpoints, nodes, pods, services } from '@trireme/schema/resources';
import type { EndpointAddress, Endpoints, Node, Pod, Service } from '@trireme/schema/types/core/v1';
import { exchangeHttp1 } from '@trireme/streaming';
import type { StartTls } from '../../node-dialer.ts';
import type { ServerCore } from '../../server-core.ts';
import type { PodAddress } from './connect-to-pod.ts';
import { connectToPod } from './connect-to-pod.ts';
import type { NodeAccess } from './kubelet.ts';
import { sendToKubelet } from './kubelet.ts';

interface PodDeps extends NodeAccess {
  readonly startTls?: StartTls | undefined;
}

export type ProxyDeps = Pick<ServerCore, 'dialNode' | 'random' | 'startTls' | 'store'>;

/** The server behind a proxied request. */
export interface ProxyTarget {
  /** 'ip:port', as in links to the server. */
  readonly host: string;
  readonly transport: HttpTransport;
}

export interface ProxyPlace {
  readonly namespace: string;
  /** The name segment of the path: 'web', 'web:8080' or 'https:web:8443'. */
  readonly name: string;
}

interface NamedPort {
  readonly secure: boolean;
  readonly name: string;
  /** A number or a name. '' if there is none. */
  readonly port: string;
}

function parseNamedPort(what: string, text: string): NamedPort {
  const parts = text.split(':');
  const [scheme = '', name = '', port = ''] = parts.length === 3 ? parts : ['', ...parts];
  if (parts.length > 3 || name === '' || !['', 'http', 'https'].includes(scheme)) {
    throw statusErrors.badRequest(`invalid ${what} request ${goQuote(text)}`);
  }
  return { secure: scheme === 'https', name, port };
}

/** Finds a port of a pod by number or by the name in a container. The default is the first declared port. */
export async function podTarget(core: ProxyDeps, { namespace, name: text }: ProxyPlace): Promise<ProxyTarget> {
  const namedPort = parseNamedPort('pod', text);
  const stored = await core.store.read(pods, namespace, namedPort.name);
  if (!stored) throw statusErrors.notFound(pods, namedPort.name);
  const pod = stored.object as Pod;
  const declared = pod.spec.containers.flatMap(({ ports = [] }) => ports);
  const named = declared.find(({ name }) => namedPort.port !== '' && name === namedPort.port);
  const first = namedPort.port === '' ? declared[0]?.containerPort : named?.containerPort;
  const port = first ?? Number(namedPort.port || (namedPort.secure ? 443 : 80));
  if (!Number.isInteger(port) || port < 1 || port > 65_535) {
    throw unreachable(`pod ${namedPort.name} has no port ${goQuote(namedPort.port)}`);
  }
  return targetOf(core, { pod, ip: pod.status?.podIP ?? '', port }, namedPort.secure);
}

/** Chooses a random ready pod of a service for each request. */
export async function serviceTarget(core: ProxyDeps, { namespace, name: text }: ProxyPlace): Promise<ProxyTarget> {
  const namedPort = parseNamedPort('service', text);
  const portName = /^\d+$/.test(namedPort.port) ? await portNameOf(core, namespace, namedPort) : namedPort.port;
  const stored = await core.store.read(endpoints, namespace, namedPort.name);
  if (!stored) throw statusErrors.notFound(endpoints, namedPort.name);
  const { subsets = [] } = stored.object as Endpoints;
  const candidates = subsets.flatMap(({ addresses = [], ports = [] }) => {
    const port = ports.find(({ name = '' }) => name === portName)?.port;
    return port === undefined ? [] : addresses.map((address) => ({ address, port }));
  });
  const start = Math.floor(core.random.float() * candidates.length);
  for (const { address, port } of [...candidates.slice(start), ...candidates.slice(0, start)]) {
    const pod = podAt(core, namespace, address);
    if (pod) return targetOf(core, { pod, ip: address.ip, port }, namedPort.secure);
  }
  throw statusErrors.serviceUnavailable(`no endpoints available for service ${goQuote(text)}`);
}

async function portNameOf(core: ProxyDeps, namespace: string, { name, port }: NamedPort): Promise<string> {
  const stored = await core.store.read(services, namespace, name);
  if (!stored) throw statusErrors.notFound(services, name);
  const found = (stored.object as Service).spec.ports?.find((one) => one.port === Number(port));
  if (found) return found.name ?? '';
  throw statusErrors.serviceUnavailable(`no service port ${Number(port)} found for service ${goQuote(name)}`);
}

/**
 * The pod with this address. Undefined for other addresses: users may write Endpoints with any address, which the
 * server must not connect to.
 */
function podAt(core: ProxyDeps, namespace: string, { ip, targetRef }: EndpointAddress): Pod | undefined {
  if (targetRef?.kind !== 'Pod' || targetRef.namespace !== namespace) return undefined;
  const pod = core.store.cached(pods, namespace, targetRef.name ?? '')?.object as Pod | undefined;
  return pod?.status?.podIPs?.some((one) => one.ip === ip) || pod?.status?.podIP === ip ? pod : undefined;
}

function targetOf(core: ProxyDeps, address: PodAddress, secure: boolean): ProxyTarget {
  const { pod, ip, port } = address;
  if (!ip || !pod.spec.nodeName) throw statusErrors.badRequest('address not allowed');
  return { host: hostPort(ip, port), transport: createPodTransport(core, address, secure) };
}

/** Finds the kubelet of a node. */
export async function nodeTarget(core: ProxyDeps, { name: text }: ProxyPlace): Promise<ProxyTarget> {
  const { name, port } = parseNamedPort('node', text);
  const stored = await core.store.read(nodes, '', name);
  if (!stored) throw statusErrors.notFound(nodes, name);
  const { status } = stored.object as Node;
  const kubeletPort = status?.daemonEndpoints?.kubeletEndpoint?.Port || 10_250;
  if (port !== '' && Number(port) !== kubeletPort) {
    throw unreachable(`port ${port} of node ${name} is not proxied; use the port of its kubelet, ${kubeletPort}`);
  }
  const ip = status?.addresses?.find(({ type }) => type === 'InternalIP')?.address ?? name;
  return { host: hostPort(ip, kubeletPort), transport: { request: (request) => sendToKubelet(core, name, request) } };
}

export function unreachable(reason: string): Error {
  return statusErrors.serviceUnavailable(`error trying to reach service: ${reason}`);
}

/** Sends HTTP requests to a port of a pod. Each request opens its own connection. */
function createPodTransport(core: PodDeps, address: PodAddress, secure: boolean): HttpTransport {
  return {
    async request(request) {
      const plain = await connectToPod(core, address, request.signal);
      try {
        const connection = secure ? await startTls(core, plain) : plain;
        return await exchangeHttp1(connection, request);
      } catch (error) {
        plain.destroy();
        throw readable(error, `${address.ip}:${address.port}`);
      }
    },
  };
}

function startTls(core: PodDeps, connection: ByteStream): Promise<ByteStream> {
  if (!core.startTls) throw new Error('this server cannot speak TLS to pods');
  return core.startTls(connection);
}

/** Shortens the error of a port-forward, which contains paths of the node. */
function readable(error: unknown, address: string): unknown {
  const isRefused = error instanceof Error && /connection refused/i.test(error.message);
  return isRefused ? new Error(`dial tcp ${address}: connect: connection refused`) : error;
}
