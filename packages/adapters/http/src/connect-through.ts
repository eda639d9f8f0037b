import { once } from 'node:events';
import { request as httpRequest, type IncomingMessage } from 'node:http';
import { request as httpsRequest } from 'node:https';
import type { Duplex } from 'node:stream';
import type { SecureContext } from 'node:tls';
import { CodedError, getOwn, hostPort } from '@trireme/base';

const connectTimeoutMs = 10_000;

/** Opens a tunnel through an HTTP proxy. `secureContext` has the CAs for a proxy with TLS; default: those of Node. */
export async function connectThrough(
  proxy: URL,
  host: string,
  port: number,
  secureContext?: SecureContext,
): Promise<Duplex> {
  const request = getOwn({ 'http:': httpRequest, 'https:': httpsRequest }, proxy.protocol);
  if (!request)
    throw new CodedError(
      'unknown-proxy',
      `connect through ${proxy.host}: HTTPS_PROXY must begin with http:// or https://`,
    );
  const target = hostPort(host, port);
  const credentials = `${decodeURIComponent(proxy.username)}:${decodeURIComponent(proxy.password)}`;
  const headers = {
    host: target,
    ...(proxy.username ? { 'proxy-authorization': `Basic ${Buffer.from(credentials).toString('base64')}` } : {}),
  };
  const asked = request(proxy.origin, {
    method: 'CONNECT',
    path: target,
    headers,
    agent: false,
    ...(secureContext && { secureContext }),
  });
  asked.end();
  const answer = once(asked, 'connect') as Promise<[IncomingMessage, Duplex, Buffer]>;
  const timer = setTimeout(
    () => asked.destroy(new Error(`no connection through ${proxy.host} within ${connectTimeoutMs} ms`)),
    connectTimeoutMs,
  );
  const [{ statusCode }, socket, head] = await answer.finally(() => clearTimeout(timer));
  if (statusCode !== 200) {
    socket.destroy();
    throw new CodedError('proxy-refused', `connect to ${target}: the proxy ${proxy.host} answered ${statusCode}`);
  }
  if (head.length > 0) socket.unshift(head);
  return socket;
}
