import { once } from 'node:events';
import { request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Duplex } from 'node:stream';
import { CodedError } from '@trireme/base';
import { silentLogger } from '@trireme/ports';
import { expect, it, onTestFinished } from 'vitest';
import { pullProxyPassword, pullProxyUrl, startPullProxy } from './pull-proxy.ts';

const password = pullProxyPassword({ sealingKey: 'known to few' });
// Larger than the buffers of a socket.
const layer = Buffer.alloc(8 * 1024 * 1024);

/** A fake registry that sends a layer and closes the connection. */
function registry(): Duplex {
  return new Duplex({
    allowHalfOpen: false,
    read() {
      this.push(layer);
      this.push(null);
    },
    write: (_chunk, _encoding, done) => done(),
  });
}

async function raise(): Promise<URL> {
  const dial = async (host: string) => {
    if (host === 'inside') throw new CodedError('refused-target', 'no registry may be there');
    if (host === 'nowhere') throw new Error('not found');
    return registry();
  };
  const proxy = await startPullProxy({ host: '127.0.0.1', port: 0, password, dial, logger: silentLogger });
  onTestFinished(() => void proxy.close());
  return new URL(pullProxyUrl('127.0.0.1', (proxy.address() as AddressInfo).port, password));
}

/** Opens a tunnel as containerd does, with the credentials in the proxy's URL. */
async function open(proxy: URL, target: string) {
  const authorization = `Basic ${Buffer.from(`${proxy.username}:${proxy.password}`).toString('base64')}`;
  const headers = proxy.username ? { 'proxy-authorization': authorization } : {};
  const asked = request(proxy.origin, { method: 'CONNECT', path: target, headers, agent: false }).end();
  const [response, socket, head] = await once(asked, 'connect');
  if (head.length > 0) socket.unshift(head);
  onTestFinished(() => socket.destroy());
  return { status: response.statusCode, socket };
}

it('carries all bytes between the client and the target of CONNECT', async () => {
  const { status, socket } = await open(await raise(), 'registry.example:443');
  expect(status).toBe(200);
  let length = 0;
  for await (const chunk of socket) length += chunk.length;
  expect(length).toBe(layer.length);
});

it.each([
  ['without a password', '', ''],
  ['with a wrong one', 'node', 'guess'],
])('refuses a client %s', async (_, username, guess) => {
  const proxy = await raise();
  Object.assign(proxy, { username, password: guess });
  expect((await open(proxy, 'registry.example:443')).status).toBe(407);
});

it.each([
  ['nonsense', 'nonsense', 403],
  ['a reserved address', 'inside:443', 403],
  ['an unreachable host', 'nowhere:443', 502],
])('refuses %s', async (_, target, status) => {
  expect((await open(await raise(), target)).status).toBe(status);
});

it('refuses a request that is not CONNECT', async () => {
  const [response] = await once(request((await raise()).origin).end(), 'response');
  expect(response.statusCode).toBe(405);
});
