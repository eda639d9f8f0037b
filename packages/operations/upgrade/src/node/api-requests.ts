import { createHttpsTransport } from '@trireme/adapter-http';
import { readNodeIdentity } from '@trireme/agent';
import { CodedError } from '@trireme/base';
import type { JsonRequest } from '@trireme/client';
import type { HttpTransport } from '@trireme/ports';

/** A request that ends after ten seconds. */
export function timed(method: string, path: string, body?: object): JsonRequest {
  return { what: `${method} ${path}`, method, path, body, signal: AbortSignal.timeout(10_000) };
}

/** Connects as the kubelet or the proxy of the node in `directory`. */
export function connectAsNode(
  directory: string,
  user: 'kubeletClient' | 'proxyClient',
  urls?: readonly string[],
): HttpTransport {
  const identity = readNodeIdentity(directory);
  if (!identity) throw new CodedError('no-node', `read ${directory}: no node has joined from it`);
  return createHttpsTransport({
    endpoints: urls ?? identity.endpoints,
    tls: { ca: identity.caPem, cert: identity[user], key: identity.keys[user] },
    connectTimeoutMs: 1000,
  });
}
