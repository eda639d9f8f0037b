import type { HttpListener } from './routing.ts';

/** The Service in front of the data paths of all nodes. */
export const httpService = { namespace: 'kube-system', name: 'trireme-ingress' } as const;

const distance = 10_000;
/** Ports of the node itself: its health, its kubelet and its DNS. */
const ofNode: ReadonlySet<number> = new Set([10_053, 10_249, 10_250, 10_256]);

/**
 * The port of a node's address at which its data path serves the public port. The Service in front of the data path translates
 * it, so a node can have a web server of its own at port 80.
 */
export function nodePortOf(port: number): number {
  return port + distance;
}

/** False if `nodePortOf` gives a port that the data path cannot have. */
export function isPublicPort(port: number): boolean {
  return port > 0 && nodePortOf(port) <= 65_535 && !ofNode.has(nodePortOf(port));
}

/** The name of a public port in a Service in front of the data path. */
export function httpPortName(port: number, protocol = 'TCP'): string {
  if (protocol === 'UDP') return `udp-${port}`;
  return port === 80 ? 'http' : port === 443 ? 'https' : `port-${port}`;
}

/** The opposite of `httpPortName`. NaN for another name. */
export function publicPortNamed(name: string): number {
  return name === 'http' ? 80 : name === 'https' ? 443 : Number(/^(?:port|udp)-(\d+)$/.exec(name)?.[1]);
}

/** Identifies a listener on a node, and names its port in the node's EndpointSlices: 'http', 'GATEWAY-UID-udp-53'. */
export function listenerName({
  port,
  gatewayUid,
  stream,
}: Pick<HttpListener, 'port' | 'gatewayUid' | 'stream'>): string {
  return `${gatewayUid ? `${gatewayUid}-` : ''}${httpPortName(port, stream?.protocol)}`;
}

/** The labels of the EndpointSlice, beside `httpService`, in which a node lists the ports that it serves for the Services of Gateways. */
export const ownPortsLabels = { 'endpointslice.kubernetes.io/managed-by': 'gateways.trireme' } as const;
