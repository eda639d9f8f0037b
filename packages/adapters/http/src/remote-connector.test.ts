import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer as createProxy } from 'node:http';
import { createServer, type Server } from 'node:https';
import { type AddressInfo, connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { byteStreamOf } from '@trireme/adapter-system';
import { fromUtf8, utf8 } from '@trireme/base';
import { type Ca, createCa, issue } from '@trireme/pki';
import { type HttpTransport, type RemoteServer, readBody, type ServerRoute } from '@trireme/ports';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { createRemoteConnector, hasRouteTo } from './remote-connector.ts';

const name = 'hooks.shop.svc';
const opened: HttpTransport[] = [];
let signer: Ca;
let server: Server;
let port: number;
let connections = 0;
/** Names and values of the last request's headers, in turn. */
let received: readonly string[] = [];

beforeAll(async () => {
  const nowMs = Date.now();
  signer = await createCa({ subject: { commonName: 'hooks' }, validDays: 1, nowMs });
  const names = { dns: [name] };
  const own = await issue(signer, { subject: { commonName: name }, usages: ['server'], names, validDays: 1, nowMs });
  server = createServer({ cert: own.certificatePem, key: own.privateKeyPem }, (request, response) => {
    received = request.rawHeaders;
    request.pipe(response);
  });
  server.on('secureConnection', () => {
    connections += 1;
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  ({ port } = server.address() as { port: number });
});

afterAll(async () => {
  for (const transport of opened) await transport.close?.();
  await new Promise((resolve) => server.close(resolve));
});

/** All addresses of this test are on the loopback interface, so no packet leaves the machine. */
function open(route: () => Promise<ServerRoute>, origin = `https://${name}:443`): HttpTransport {
  const transport = createRemoteConnector(async () => false)({ origin, tls: { ca: signer.certificatePem }, route });
  opened.push(transport);
  return transport;
}

async function echo(transport: HttpTransport, text: string): Promise<string> {
  const response = await transport.request({ method: 'POST', path: '/', headers: {}, body: utf8(text) });
  return fromUtf8((await readBody(response.body, 1000)) ?? new Uint8Array(0));
}

it('keeps a connection to the endpoint, whose certificate names the service', async () => {
  const transport = open(async () => ({ host: '127.0.0.1', port }));
  const before = connections;
  expect(await echo(transport, 'one')).toBe('one');
  expect(await echo(transport, 'two')).toBe('two');
  expect(connections - before).toBe(1);
});

it('sends each line of a value as a header of its own', async () => {
  const headers = { 'x-remote-group': 'one\ntwo' };
  const transport = open(async () => ({ host: '127.0.0.1', port }));
  const response = await transport.request({ method: 'POST', path: '/', headers });
  await readBody(response.body, 1000);
  expect(received.filter((_, at) => received[at - 1]?.toLowerCase() === 'x-remote-group')).toEqual(['one', 'two']);
});

it('goes through the node if the machine has no route to the pod', async () => {
  const throughNode = async () => {
    const socket = connect(port, '127.0.0.1');
    await once(socket, 'connect');
    return byteStreamOf(socket);
  };
  const transport = open(async () => ({ host: '127.0.0.1', port: 1, throughNode }));
  expect(await echo(transport, 'far')).toBe('far');
});

it('refuses a server with another name', async () => {
  const transport = open(async () => ({ host: '127.0.0.1', port }), 'https://other.shop.svc');
  await expect(echo(transport, '')).rejects.toThrow(/other\.shop\.svc/);
});

it('rejects with the reason of a missing route', async () => {
  const route = () => Promise.reject(new Error('service "hooks" not found'));
  await expect(echo(open(route), '')).rejects.toThrow('service "hooks" not found');
});

/** A directory with the file ca.pem, and a proxy that connects every tunnel to the test's server. */
async function machine() {
  const directory = mkdtempSync(join(tmpdir(), 'trireme-cas-'));
  writeFileSync(join(directory, 'ca.pem'), signer.certificatePem);
  const tunnels: string[] = [];
  const proxy = createProxy().on('connect', ({ url, headers }, socket) => {
    tunnels.push(`${url} ${headers['proxy-authorization']}`);
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    socket
      .on('error', () => undefined)
      .pipe(connect(port, '127.0.0.1').on('error', () => undefined))
      .pipe(socket);
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => {
    proxy.close();
    rmSync(directory, { recursive: true });
  });
  const ask = (environment: NodeJS.ProcessEnv, server: Partial<RemoteServer> = {}) => {
    const HTTPS_PROXY = `http://a:b@127.0.0.1:${(proxy.address() as AddressInfo).port}`;
    const connector = createRemoteConnector(async () => false, { HTTPS_PROXY, ...environment });
    const transport = connector({ origin: `https://${name}`, tls: {}, ...server });
    opened.push(transport);
    return echo(transport, 'hello');
  };
  return { directory, file: join(directory, 'ca.pem'), tunnels, ask };
}

it.each(['SSL_CERT_FILE', 'SSL_CERT_DIR', 'NODE_EXTRA_CA_CERTS', 'TRIREME_EXTRA_CA_CERTS'])(
  'trusts the CAs of %s, and reaches a URL through the proxy',
  async (variable) => {
    const { directory, file, tunnels, ask } = await machine();
    expect(await ask({ [variable]: variable === 'SSL_CERT_DIR' ? directory : file })).toBe('hello');
    expect(tunnels).toEqual([`${name}:443 Basic YTpi`]);
  },
);

it("refuses a CA that the machine does not know, and prefers a server's own bundle to the machine's CAs", async () => {
  const { file, ask } = await machine();
  await expect(ask({})).rejects.toThrow(/certificate/);
  const other = await createCa({ subject: { commonName: 'other' }, validDays: 1, nowMs: Date.now() });
  await expect(ask({ SSL_CERT_FILE: file }, { tls: { ca: other.certificatePem } })).rejects.toThrow(/certificate/);
});

it('uses no proxy for a Service or for loopback', async () => {
  const { file, tunnels, ask } = await machine();
  expect(await ask({ SSL_CERT_FILE: file }, { route: async () => ({ host: '127.0.0.1', port }) })).toBe('hello');
  expect(await ask({}, { origin: `https://127.0.0.1:${port}`, tls: { insecure: true } })).toBe('hello');
  expect(tunnels).toEqual([]);
});

const table = `Iface\tDestination\tGateway\tFlags\tRefCnt\tUse\tMetric\tMask\tMTU\tWindow\tIRTT
eth0\t00000000\t010011AC\t0003\t0\t0\t0\t00000000\t0\t0\t0
eth0\t0001F40A\t020011AC\t0003\t0\t0\t0\t00FFFFFF\t0\t0\t0
*\t0000F40A\t00000000\t0200\t0\t0\t0\t0000FFFF\t0\t0\t0
`;

it.each([
  ['10.244.1.9', true],
  ['10.244.2.9', false],
  ['8.8.8.8', false],
  ['fd00::1', false],
])('knows whether a route leads to %s', async (host, isRouted) => {
  expect(await hasRouteTo(host, async () => table)).toBe(isRouted);
});
