import { once } from 'node:events';
import { connect, constants, createServer, type IncomingHttpHeaders, type ServerHttp2Stream } from 'node:http2';
import { type AddressInfo, connect as connectTcp } from 'node:net';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { host, sendRaw, startProxy, startRawEndpoint, type TestProxy } from './world.ts';

const uploads: ServerHttp2Stream[] = [];
const server = createServer().on('stream', (stream: ServerHttp2Stream, headers: IncomingHttpHeaders) => {
  stream.on('error', () => undefined);
  const path = headers[':path'];
  if (path === '/upload') uploads.push(stream.resume());
  else if (path === '/nothing') stream.close(constants.NGHTTP2_NO_ERROR);
  else if (path === '/unchanged') stream.respond({ ':status': 304 });
  else {
    stream.respond({ ':status': 200, ...(path === '/length' && { 'content-length': 2 }) });
    if (stream.writable) stream.end('ok');
  }
});
let proxy: TestProxy;

beforeAll(async () => {
  await once(server.listen(0, host), 'listening');
  const { port } = server.address() as AddressInfo;
  proxy = await startProxy();
  proxy.setBackends([['default/web:80', { protocol: 'h2c', endpoints: [{ address: host, port }] }]]);
});
afterAll(async () => {
  await proxy.stop();
  server.close();
});

const ask = (line: string, fields = ''): Promise<string> =>
  sendRaw(proxy.portOf(80), `${line} HTTP/1.1\r\nHost: a\r\n${fields}Connection: close\r\n\r\n`);

it.each([
  ['GET /', '200 OK|transfer-encoding: chunked|connection: close||2|ok|0||'],
  ['GET /length', '200 OK|content-length: 2|connection: close||ok'],
  ['HEAD /', '200 OK|connection: close||'],
  ['GET /unchanged', '304 Not Modified|connection: close||'],
])('the answer to %s has the framing of HTTP/1.1', async (line, expected) => {
  expect((await ask(line)).replace(/date: .*\r\n/, '').replaceAll('\r\n', '|')).toBe(`HTTP/1.1 ${expected}`);
});

it.each([
  ['a stream that ends without an answer', 'POST /nothing'],
  ['a request that HTTP/2 cannot express', 'CONNECT /'],
])('%s gives 502', async (_, line) => {
  expect(await ask(line)).toMatch(/^HTTP\/1.1 502 /);
});

it('headers that HTTP/2 forbids or wants only once do not fail a request', async () => {
  expect(await ask('GET /', 'HTTP2-Settings: a\r\nUser-Agent: a\r\nUser-Agent: b\r\n')).toMatch(/^HTTP\/1.1 200 /);
});

it('an upload that breaks off is cancelled', async () => {
  const client = connectTcp(proxy.portOf(80), host);
  client.write('POST /upload HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n');
  await expect.poll(() => uploads.length).toBe(1);
  client.destroy();
  await expect.poll(() => uploads[0]?.rstCode).toBe(constants.NGHTTP2_CANCEL);
});

it('a client may begin with HTTP/2 at a port without TLS', async () => {
  const session = connect(`http://${host}:${proxy.portOf(80)}`);
  onTestFinished(() => session.destroy());
  const [headers] = await once(session.request({ ':path': '/' }), 'response');
  expect(headers).toMatchObject({ ':status': 200 });
});

it.each([
  ['is shorter than its length', [0x5c, 1, 0x39], /content-length: 9\r\n\r\nok$/],
  ['has no length and is reset', [], /chunked\r\n\r\n2\r\nok\r\n$/],
])('an answer that %s ends the connection of the client', async (_, length, end) => {
  const frame = (type: number, flags: number, stream: number, payload: readonly number[] = []): Buffer =>
    Buffer.from([0, 0, payload.length, type, flags, 0, 0, 0, stream, ...payload]);
  const [settings, settingsAck] = [frame(4, 0, 0), frame(4, 1, 0)];
  // Status 200, the body 'ok', and a reset without an error.
  const answer = [frame(1, 4, 1, [0x88, ...length]), frame(0, 0, 1, [0x6f, 0x6b]), frame(3, 0, 1, [0, 0, 0, 0])];
  const short = await startRawEndpoint((socket) => {
    socket.write(settings);
    socket.on('data', (bytes: Buffer) => bytes.includes(settingsAck) && socket.write(Buffer.concat(answer)));
  });
  const own = await startProxy();
  onTestFinished(async () => {
    short.close();
    await own.stop();
  });
  own.setBackends([['default/web:80', { protocol: 'h2c', endpoints: [{ address: host, port: short.port }] }]]);
  const next = 'GET a HTTP/1.1\r\nHost: a\r\n\r\n';
  const received = await sendRaw(own.portOf(80), `GET / HTTP/1.1\r\nHost: a\r\n\r\n${next}`);
  expect(received).toMatch(end);
});
