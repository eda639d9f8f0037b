import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fromUtf8, utf8 } from '@trireme/base';
import { createMetrics } from '@trireme/base/metrics';
import { type HttpHandler, silentLogger } from '@trireme/ports';
import { expect, it, onTestFinished } from 'vitest';
import { metricsSocket, readMetrics, serveMetrics } from './metrics-socket.ts';
import { withNeighbourMetrics } from './with-neighbour-metrics.ts';

function directoryForTest(): string {
  const directory = mkdtempSync(join(tmpdir(), 'trireme-metrics-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

it('/metrics includes the current metrics of a neighbouring process', async () => {
  const socket = metricsSocket(directoryForTest(), 'proxy');
  const metrics = createMetrics();
  const synced = metrics.counter('synced_total', 'Changes of the rules.').of();
  serveMetrics(socket, metrics, silentLogger);
  const own: HttpHandler = async ({ path }) => ({
    status: path === '/no' ? 403 : 200,
    headers: {},
    body: utf8('own 1\n'),
  });
  const handler = withNeighbourMetrics(own, () => readMetrics(socket));
  const get = async (path: string): Promise<string> => {
    const { body } = await handler({ method: 'GET', path, headers: {} }, { address: '' });
    return fromUtf8(body as Uint8Array);
  };
  synced.add(2);
  await expect.poll(() => get('/metrics')).toMatch(/^own 1\n(.*\n)*synced_total 2\n$/);
  expect(await get('/pods')).toBe('own 1\n');
});

it('a process that does not run has no metrics', async () => {
  const socket = metricsSocket(directoryForTest(), 'controllers');
  expect(await readMetrics(socket)).toBe('');
});

it('a restarted process replaces the socket of its killed predecessor', async () => {
  const directory = directoryForTest();
  const socket = join(directory, 'left.sock');
  writeFileSync(socket, '');
  const metrics = createMetrics();
  metrics.gauge('now', 'Now.').of().set(1);
  serveMetrics(socket, metrics, silentLogger);
  await expect.poll(() => readMetrics(socket)).toContain('now 1');
});
