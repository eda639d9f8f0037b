import { createServer, type Server } from 'node:http';
import { createServer as createHttp2Server, type ServerHttp2Stream } from 'node:http2';
import { type AddressInfo, createServer as createTcpServer, type Server as NetServer } from 'node:net';
import { kubernetesMinor } from '@trireme/base/kubernetes-release';
import type { HttpProbe } from '@trireme/ports';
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
    expect(await probe('/ok')).toEqual({ result: 'success', output: `kube-probe/1.${kubernetesMinor} a`, status: 200 });
    expect(await probe('/redirect')).toMatchObject({ result: 'success' });
    expect(await probe('/away')).toMatchObject({
      result: 'success',
      warning: 'Probe terminated redirects, Response body: moved',
    });
    expect(await probe('/broken')).toMatchObject({ result: 'failure' });
    expect(await probe('/loop')).toMatchObject({ result: 'failure' });
    expect(await probe('/bad')).toEqual({
      result: 'failure',
      output: 'HTTP probe failed with statuscode: 503',
      page: expect.any(String),
      status: 503,
    });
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

  /** Probes a server that answers with these bytes in turn. Returns the outcome, and the requests as they arrived. */
  async function probeScript(answers: readonly string[], more: Partial<HttpProbe> = {}) {
    const requests: string[] = [];
    const server = createTcpServer((socket) => {
      socket.on('error', () => undefined);
      socket.once('data', (request) =>
        socket.end(answers[requests.push(request.toString('latin1')) - 1] ?? '', 'latin1'),
      );
    });
    const port = await listen(server);
    const outcome = await prober.http({
      scheme: 'http',
      host,
      port,
      path: '/',
      headers: [],
      timeoutMs: 60_000,
      ...more,
    });
    return { ...outcome, requests: requests.map((each) => each.replace(`:${port}`, '').trim().split('\r\n')) };
  }
  const ok = 'HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok';

  it.each([
    ['lines without CR', 'HTTP/1.1 200 OK\nContent-Length: 2\n\nok'],
    ['a large header', ok.replace('Content', `A: ${'0'.repeat(2 << 20)}\r\nContent`)],
    ['a continued line and no length', 'HTTP/1.0 200\nA: b\n c\n\nok'],
    ['bytes after the body', `${ok}\n`],
    ['early hints', `HTTP/1.1 103 Early Hints\r\n\r\n${ok}`],
    ['a length beside chunks', ok.replace('\r\nok', 'Transfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\n\r\n')],
    ['inherited names and Latin-1', ok.replace('Content', 'constructor: \xe9\r\n__proto__: a\r\nContent')],
  ])('accepts an answer with %s, as Go does', async (_, answer) => {
    expect(await probeScript([answer])).toMatchObject({ result: 'success', output: 'ok' });
  });

  it.each(['', 'ok\n\n', 'HTTP/1.1 200 OK\n'])('fails for the answer %j', async (answer) => {
    expect(await probeScript([answer])).toMatchObject({ result: 'failure' });
  });

  it('sends the path as it is, and the headers as Go does', async () => {
    const given = { host: 'web', accept: '', constructor: 'gr\xfcn\u010a', 'content-length': '5' };
    const headers = Object.entries(given).map(([name, value]) => ({ name, value }));
    const { requests } = await probeScript([ok], { path: '//127.0.0.2:9/../a b', headers });
    expect(requests).toEqual([
      [
        'GET //127.0.0.2:9/../a%20b HTTP/1.1',
        'Host: web',
        `User-Agent: kube-probe/1.${kubernetesMinor}`,
        'Constructor: gr\xc3\xbcn\xc4\x8a',
        'Connection: close',
      ],
    ]);
  });

  it('follows a redirect with the bytes of its target, and none with the status 300', async () => {
    const moved = (status: number): string => `HTTP/1.1 ${status}\nLocation: /caf\xc3\xa9\n\n`;
    const { requests, warning } = await probeScript([moved(302), moved(300)]);
    expect(requests.map(([line]) => line)).toEqual(['GET / HTTP/1.1', 'GET /caf%C3%A9 HTTP/1.1']);
    expect(warning).toContain('Probe terminated redirects');
  });

  it.each<Partial<HttpProbe>>([
    { host: '' },
    { host: `a@${host}` },
    { host: `${host}\0` },
    { port: 65_536 },
    { headers: [{ name: 'A', value: 'b\r\nC: d' }] },
  ])('fails without a request for %j', async (more) => {
    expect(await probeScript([ok], more)).toMatchObject({ result: 'failure', requests: [] });
  });

  it('tells that a server has no TLS', async () => {
    expect(await probeScript([ok], { scheme: 'https' })).toMatchObject({ result: 'failure', lacksTls: true });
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
