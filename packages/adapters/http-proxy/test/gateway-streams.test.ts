import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { connect as connectTls, createServer as createTlsServer } from 'node:tls';
import { gatewayRouting } from '@trireme/gateway-api';
import { createGatewayView, gatewayObject, ourClass, ourGateway } from '@trireme/gateway-api/testing';
import { afterAll, afterEach, describe, expect, it } from 'vitest';
import { ask, createTestCa, secret } from './ingress-world.ts';
import { freePort, host, startEndpoint, startProxy } from './world.ts';

const [ca, otherCa] = await Promise.all([createTestCa('CA'), createTestCa('other CA')]);
const [ofGateway, ofEndpoint, ofStranger] = await Promise.all([
  ca.issue('gateway'),
  ca.issue('endpoint'),
  otherCa.issue('stranger'),
]);

/** Answers after the end of the client's data. */
const echo = (socket: Socket): void => {
  const parts: Buffer[] = [];
  socket.on('error', () => undefined).on('data', (part: Buffer) => parts.push(part));
  socket.on('end', () => socket.end(`got ${Buffer.concat(parts)}`));
};
const listen = async (server: Server): Promise<number> => {
  await once(server.listen(0, host), 'listening');
  return (server.address() as AddressInfo).port;
};
const plain = createServer({ allowHalfOpen: true }, echo);
const secure = createTlsServer({ ...ofEndpoint, allowHalfOpen: true }, echo);
const udp = createSocket('udp4').on('message', (data, from) => udp.send(`got ${data}`, from.port, from.address));
await once(udp.bind(0, host), 'listening');
const web = await startEndpoint((request, answer) => answer.end(request.headers['ssl-client-verify'] ?? 'page'));
const ports = { plain: [await listen(plain)], secure: [await listen(secure)], web: [web.port] };
const proxy = await startProxy([]);
afterEach(() => proxy.route({ listeners: [] }));
afterAll(async () => {
  await proxy.stop();
  for (const server of [plain, secure, udp, web.server]) server.close();
});

async function serve(objects: readonly string[], endpoints: Partial<typeof ports> = {}): Promise<void> {
  const services = Object.keys(ports).map(
    (name) =>
      `{ apiVersion: v1, kind: Service, metadata: { name: ${name} }, spec: { ports: [{ port: 80 }, { port: 80, protocol: UDP }] } }`,
  );
  const secrets = [
    secret('pair', { 'tls.crt': ofGateway.cert, 'tls.key': ofGateway.key }),
    secret('ca', { 'ca.crt': ca.pem }),
    secret('other', { 'ca.crt': otherCa.pem }),
  ];
  const view = createGatewayView(ourClass, ...services, ...secrets.map((each) => JSON.stringify(each)), ...objects);
  expect(await proxy.route(JSON.parse(JSON.stringify(gatewayRouting.route(view))))).not.toContainEqual(
    expect.objectContaining({ problem: expect.anything() }),
  );
  const backends = [
    ...Object.entries({ ...ports, ...endpoints }).map(([name, all]) => [`${name}:80`, all] as const),
    ['plain:80/UDP', [udp.address().port]] as const,
  ];
  proxy.setBackends(
    backends.map(([key, all]) => [
      `default/${key}`,
      { protocol: 'http', endpoints: all.map((port) => ({ address: host, port })) },
    ]),
  );
}

const route = (kind: string, service: string, hostname = '', section = 'a'): string =>
  gatewayObject(
    kind,
    `${service}-${hostname}`,
    `parentRefs: [{ name: main, sectionName: ${section} }], hostnames: [${hostname}], rules: [{ backendRefs: [{ name: ${service}, port: 80 }] }]`,
  );
const withPair = 'tls: { certificateRefs: [{ name: pair }] }';
const trusting = (name: string): string => `caCertificateRefs: [{ group: '', kind: Secret, name: ${name} }]`;
const talk = (socket: Socket): Promise<string> =>
  text(socket.end('hello')).then(
    (answer) => answer || 'closed',
    () => 'closed',
  );

describe('a TCPRoute', () => {
  const tcp = ourGateway('main', '{ name: a, port: 80, protocol: TCP }');
  const policy = (trust: string, more = ''): string =>
    gatewayObject(
      'BackendTLSPolicy',
      'p',
      `targetRefs: [{ group: '', kind: Service, name: secure }], validation: { hostname: endpoint, ${trusting(trust)}, ${more} }`,
    );

  it.each([
    ['passes both directions to their ends', [route('TCPRoute', 'plain')], 'got hello'],
    ['wins over a newer one', [route('TCPRoute', 'plain'), route('TCPRoute', 'web')], 'got hello'],
    ['closes without its Service', [route('TCPRoute', 'none')], 'closed'],
    ['speaks TLS by a policy', [route('TCPRoute', 'secure'), policy('ca')], 'got hello'],
    ['refuses an endpoint of another CA', [route('TCPRoute', 'secure'), policy('other')], 'closed'],
    [
      'refuses an endpoint without the name',
      [route('TCPRoute', 'secure'), policy('ca', 'subjectAltNames: [{ type: Hostname, hostname: endpoint }]')],
      'closed',
    ],
  ])('%s', async (_, objects, expected) => {
    await serve([tcp, ...objects]);
    expect(await talk(connect(proxy.portOf(80), host))).toBe(expected);
  });

  it('tries another endpoint', async () => {
    await serve([tcp, route('TCPRoute', 'plain')], { plain: [await freePort(), await freePort(), ...ports.plain] });
    const answers = await Promise.all(Array.from({ length: 10 }, () => talk(connect(proxy.portOf(80), host))));
    expect(new Set(answers)).toEqual(new Set(['got hello']));
  });
});

it('a UDPRoute gives each client its own answers', async ({ onTestFinished }) => {
  await serve([ourGateway('main', '{ name: a, port: 80, protocol: UDP }'), route('UDPRoute', 'plain')]);
  const answers = ['one', 'two'].map(async (word) => {
    const client = createSocket('udp4');
    onTestFinished(() => void client.close());
    const received: string[] = [];
    for (const datagram of [word, `${word} again`]) {
      client.send(datagram, proxy.portOf(80), host);
      received.push(String((await once(client, 'message'))[0]));
    }
    return received;
  });
  expect(await Promise.all(answers)).toEqual([
    ['got one', 'got one again'],
    ['got two', 'got two again'],
  ]);
});

it('one port passes TLS on, ends it, and serves HTTPS, by the server name', async () => {
  const listeners = [
    "{ name: a, port: 443, protocol: TLS, hostname: '*.pass', tls: { mode: Passthrough } }",
    `{ name: b, port: 443, protocol: TLS, hostname: end, ${withPair} }`,
    `{ name: c, port: 443, protocol: HTTPS, ${withPair} }`,
    `{ name: d, port: 443, protocol: HTTPS, hostname: apart, ${withPair} }`,
  ];
  await serve([
    ourGateway('main', listeners.join()),
    route('TLSRoute', 'secure', 'a.pass'),
    route('TLSRoute', 'plain', 'end', 'b'),
    route('HTTPRoute', 'web', '', 'c'),
  ]);
  const through = async (servername: string): Promise<string> => {
    const socket = connectTls({ host, port: proxy.portOf(443), servername, rejectUnauthorized: false });
    await once(socket, 'secureConnect');
    return `${socket.getPeerCertificate().subject.CN} ${await talk(socket)}`;
  };
  expect(await through('a.pass')).toBe('endpoint got hello');
  expect(await through('end')).toBe('gateway got hello');
  await expect(through('b.pass')).rejects.toMatchObject({ code: 'ECONNRESET' });
  expect((await ask(proxy, 'https://shop/')).body).toBe('page');
  expect((await ask(proxy, 'https://shop/', { servername: 'apart' })).status).toBe(421);
});

it.each([
  ['AllowValidOnly', ofEndpoint, 'SUCCESS'],
  ['AllowValidOnly', ofStranger, 'no handshake'],
  ['AllowValidOnly', {}, 'no handshake'],
  ['AllowInsecureFallback', {}, 'NONE'],
])('a Gateway checks clients with %s (%#)', async (mode, pair, expected) => {
  const tls = `tls: { frontend: { default: { validation: { mode: ${mode}, ${trusting('ca')} } } } }`;
  await serve([
    ourGateway('main', `{ name: a, port: 443, protocol: HTTPS, ${withPair} }`, tls),
    route('HTTPRoute', 'web'),
  ]);
  expect(
    await ask(proxy, 'https://shop/', pair).then(
      ({ body }) => body,
      () => 'no handshake',
    ),
  ).toBe(expected);
});
