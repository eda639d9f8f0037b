import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import type { ClusterSpec } from '../cluster-spec.ts';
import { choosePorts, keepPorts } from './ports.ts';

/** A port on which another server listens. */
async function takenPort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return (server.address() as AddressInfo).port;
}

it.each([0, 1, 13, 22, 31])('refuses a port if the port %i above it, which a cluster needs, is in use', async (by) => {
  const taken = await takenPort();
  await expect(choosePorts(taken - by, 3)).rejects.toThrow('is in use on this machine. A cluster at --port');
});

it('refuses to start a stopped cluster if another program uses its port', async () => {
  const spec = { name: 'ports-test', port: await takenPort(), members: [] } as unknown as ClusterSpec;
  await expect(keepPorts(spec)).rejects.toThrow('Cluster ports-test needs it. Stop the program that listens there');
});
