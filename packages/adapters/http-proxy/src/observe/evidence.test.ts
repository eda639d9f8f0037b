import { createCa, issue } from '@trireme/pki';
import { expect, it, onTestFinished } from 'vitest';
import { sendRaw, startEndpoint, startProxy, toWeb } from '../../test/world.ts';

const host = (name: string) => ({ type: 'exact', name }) as const;

it('tells the answers of a rule without the keys in a URL, and forgets them with the rule', async () => {
  const rules = [{ ...toWeb, match: { path: { type: 'prefix', path: '/a' } } } as const];
  const listeners = [{ port: 80, hosts: [{ host: host('shop.test'), rules }] }];
  const proxy = await startProxy(listeners);
  const { server, port } = await startEndpoint(({ url = '' }, response) => {
    if (url === '/a/dir')
      return void response.writeHead(301, { location: `http://shop.test:${response.socket?.localPort}/` }).end();
    const status = url === '/a' ? 200 : url === '/a/loop' ? 302 : 400;
    response.writeHead(status, { location: url }).end('Client sent an HTTP request to an HTTPS server.');
  });
  onTestFinished(() => proxy.stop().then(() => void server.close()));
  proxy.setEndpoints(port);
  for (const path of ['/a', '/a', '/a/dir', '/a/loop', '/a/9f8Ee7?key=1', '/b'])
    await sendRaw(proxy.portOf(80), `GET ${path} HTTP/1.1\r\nhost: shop.test\r\nconnection: close\r\n\r\n`);
  await proxy.route({ listeners: structuredClone(listeners) });
  expect((await proxy.evidence('test')).answers.toSorted((a, b) => a.status - b.status)).toMatchObject([
    { rule: 'shop.test/a', status: 200, count: 2 },
    { status: 301, sign: 'redirect-to-pod-port' },
    { status: 302, sign: 'redirect-loop' },
    { status: 400, sign: 'wants-tls', request: 'GET /a/…', sentPath: '/a/…', ownText: undefined },
    { rule: 'shop.test', status: 404, ownText: 'no rule for this host and path' },
  ]);
  expect((await proxy.evidence('other')).answers).toEqual([]);
  await proxy.route({ listeners: [] });
  expect((await proxy.evidence('test')).answers).toEqual([]);
});

it('tells which certificate each host gets', async () => {
  const common = { subject: { commonName: 'tests' }, validDays: 2, nowMs: Date.now() };
  const signer = await createCa(common);
  const issued = await issue(signer, { ...common, usages: ['server'], names: { dns: ['a.test'] } });
  const pair = { certificate: issued.certificatePem, key: issued.privateKeyPem };
  const pairs = [pair, pair, { ...pair, certificate: signer.certificatePem }, undefined];
  const certificates = pairs.map((each, at) => ({ host: host(`${'abcd'[at]}.test`), pair: each }));
  const proxy = await startProxy([
    { port: 443, certificates, hosts: certificates.map((each) => ({ host: each.host, rules: [toWeb] })) },
  ]);
  onTestFinished(() => proxy.stop());
  expect((await proxy.evidence('test')).certificates.map(({ served }) => served)).toMatchObject([
    { coversHost: true, names: ['a.test'] },
    { coversHost: false },
    'unusable',
    'none',
  ]);
});
