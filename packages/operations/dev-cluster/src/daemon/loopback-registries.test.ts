import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { withLoopbackRegistries } from './loopback-registries.ts';

it('connects to a port on loopback only while the settings name it', async () => {
  const server = createServer((socket) => socket.end('registry')).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  let named = [{ host: '127.0.0.1', port }];
  const dial = withLoopbackRegistries(
    () => Promise.reject(new Error('refused')),
    async () => named,
  );
  expect(await text(await dial('127.0.0.1', port))).toBe('registry');
  named = [{ host: '127.0.0.1', port: port + 1 }];
  await expect(dial('127.0.0.1', port)).rejects.toThrow('refused');
});
