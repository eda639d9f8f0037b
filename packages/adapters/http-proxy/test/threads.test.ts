import { MessageChannel } from 'node:worker_threads';
import type { HttpRule } from '@trireme/http-routing';
import { silentLogger } from '@trireme/ports';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createThreadedHttpProxy, serveInWorker } from '../src/index.ts';
import { freePort, host, sendRaw, startEndpoint, toWeb } from './world.ts';

/** With `isApart`, the worker has a port of its own, so that a test can choose the thread. */
async function startThreads(rule: HttpRule, isApart: boolean) {
  const main = await freePort();
  const worker = isApart ? await freePort() : main;
  const { port1, port2 } = new MessageChannel();
  const endpoint = await startEndpoint(async (request, response) =>
    response.end(Buffer.concat(await request.toArray())),
  );
  serveInWorker(silentLogger, { host, nodePort: () => worker }, port2);
  const proxy = createThreadedHttpProxy(
    { logger: silentLogger, checkPassword: async () => false },
    { host, nodePort: () => main },
    [port1],
  );
  onTestFinished(async () => {
    await proxy.stop();
    port1.close();
    endpoint.server.close();
  });
  proxy.setBackends([['default/web:80', { protocol: 'http', endpoints: [{ address: host, port: endpoint.port }] }]]);
  const states = await proxy.route({ listeners: [{ port: 80, hosts: [{ host: { type: 'any' }, rules: [rule] }] }] });
  expect(states).toEqual([{ port: 80 }]);
  return { proxy, main, worker };
}

const post = (port: number, body = 'hello') =>
  sendRaw(port, `POST / HTTP/1.1\r\nhost: a\r\nconnection: close\r\ncontent-length: ${body.length}\r\n\r\n${body}`);

describe.runIf(process.platform === 'linux')('a data path with two threads', () => {
  it('shares a port, and counts and logs the requests of both', async () => {
    const { proxy, main } = await startThreads(toWeb, false);
    const lines: string[] = [];
    proxy.logRequests((text) => lines.push(...text.trimEnd().split('\n')));
    await proxy.metricsText();
    for (let i = 0; i < 40; i++) expect(await post(main)).toMatch(/^HTTP.1.1 200.*hello$/s);
    const text = await proxy.metricsText();
    expect(text).toContain('trireme_http_requests_total{host="",route="test",status="2xx"} 40\n');
    expect(text).toContain('trireme_http_request_duration_seconds_bucket{route="test",le="+Inf"} 40\n');
    expect(text.match(/# TYPE trireme_http_requests_total/g)).toHaveLength(1);
    await expect.poll(() => lines.length).toBe(40);
  });

  it('has one rate limit for both', async () => {
    const rateLimits = { rates: [{ perSecond: 0.001, burst: 2 }], maxOpenRequests: undefined, exemptRanges: [] };
    const { main, worker } = await startThreads({ ...toWeb, rateLimits }, true);
    const statuses: string[] = [];
    for (const port of [worker, main, worker, main, worker]) statuses.push((await post(port)).slice(9, 12));
    expect(statuses).toEqual(['200', '200', '200', '503', '503']);
  });

  it('keeps a large body while it asks for the limit, and frees the place of a finished request', async () => {
    const { worker } = await startThreads(
      { ...toWeb, rateLimits: { rates: [], maxOpenRequests: 1, exemptRanges: [] } },
      true,
    );
    const body = '0123456789'.repeat(100_000);
    for (let i = 0; i < 3; i++) expect((await post(worker, body)).endsWith(`\r\n\r\n${body}`)).toBe(true);
  });
});
