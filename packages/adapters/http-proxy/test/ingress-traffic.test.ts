import { once } from 'node:events';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { promisify } from 'node:util';
import { Client, credentials, type handleUnaryCall, Server, ServerCredentials } from '@grpc/grpc-js';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Asking, ask, createTestCa, ingress, secret, serve } from './ingress-world.ts';
import { host, startEndpoint, startProxy, type TestProxy } from './world.ts';

const [ca, otherCa] = await Promise.all([createTestCa('Pods'), createTestCa('Others')]);
const [pod, caller] = await Promise.all([ca.issue('secure.default.svc'), ca.issue('ingress')]);

const named = (name: string) =>
  startEndpoint((request, response) => {
    if (request.url !== '/silent') request.resume().on('end', () => response.end(name));
  });
const [one, two, next] = await Promise.all([named('one'), named('two'), named('next')]);
let secureRequests = 0;
const secure = createServer(
  { ...pod, ca: ca.pem, requestCert: true, rejectUnauthorized: false },
  (request, response) => {
    secureRequests++;
    response.end((request.socket as TLSSocket).authorized ? 'known' : 'anonymous');
  },
).listen(0, host);
await once(secure, 'listening');

const same = (bytes: Buffer): Buffer => bytes;
const grpc = new Server();
const echo: handleUnaryCall<Buffer, Buffer> = ({ request }, done) => done(null, request);
grpc.register('/Chat/Echo', echo, same, same, 'unary');
const bind = (given: ServerCredentials) => promisify(grpc.bindAsync.bind(grpc))(`${host}:0`, given);
const grpcPort = await bind(ServerCredentials.createInsecure());
const grpcsPort = await bind(
  ServerCredentials.createSsl(null, [{ cert_chain: Buffer.from(pod.cert), private_key: Buffer.from(pod.key) }]),
);

const https = { 'backend-protocol': 'HTTPS' };
const verified = { ...https, 'proxy-ssl-verify': 'on', 'proxy-ssl-secret': 'default/trust' };
const sticky = { affinity: 'cookie', 'session-cookie-name': 'route', 'session-cookie-max-age': '172800' };

let proxy: TestProxy;
beforeAll(async () => {
  proxy = await startProxy([]);
  const services = {
    web: [one.port],
    pair: [one.port, two.port],
    next: [next.port],
    secure: [(secure.address() as AddressInfo).port],
    grpc: [grpcPort],
    grpcs: [grpcsPort],
  };
  await serve(proxy, services, [
    secret('trust', { 'ca.crt': ca.pem, 'tls.crt': caller.cert, 'tls.key': caller.key }),
    secret('distrust', { 'ca.crt': otherCa.pem }),
    secret('bad-pair', { 'tls.crt': 'x', 'tls.key': 'x' }),
    ingress('https', https, 'secure'),
    ingress('verified', verified, 'secure'),
    ingress('wrong-ca', { ...verified, 'proxy-ssl-secret': 'distrust' }, 'secure'),
    ingress('wrong-name', { ...verified, 'proxy-ssl-name': 'other.test' }, 'secure'),
    ingress('bad-pair', { ...https, 'proxy-ssl-secret': 'bad-pair' }, 'secure'),
    ingress('grpc', { 'backend-protocol': 'GRPC' }, 'grpc'),
    ingress('grpcs', { 'backend-protocol': 'GRPCS' }, 'grpcs'),
    ingress('small', { 'proxy-body-size': '1k', 'proxy-read-timeout': '1' }),
    ingress('unlimited', { 'proxy-body-size': '0' }),
    ingress('cors', {
      'enable-cors': 'true',
      'cors-allow-origin': 'https://*.origin-site.com:4443, capacitor://localhost',
      'whitelist-source-range': '10.0.0.0/8',
    }),
    ingress('any-origin', { 'enable-cors': 'true' }),
    ingress('moved', { 'permanent-redirect': 'https://b.test$request_uri', 'permanent-redirect-code': '308' }),
    ingress('away', { 'temporal-redirect': 'https://b.test' }),
    ingress('root', { 'app-root': '/app1' }),
    ingress('sticky', sticky, 'pair'),
    ingress('sticky', { canary: 'true', 'canary-weight': '30' }, 'next'),
    ingress('canary', { canary: 'true', 'canary-by-header': 'X-Canary', 'canary-by-cookie': 'beta' }, 'next'),
    ingress('canary'),
    ingress('all'),
    ingress('all', { canary: 'true', 'canary-weight': '100', 'canary-by-header': 'X-Canary' }, 'next'),
    ingress('slow', { 'limit-rpm': '1', 'limit-burst-multiplier': '2', 'limit-whitelist': '127.0.0.3' }),
    ingress('single', { 'limit-connections': '1' }),
  ]);
});
afterAll(async () => {
  await proxy.stop();
  for (const server of [one.server, two.server, next.server, secure]) server.close().closeAllConnections();
  grpc.forceShutdown();
});

const upload = (bytes: number, headers = {}): Asking => ({ method: 'POST', body: 'x'.repeat(bytes), headers });
const chunked = { 'transfer-encoding': 'chunked' };

/** The body, the location of a redirect, or another status. */
async function outcome(url: string, options?: Asking): Promise<string | number> {
  const { status, body, headers } = await ask(proxy, `http://${url}`, options);
  return status === 200 ? body : headers.location ? `${status} ${headers.location}` : status;
}

it.each<[string, Asking, string | number]>([
  ['https/', {}, 'anonymous'],
  ['verified/', {}, 'known'],
  ['small/', upload(1024), 'one'],
  ['small/', upload(1025), 413],
  ['small/', upload(1024, chunked), 'one'],
  ['small/', upload(1025, chunked), 413],
  ['small/silent', {}, 504],
  ['unlimited/', upload(2_000_000), 'one'],
  ['moved/a?b', {}, '308 https://b.test/a?b'],
  ['away/a', {}, '302 https://b.test'],
  ['root/', {}, '302 http://root/app1'],
  ['root/app1', {}, 'one'],
  ['canary/', {}, 'one'],
  ['canary/', { headers: { 'x-canary': 'always' } }, 'next'],
  ['canary/', { headers: { cookie: 'a=b; beta=always' } }, 'next'],
  ['canary/', { headers: { 'x-canary': 'never', cookie: 'beta=always' } }, 'one'],
  ['all/', {}, 'next'],
  ['all/', { headers: { 'x-canary': 'never' } }, 'one'],
])('%s, case %#', async (url, options, expected) => {
  expect(await outcome(url, options)).toBe(expected);
});

it.each(['wrong-ca', 'wrong-name', 'bad-pair'])('%s sends no request to the endpoint', async (name) => {
  const before = secureRequests;
  expect([await outcome(`${name}/`), secureRequests]).toEqual([502, before]);
});

it.each(['grpc', 'grpcs'])('passes a call to an endpoint of %s', async (name) => {
  const options = { 'grpc.default_authority': name, 'grpc.enable_http_proxy': 0 };
  const client = new Client(`${host}:${proxy.portOf(80)}`, credentials.createInsecure(), options);
  const answer = await new Promise((resolve) =>
    client.makeUnaryRequest('/Chat/Echo', same, same, Buffer.from('hello'), (error, bytes) =>
      resolve(error ?? String(bytes)),
    ),
  );
  client.close();
  expect(answer).toBe('hello');
});

it.each([
  ['cors', 'https://a.origin-site.com:4443', true, 'true'],
  ['cors', 'capacitor://localhost', true, 'true'],
  ['cors', 'https://b.a.origin-site.com:4443', false, undefined],
  ['any-origin', 'https://a.test', true, undefined],
])('%s answers a preflight request of %s', async (name, origin, isAllowed, withCredentials) => {
  const { status, headers } = await ask(proxy, `http://${name}/`, {
    method: 'OPTIONS',
    headers: { origin, 'access-control-request-method': 'PUT' },
  });
  const granted = ['origin', 'credentials'].map((each) => headers[`access-control-allow-${each}`]);
  expect([status, ...granted]).toEqual([204, isAllowed ? origin : undefined, withCredentials]);
});

it('a cookie keeps a client at its endpoint, also beside a canary', async () => {
  const first = await ask(proxy, 'http://sticky/', { headers: { cookie: 'route=outdated' } });
  const [cookie = '', ...attributes] = first.headers['set-cookie']?.[0]?.split('; ') ?? [];
  expect(attributes).toEqual(['Path=/', 'Max-Age=172800', 'HttpOnly']);
  for (let round = 0; round < 20; round++) {
    const { body, headers } = await ask(proxy, 'http://sticky/', { headers: { cookie } });
    expect([body, headers['set-cookie']]).toEqual([first.body, undefined]);
  }
});

it.each([
  ['127.0.0.1', 503],
  ['127.0.0.2', 503],
  ['127.0.0.3', 'one'],
])('the rate of %s counts by itself', async (localAddress, last) => {
  const outcomes = [];
  for (let round = 0; round < 4; round++) outcomes.push(await outcome('slow/', { localAddress }));
  expect(outcomes).toEqual(['one', 'one', 'one', last]);
});

it('limits the open requests of an address', async () => {
  const arrived = once(one.server, 'request');
  const open = outcome('single/silent');
  const [, response] = await arrived;
  expect(await outcome('single/')).toBe(503);
  response.end('late');
  expect([await open, await outcome('single/')]).toEqual(['late', 'one']);
});
