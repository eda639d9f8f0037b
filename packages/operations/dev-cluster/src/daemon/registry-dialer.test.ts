import { once } from 'node:events';
import { createServer as createHttpServer } from 'node:http';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { createRegistryDialer, reservedRanges } from './registry-dialer.ts';

async function listen(server: Server): Promise<number> {
  server.listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return (server.address() as AddressInfo).port;
}

const registry = () => listen(createServer((socket) => socket.end('a registry')));

async function read(socket: NodeJS.ReadableStream): Promise<string> {
  let text = '';
  for await (const chunk of socket) text += chunk;
  return text;
}

it.each([['127.0.0.1'], ['0.0.0.0'], ['169.254.169.254'], ['::1'], ['::ffff:127.0.0.1'], ['fe80::1'], ['10.244.3.4']])(
  'does not connect to %s, given as an address or as a name',
  async (address) => {
    const resolve = async () => [{ address, family: address.includes(':') ? 6 : 4 }];
    const dial = createRegistryDialer({ environment: {}, refused: [...reservedRanges, '10.244.0.0/16'], resolve });
    await expect(dial(address, 1)).rejects.toMatchObject({ code: 'refused-target' });
    await expect(dial('harmless.example', 1)).rejects.toMatchObject({ code: 'refused-target' });
    const behindProxy = createRegistryDialer({
      environment: { HTTPS_PROXY: '127.0.0.1:1' },
      refused: [address.includes(':') ? '::/0' : '0.0.0.0/0'],
    });
    await expect(behindProxy(address, 1)).rejects.toMatchObject({ code: 'refused-target' });
  },
);

it('connects only to the addresses that it has checked', async () => {
  const port = await registry();
  const resolve = async () => ['127.0.0.2', '127.0.0.1'].map((address) => ({ address, family: 4 }));
  const dial = createRegistryDialer({ environment: {}, refused: ['127.0.0.2/32'], resolve });
  expect(await read(await dial('registry.example', port))).toBe('a registry');
});

it("connects through the machine's own proxy with its credentials", async () => {
  const asked: unknown[] = [];
  const proxy = createHttpServer().on('connect', ({ url, headers }, socket) => {
    asked.push([url, headers['proxy-authorization']]);
    socket.end(url === 'closed.example:443' ? 'HTTP/1.1 403 No\r\n\r\n' : 'HTTP/1.1 200 Yes\r\n\r\na registry');
  });
  const environment = { HTTPS_PROXY: `http://me:p%40ss@127.0.0.1:${await listen(proxy)}` };
  const dial = createRegistryDialer({ environment, refused: reservedRanges });
  expect(await read(await dial('registry.example', 443))).toBe('a registry');
  expect(asked).toEqual([['registry.example:443', `Basic ${btoa('me:p@ss')}`]]);
  await expect(dial('closed.example', 443)).rejects.toThrow('answered 403');
});

it('names a proxy with an unsupported scheme', async () => {
  const dial = createRegistryDialer({ environment: { HTTPS_PROXY: 'socks5://127.0.0.1:1' }, refused: [] });
  await expect(dial('registry.example', 443)).rejects.toThrow('must begin with http:// or https://');
});
