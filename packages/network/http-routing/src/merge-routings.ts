import { isChallengePath } from './challenge-path.ts';
import { createHostTable } from './host-table.ts';
import { listenerName } from './public-port.ts';
import { type HttpListener, type HttpRouting, type HttpRule, hostText, type VirtualHost } from './routing.ts';

/** Combines the listeners of equal ports. For a port that is used with two protocols, and for requests that both match, the first routing counts. */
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
  const hosts = [...withFallbacks(first.hosts, second), ...second.hosts];
  if (!first.certificates) return { ...first, hosts };
  // A self-signed certificate must not hide a real one.
  const certificates = [...first.certificates, ...(second.certificates ?? [])].sort(
    (a, b) => Number(!a.pair) - Number(!b.pair),
  );
  const tlsStreams = [...(first.tlsStreams ?? []), ...(second.tlsStreams ?? [])];
  return { ...first, hosts, certificates, ...(tlsStreams.length > 0 && { tlsStreams }) };
}

/** Leaves the requests that no rule of `hosts` matches to the other listener. */
function withFallbacks(hosts: readonly VirtualHost[], other: HttpListener): readonly VirtualHost[] {
  const fallbacks = createHostTable(other.hosts.map((each) => [each.host, each] as const));
  const streams = createHostTable((other.tlsStreams ?? []).map((each) => [each.host, each] as const));
  return hosts.flatMap((own) => {
    const name = hostText(own.host);
    // A stream cannot be divided by paths, and challenges arrive without TLS.
    if (streams.find(name) && own.rules.every(isChallenge)) return [];
    const fallback = own.rules.some(takesAll) ? undefined : fallbacks.find(name);
    return [fallback ? { ...fallback, host: own.host, rules: [...own.rules, ...fallback.rules] } : own];
  });
}

const takesAll = ({ match: { path } }: HttpRule): boolean => path?.type === 'prefix' && path.path === '/';
const isChallenge = ({ match: { path } }: HttpRule): boolean => path?.type !== 'regex' && isChallengePath(path?.path);
