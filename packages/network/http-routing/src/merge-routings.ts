import { listenerName } from './public-port.ts';
import type { HttpListener, HttpRouting } from './routing.ts';

/** Combines the listeners of equal ports. For a port that is used with two protocols, and for equal hosts, the first routing counts. */
export function mergeRoutings(routings: readonly HttpRouting[]): HttpRouting {
  const listeners = new Map<string, HttpListener>();
  for (const listener of routings.flatMap((routing) => routing.listeners)) {
    const name = listenerName(listener);
    const first = listeners.get(name);
    if (!first) listeners.set(name, listener);
    else if (canCombine(first, listener)) listeners.set(name, combine(first, listener));
  }
  return { listeners: [...listeners.values()] };
}

function canCombine(first: HttpListener, second: HttpListener): boolean {
  return !first.stream && !second.stream && !first.certificates === !second.certificates;
}

function combine(first: HttpListener, second: HttpListener): HttpListener {
  const hosts = [...first.hosts, ...second.hosts];
  if (!first.certificates) return { ...first, hosts };
  const certificates = [...first.certificates, ...(second.certificates ?? [])];
  const tlsStreams = [...(first.tlsStreams ?? []), ...(second.tlsStreams ?? [])];
  return { ...first, hosts, certificates, ...(tlsStreams.length > 0 && { tlsStreams }) };
}
