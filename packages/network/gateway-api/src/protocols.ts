import type { Listener } from './kinds/gateway.ts';

/** Listeners with the same `wire` can have one port, because the host of a request or a handshake tells them apart. */
const protocols = new Map([
  ['HTTP', { wire: 'HTTP', routes: ['HTTPRoute', 'GRPCRoute'] }],
  ['HTTPS', { wire: 'TLS', routes: ['HTTPRoute', 'GRPCRoute'] }],
  ['TLS', { wire: 'TLS', routes: ['TLSRoute'] }],
  ['TCP', { wire: 'TCP', routes: ['TCPRoute'] }],
  ['UDP', { wire: 'UDP', routes: ['UDPRoute'] }],
]);

export const protocolNames: readonly string[] = [...protocols.keys()];

type Port = Pick<Listener, 'port' | 'protocol'>;

export function routeKindsOf(protocol: string): readonly string[] {
  return protocols.get(protocol)?.routes ?? [];
}

export function transportOf({ protocol }: Port): 'TCP' | 'UDP' {
  return protocol === 'UDP' ? 'UDP' : 'TCP';
}

/** '80/TCP' */
export function portText(listener: Port): string {
  return `${listener.port}/${transportOf(listener)}`;
}

/** False for a protocol that is not supported, because it takes no port. */
export function hasSamePort(a: Port, b: Port): boolean {
  return (
    a.port === b.port && transportOf(a) === transportOf(b) && protocols.has(a.protocol) && protocols.has(b.protocol)
  );
}

export function canShare(a: Port, b: Port): boolean {
  return protocols.get(a.protocol)?.wire === protocols.get(b.protocol)?.wire;
}
