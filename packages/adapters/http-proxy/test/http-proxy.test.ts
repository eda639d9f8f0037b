import { once } from 'node:events';
import type { Server } from 'node:http';
import { Agent, type IncomingMessage, request } from 'node:http';
import {
  type ClientHttp2Session,
  connect as connectHttp2,
  createServer as createHttp2Server,
  type ServerHttp2Stream,
} from 'node:http2';
import { type AddressInfo, connect, createServer } from 'node:net';
import { text } from 'node:stream/consumers';
import { connect as connectTls } from 'node:tls';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Http1Connection } from '../src/client/http1-connection.ts';
import {
  freePort,
  host,
  sendRaw,
  startEndpoint,
  startProxy,
  startRawEndpoint,
  type TestProxy,
  toWeb,
} from './world.ts';

let proxy: TestProxy;
let endpoint: { readonly server: Server; readonly port: number };
const agent = new Agent({ keepAlive: true });

beforeAll(async () => {
  proxy = await startProxy();
  endpoint = await startEndpoint(async (incoming, outgoing) => {
    const body = await text(incoming);
    if (incoming.url === '/stream') {
      for (const part of ['one,', 'two,', 'three']) outgoing.write(part);
      outgoing.end();
      return;
    }
    const { method, url, headers } = incoming;
    outgoing.setHeader('x-method', method ?? '');
    outgoing.end(JSON.stringify({ method, url, headers, body }));
  });
  proxy.setEndpoints(endpoint.port);
});
afterAll(async () => {
  agent.destroy();
  endpoint.server.closeAllConnections();
  endpoint.server.close();
  await proxy.stop();
});

async function ask(
  path: string,
  options: {
    readonly method?: string;
    readonly headers?: Readonly<Record<string, string>>;
    readonly body?: string;
  } = {},
): Promise<{ readonly status: number; readonly headers: IncomingMessage['headers']; readonly body: string }> {
  const { method = 'GET', headers = {}, body } = options;
  const sent = request({ host, port: proxy.portOf(80), path, method, headers: { ...headers }, agent });
  sent.end(body);
  const [answer] = (await once(sent, 'response')) as [IncomingMessage];
  return { status: answer.statusCode ?? 0, headers: answer.headers, body: await text(answer) };
}

describe('a request', () => {
  it('arrives with its body, its Host, and the address of the client', async () => {
    const { status, body } = await ask('/a?b=c', { method: 'POST', headers: { host: 'shop.example' }, body: 'hello' });
    expect(status).toBe(200);
    expect(JSON.parse(body)).toMatchObject({
      method: 'POST',
      url: '/a?b=c',
      body: 'hello',
      headers: { host: 'shop.example', 'x-forwarded-for': host, 'x-forwarded-proto': 'http', 'x-forwarded-port': '80' },
    });
  });

  it('gets an id of its own', async () => {
    const pages = await Promise.all([ask('/'), ask('/')]);
    const ids = pages.map(({ body }) => JSON.parse(body).headers['x-request-id']);
    expect(ids.join()).toMatch(/^[0-9a-f]{32},[0-9a-f]{32}$/);
    expect(ids[0]).not.toBe(ids[1]);
  });

  it('gets its own bytes in their order, beside other large answers', async () => {
    const bodies = ['a', 'b', 'c'].map((name) => Array.from({ length: 50_000 }, (_, at) => `${name}${at}`).join());
    const pages = await Promise.all(bodies.map((body) => ask('/', { method: 'PUT', body })));
    expect(pages.map(({ body }, at) => JSON.parse(body).body === bodies[at])).toEqual([true, true, true]);
  });

  it('cannot pretend to come from elsewhere', async () => {
    const { body } = await ask('/', { headers: { 'x-forwarded-for': '10.9.9.9', 'x-real-ip': '10.9.9.9' } });
    const { headers } = JSON.parse(body) as { readonly headers: Readonly<Record<string, string>> };
    expect(headers).toMatchObject({
      'x-forwarded-for': host,
      'x-real-ip': host,
      'x-original-forwarded-for': '10.9.9.9',
    });
  });

  it.each([
    ['a large body', 'x'.repeat(3_000_000)],
    ['no body', ''],
  ])('passes %s on', async (_, body) => {
    const answer = await ask('/', { method: 'PUT', body });
    expect(JSON.parse(answer.body).body.length).toBe(body.length);
  });

  it('gets an answer of unknown length', async () => {
    expect((await ask('/stream')).body).toBe('one,two,three');
  });

  it('gets no body for HEAD', async () => {
    expect(await ask('/', { method: 'HEAD' })).toMatchObject({
      status: 200,
      headers: { 'x-method': 'HEAD' },
      body: '',
    });
  });

  it('can follow another one without waiting', async () => {
    const one = 'GET /stream HTTP/1.1\r\nHost: a\r\n\r\n';
    const answers = await sendRaw(
      proxy.portOf(80),
      `${one}${one}${one.replace('\r\n\r\n', '\r\nConnection: close\r\n\r\n')}`,
    );
    expect(answers.match(/HTTP\/1.1 200 OK/g)).toHaveLength(3);
  });

  it('works with HTTP/1.0', async () => {
    const answer = await sendRaw(proxy.portOf(80), 'GET /stream HTTP/1.0\r\n\r\n');
    expect(answer).toMatch(/^HTTP\/1.1 200 OK\r\n[\s\S]*connection: close\r\n\r\none,two,three$/);
  });
});

describe('bad input', () => {
  const get = 'GET / HTTP/1.1\r\nHost: a\r\n';
  it.each<[string, string, number]>([
    ['two lengths', `${get}Content-Length: 1\r\nContent-Length: 2\r\n\r\n`, 400],
    ['a length and chunks', `${get}Content-Length: 1\r\nTransfer-Encoding: chunked\r\n\r\n`, 400],
    ['a malformed length', `${get}Content-Length: +1\r\n\r\n`, 400],
    ['an unknown coding', `${get}Transfer-Encoding: gzip, chunked\r\n\r\n`, 501],
    ['a space before the colon', `${get}Transfer-Encoding : chunked\r\n\r\n`, 400],
    ['a continued line', `${get}X: a\r\n b\r\n\r\n`, 400],
    ['a single line feed', `${get}X: a\nY: b\r\n\r\n`, 400],
    ['a coding with a byte that looks like a space', `${get}Transfer-Encoding: chunked\xa0\r\n\r\n0\r\n\r\n`, 501],
    ['no Host', 'GET / HTTP/1.1\r\n\r\n', 400],
    ['two Hosts', `${get}Host: b\r\n\r\n`, 400],
    ['a target without a slash', 'GET a HTTP/1.1\r\nHost: a\r\n\r\n', 400],
    ['an unknown version', 'GET / HTTP/3.0\r\nHost: a\r\n\r\n', 505],
    ['another protocol', '\x16\x03\x01\x02\r\n\r\n', 400],
    ['a large head', `${get}X: ${'x'.repeat(70_000)}`, 431],
  ])('%s is refused', async (_, sent, status) => {
    expect(await sendRaw(proxy.portOf(80), sent)).toMatch(new RegExp(`^HTTP/1.1 ${status} `));
  });

  it('a request keeps its length if the header Connection names it', async () => {
    const fields = 'Content-Length: 5\r\nConnection: close, Content-Length\r\n';
    const answer = await sendRaw(proxy.portOf(80), `POST / HTTP/1.1\r\nHost: a\r\n${fields}\r\nhello`);
    expect(answer).toContain('"body":"hello"');
  });

  it('a malformed chunk ends the connection', async () => {
    const answer = await sendRaw(proxy.portOf(80), `${get}Transfer-Encoding: chunked\r\n\r\nxyz\r\n`);
    expect(answer).not.toContain('200 OK');
  });
});

describe('endpoints', () => {
  it('a request goes to another endpoint if one refuses connections', async () => {
    proxy.setEndpoints(await freePort(), endpoint.port);
    for (let round = 0; round < 10; round++) expect((await ask('/', { method: 'POST', body: 'a' })).status).toBe(200);
  });

  it('a GET is repeated if the endpoint closes the connection, a POST is not', async () => {
    const broken = await startRawEndpoint((socket) => socket.once('data', () => socket.destroy()));
    proxy.setEndpoints(broken.port, endpoint.port);
    const gets = await Promise.all(Array.from({ length: 20 }, () => ask('/')));
    expect(new Set(gets.map(({ status }) => status))).toEqual(new Set([200]));
    proxy.setEndpoints(broken.port);
    expect((await ask('/', { method: 'POST', body: 'a' })).status).toBe(502);
    broken.close();
  });

  it('an answer keeps its length if the header Connection names it', async () => {
    const odd = await startRawEndpoint((socket) =>
      socket.once('data', () =>
        socket.end('HTTP/1.1 200 OK\r\nContent-Length: 2\r\nConnection: Content-Length\r\n\r\nok'),
      ),
    );
    proxy.setEndpoints(odd.port);
    const answer = await sendRaw(proxy.portOf(80), 'GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n');
    odd.close();
    expect(answer).toContain('content-length: 2\r\n');
  });

  it.each([
    ['lines without CR', 'HTTP/1.1 200 OK\nContent-Length: 2\n\nok'],
    ['a name that is no token', 'HTTP/1.1 200 OK\r\nX-Time(ms): 1\r\nContent-Length: 2\r\n\r\nok'],
  ])('an answer with %s is passed on, and ends its connection', async (_, text) => {
    let connections = 0;
    const script = await startRawEndpoint((socket) => {
      connections++;
      socket.on('data', () => socket.write(text));
    });
    proxy.setEndpoints(script.port);
    const statuses = [(await ask('/')).status, (await ask('/')).status];
    script.close();
    expect([statuses, connections]).toEqual([[200, 200], 2]);
  });

  it('no endpoint: 503', async () => {
    proxy.setEndpoints();
    expect((await ask('/')).status).toBe(503);
  });

  it('an answer that breaks off is not taken for a whole one', async () => {
    const short = await startRawEndpoint((socket) =>
      socket.once('data', () => socket.end('HTTP/1.1 200 OK\r\nContent-Length: 10\r\n\r\nabc')),
    );
    proxy.setEndpoints(short.port);
    await expect(ask('/')).rejects.toThrow(/aborted|terminated/);
    short.close();
  });

  it('connections are upgraded', async () => {
    const echo = await startRawEndpoint((socket) =>
      socket.once('data', () => {
        socket.write('HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: echo\r\n\r\nhi,');
        socket.pipe(socket);
      }),
    );
    proxy.setEndpoints(echo.port);
    const client = connect(proxy.portOf(80), host);
    client.write('GET / HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: echo\r\n\r\n');
    let received = '';
    client.setEncoding('latin1').on('data', (part: string) => {
      received += part;
    });
    await expect.poll(() => received).toMatch(/^HTTP\/1.1 101 [\s\S]*upgrade: echo\r\n\r\nhi,$/);
    client.write('ping');
    await expect.poll(() => received).toMatch(/hi,ping$/);
    // More than the buffers between the two sockets hold.
    const before = received.length;
    client.write('x'.repeat(4_000_000));
    await expect.poll(() => received.length - before).toBe(4_000_000);
    client.destroy();
    echo.close();
    proxy.setEndpoints(endpoint.port);
  });
});

describe('HTTP/2', () => {
  const rules = [toWeb];
  const tls = { port: 443, certificates: [], hosts: [{ host: { type: 'any' as const }, rules }] };
  let session: ClientHttp2Session;
  beforeAll(async () => {
    await proxy.route({ listeners: [{ port: 80, hosts: tls.hosts }, tls] });
    session = connectHttp2(`https://localhost:${proxy.portOf(443)}`, { rejectUnauthorized: false });
  });
  afterAll(() => session.destroy());

  const askHttp2 = async (
    headers: Readonly<Record<string, string>>,
    body = '',
  ): Promise<readonly [unknown, string]> => {
    const stream = session.request({ ':path': '/', ...headers }, { endStream: body === '' });
    if (body !== '') stream.end(body);
    const [answer] = (await once(stream, 'response')) as [Readonly<Record<string, unknown>>];
    return [answer[':status'], await text(stream)];
  };

  it('clients that name no host in the handshake get a certificate', async () => {
    const client = connectTls({ host, port: proxy.portOf(443), rejectUnauthorized: false });
    await once(client, 'secureConnect');
    expect(client.getPeerCertificate().subject.CN).toContain('Trireme');
    client.destroy();
  });

  it('requests arrive with their bodies, whether or not a length is announced', async () => {
    const headers = { ':method': 'POST', cookie: 'a=b' };
    const [status, page] = await askHttp2(headers, 'hello');
    expect(status).toBe(200);
    const seen = {
      body: 'hello',
      headers: { 'x-forwarded-proto': 'https', 'transfer-encoding': 'chunked', cookie: 'a=b' },
    };
    expect(JSON.parse(page)).toMatchObject(seen);
    const [, other] = await askHttp2({ ...headers, 'content-length': '5' }, 'hello');
    expect(JSON.parse(other)).toMatchObject({ body: 'hello', headers: { 'content-length': '5' } });
  });

  it.each([
    ['a path with a space', { ':path': '/ a' }],
    ['a method with a space', { ':method': 'GET /a' }],
    ['a host with a slash', { ':authority': 'a/b' }],
  ])('%s is refused', async (_, headers) => {
    expect((await askHttp2(headers))[0]).toBe(400);
  });

  it('a path with a line end is refused', async () => {
    await expect(askHttp2({ ':path': '/ HTTP/1.1\r\nx: y' })).rejects.toThrow(/PROTOCOL_ERROR/);
  });

  it('a body that is longer than announced does not reach the endpoint as another request', async () => {
    const raw = { ':method': 'POST', 'content-length': '1' };
    await expect(askHttp2(raw, 'aGET / HTTP/1.1\r\n\r\n')).rejects.toThrow(/PROTOCOL_ERROR/);
  });

  it('gRPC calls reach an endpoint that speaks HTTP/2, and get their trailers', async () => {
    const server = createHttp2Server();
    server.on('stream', (stream: ServerHttp2Stream, headers) => {
      stream.respond({ ':status': 200, 'content-type': 'application/grpc' }, { waitForTrailers: true });
      stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0', 'x-te': String(headers.te) }));
      stream.pipe(stream);
    });
    server.listen(0, host);
    await once(server, 'listening');
    const { port } = server.address() as AddressInfo;
    proxy.setBackends([['default/web:80', { protocol: 'h2c', endpoints: [{ address: host, port }] }]]);
    const call = session.request({ ':method': 'POST', ':path': '/echo.Echo/Say', te: 'trailers' });
    const trailers = once(call, 'trailers');
    call.end('message');
    expect(await text(call)).toBe('message');
    expect((await trailers)[0]).toMatchObject({ 'grpc-status': '0', 'x-te': 'trailers' });
    proxy.setEndpoints(endpoint.port);
    server.close();
  });
});

it('a client that sends its head too slowly gets 408', async () => {
  const server = createServer((socket) => {
    const place = { address: host, scheme: 'http', port: 80 } as const;
    const early = () => expect.unreachable('the head is incomplete');
    const context = { isDraining: false, onRequest: early, onHttp2: early, onRefusal: () => undefined };
    const connection = new Http1Connection(socket, place, context);
    socket.once('data', () => connection.expire());
  });
  server.listen(0, host);
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  expect(await sendRaw(port, 'GET / HTTP/1.1\r\nHost')).toMatch(/^HTTP\/1.1 408 /);
  server.close();
});
