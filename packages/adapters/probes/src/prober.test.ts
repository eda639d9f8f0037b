import { createServer, type Server } from 'node:http';
import { createServer as createHttp2Server, type ServerHttp2Stream } from 'node:http2';
import { type AddressInfo, createServer as createTcpServer, type Server as NetServer } from 'node:net';
import { kubernetesMinor } from '@trireme/base/kubernetes-release';
import { freePorts } from '@trireme/programs';
import { afterEach, describe, expect, it } from 'vitest';
import { createProber } from './prober.ts';

const prober = createProber();
const host = '127.0.0.1';
const open: { close(): unknown }[] = [];

async function listen(server: NetServer): Promise<number> {
  open.push(server);
  await new Promise<void>((resolve) => server.listen(0, host, resolve));
  return (server.address() as AddressInfo).port;
}

/** A port that nothing listens on, and that no other test takes. */
async function closedPort(): Promise<number> {
  const [port = 0] = await freePorts(1);
  return port;
}

function webServer(): Server {
  return createServer((request, response) => {
    if (request.url === '/slow') return;
    if (request.url === '/away') response.writeHead(302, { location: 'http://elsewhere.invalid/' }).end('moved');
    else if (request.url === '/broken') response.writeHead(302, { location: 'http://[' }).end();
    else if (request.url === '/redirect') response.writeHead(302, { location: '/ok' }).end();
    else if (request.url === '/loop') response.writeHead(302, { location: '/loop' }).end();
    else if (request.url === '/bad') response.writeHead(503).end('no');
    else response.writeHead(200).end(`${request.headers['user-agent']} ${request.headers['x-probe'] ?? ''}`);
  });
}

afterEach(() => {
  for (const server of open.splice(0)) server.close();
});

describe('the prober', () => {
  it('probes over HTTP', async () => {
    const port = await listen(webServer());
    const probe = (path: string, timeoutMs = 60_000) =>
      prober.http({ scheme: 'http', host, port, path, headers: [{ name: 'X-Probe', value: 'a' }], timeoutMs });
    expect(await probe('/ok')).toEqual({ result: 'success', output: `kube-probe/1.${kubernetesMinor} a` });
    expect(await probe('/redirect')).toMatchObject({ result: 'success' });
    expect(await probe('/away')).toMatchObject({
      result: 'success',
      warning: 'Probe terminated redirects, Response body: moved',
    });
    expect(await probe('/broken')).toMatchObject({ result: 'failure' });
    for (const path of ['bad', '//127.0.0.2:9/bad', 'http://127.0.0.2:9/bad'])
      expect((await probe(path)).output, path).toBe('HTTP probe failed with statuscode: 503');
    expect(await probe('/loop')).toMatchObject({ result: 'failure' });
    expect(await probe('/bad')).toEqual({ result: 'failure', output: 'HTTP probe failed with statuscode: 503' });
    const slow = await probe('/slow', 50);
    expect(slow.result).toBe('failure');
    expect(slow.output).toContain('context deadline exceeded');
    const refused = await prober.http({
      scheme: 'http',
      host,
      port: await closedPort(),
      path: '/',
      headers: [],
      timeoutMs: 60_000,
    });
    expect(refused.output).toMatch(
      /^Get "http:\/\/127\.0\.0\.1:\d+\/": dial tcp 127\.0\.0\.1:\d+: connect: connection refused$/,
    );
  });

  it('probes over TCP', async () => {
    const port = await listen(createTcpServer((socket) => socket.destroy()));
    expect(await prober.tcp({ host, port, timeoutMs: 60_000 })).toEqual({ result: 'success', output: '' });
    const closed = await closedPort();
    expect(await prober.tcp({ host, port: closed, timeoutMs: 60_000 })).toEqual({
      result: 'failure',
      output: `dial tcp 127.0.0.1:${closed}: connect: connection refused`,
    });
  });

  it('probes over gRPC', async () => {
    const server = createHttp2Server();
    server.on('stream', (stream: ServerHttp2Stream) => {
      const parts: Buffer[] = [];
      stream.on('data', (part: Buffer) => parts.push(part));
      stream.on('end', () => {
        const service = Buffer.concat(parts).subarray(7).toString();
        const status = service === 'down' ? 2 : 1;
        stream.respond({ ':status': 200, 'content-type': 'application/grpc' }, { waitForTrailers: true });
        stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': service === 'none' ? '12' : '0' }));
        stream.end(Buffer.from([0, 0, 0, 0, 2, 8, status]));
      });
    });
    const port = await listen(server as unknown as NetServer);
    const ask = (service: string) => prober.grpc({ host, port, service, timeoutMs: 60_000 });
    expect(await ask('')).toEqual({ result: 'success', output: '' });
    expect(await ask('down')).toEqual({
      result: 'failure',
      output: 'service unhealthy (responded with "NOT_SERVING")',
    });
    expect((await ask('none')).output).toContain('does not implement the grpc health protocol');
    const refused = await prober.grpc({ host, port: await closedPort(), service: '', timeoutMs: 60_000 });
    expect(refused.result).toBe('failure');
  });
});
