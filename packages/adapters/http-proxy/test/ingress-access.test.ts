import { once } from 'node:events';
import type { IncomingHttpHeaders } from 'node:http';
import { connect } from 'node:http2';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Asking, ask, createTestCa, ingress, secret, serve } from './ingress-world.ts';
import { host, startEndpoint, startProxy, type TestProxy } from './world.ts';

/** The output of `htpasswd -B` and `htpasswd -m` for the password "secret". */
const users =
  'alice:$2y$05$2wH3CSpoi9hzhvPjR8LSHO/GSCKDU2y4UlMZWz2DfYLiCvvRVe1.O\nbob:$apr1$ntMVwjBV$vKWeIfuiMQBvoUpmfC.vK.\n';
const basic = { 'auth-type': 'basic', 'auth-secret': 'users', 'auth-realm': 'Authentication Required - foo' };
const sso = {
  'auth-url': 'http://sso.default.svc.cluster.local/verify?rm=$request_method',
  'auth-response-headers': 'Remote-User, Remote-Groups',
};
const certified = { 'auth-tls-secret': 'default/ca', 'auth-tls-verify-client': 'on' };
const session = { cookie: 'session=good' };

const [ca, otherCa] = await Promise.all([createTestCa('Staff'), createTestCa('Others')]);
const [alice, stranger] = await Promise.all([ca.issue('alice'), otherCa.issue('alice')]);

const asked: { readonly url: string | undefined; readonly headers: IncomingHttpHeaders }[] = [];
const web = await startEndpoint(async (request, response) =>
  response.end(JSON.stringify({ ...request.headers, bytes: (await text(request)).length })),
);
const authServer = await startEndpoint(({ url, headers }, response) => {
  asked.push({ url, headers });
  const status = headers.cookie === session.cookie ? 202 : Number(headers['x-status'] ?? 401);
  response
    .writeHead(status, { 'remote-user': 'alice', 'set-cookie': 'renewed=1', 'www-authenticate': 'Bearer' })
    .end('text');
});
const outside = ingress('outside', { 'auth-url': `http://${host}:${authServer.port}/verify` });

let proxy: TestProxy;
beforeAll(async () => {
  proxy = await startProxy([], undefined, {
    mayReach: (address, port) => address === host && port === authServer.port,
  });
  await serve(proxy, { web: [web.port], sso: [authServer.port], down: [] }, [
    secret('users', { auth: users }),
    secret('theirs', { auth: users }, 'other'),
    secret('map', { bob: /bob:(.*)/.exec(users)?.[1] ?? '' }),
    secret('ca', { 'ca.crt': ca.pem }),
    secret('other-ca', { 'ca.crt': otherCa.pem }),
    secret('broken-crl', { 'ca.crt': ca.pem, 'ca.crl': '-----BEGIN X509 CRL-----' }),
    ingress('basic'),
    ingress('basic/admin', basic),
    ingress('basic/private', basic, 'web', 'ImplementationSpecific'),
    ingress('map', { ...basic, 'auth-secret': 'default/map', 'auth-secret-type': 'auth-map' }),
    ingress('foreign', { ...basic, 'auth-secret': 'other/theirs' }),
    ingress('twin'),
    ingress('twin', basic),
    ingress('sso', sso),
    ingress('both', { ...sso, ...basic }),
    ingress('either', { ...sso, ...basic, satisfy: 'any' }),
    ingress('oauth', {
      'auth-url': 'https://$host/oauth2/auth',
      'auth-signin': 'https://$host/oauth2/start?rd=$escaped_request_uri',
    }),
    ingress('oauth/oauth2', {}, 'sso'),
    ingress('signin', { ...sso, 'auth-signin': 'https://auth.example.com?rm=$request_method' }),
    ingress('loop', { 'auth-url': 'http://$host/auth' }),
    ingress('down', { 'auth-url': 'http://down.default.svc/' }),
    outside,
    ingress('allow', { 'whitelist-source-range': '10.0.0.0/24, 127.0.0.2' }),
    ingress('deny', { 'allowlist-source-range': '127.0.0.0/8', 'denylist-source-range': '127.0.0.1/32' }),
    ingress('office', { ...sso, 'whitelist-source-range': '127.0.0.2', satisfy: 'any' }),
    ingress('cert/admin', { ...certified, 'auth-tls-pass-certificate-to-upstream': 'true' }),
    ingress('cert'),
    ingress('other-cert', { 'auth-tls-secret': 'other-ca' }),
    ingress('broken-crl', { 'auth-tls-secret': 'broken-crl' }),
    ingress('optional', { ...certified, 'auth-tls-verify-client': 'optional' }),
    ingress('named', {
      ...certified,
      'auth-tls-verify-client': 'optional_no_ca',
      'auth-tls-match-cn': 'CN=(alice|carol)',
    }),
  ]);
});
afterAll(async () => {
  await proxy.stop();
  for (const { server } of [web, authServer]) server.close();
});

const seenBy = async (url: string, options?: Asking): Promise<Record<string, unknown>> =>
  JSON.parse((await ask(proxy, url, options)).body);
const office = { localAddress: '127.0.0.2' };

it.each<[string, Asking, number]>([
  ['http://basic/', {}, 200],
  ['http://basic/admin', {}, 401],
  ['http://basic/admin', { auth: 'alice:secret' }, 200],
  ['http://basic/admin', { auth: 'bob:secret' }, 200],
  ['http://basic/admin', { auth: 'alice:wrong' }, 401],
  ['http://basic/admin', { auth: 'carol:secret' }, 401],
  ['http://basic//admin', {}, 401],
  ['http://basic/x/%2e%2e/%61dmin', {}, 401],
  ['http://basic/admin%2Fusers', {}, 400],
  ['http://basic/admin;x', {}, 400],
  ['http://basic/admin/a%2Fb', { auth: 'bob:secret' }, 200],
  ['http://basic/private.php', {}, 401],
  ['http://map/', { auth: 'bob:secret' }, 200],
  ['http://foreign/', { auth: 'bob:secret' }, 503],
  ['http://twin/', {}, 503],
  ['http://sso/', {}, 401],
  ['http://sso/', { headers: { 'x-status': '403' } }, 403],
  ['http://sso/', { headers: { 'x-status': '302' } }, 500],
  ['http://both/', { headers: session }, 401],
  ['http://both/', { auth: 'bob:secret' }, 401],
  ['http://both/', { auth: 'bob:secret', headers: session }, 200],
  ['http://either/', {}, 401],
  ['http://either/', { headers: session }, 200],
  ['http://either/', { auth: 'bob:secret' }, 200],
  ['http://oauth/', { headers: session }, 200],
  ['http://loop/', { headers: session }, 500],
  ['http://down/', { headers: session }, 500],
  ['http://allow/', { headers: { 'x-forwarded-for': '10.0.0.1' } }, 403],
  ['http://allow/', office, 200],
  ['http://deny/', {}, 403],
  ['http://deny/', office, 200],
  ['http://office/', {}, 401],
  ['http://office/', office, 200],
])('%s with %j: %d', async (url, options, status) => {
  expect((await ask(proxy, url, options)).status).toBe(status);
});

it('basic auth names its realm, and keeps the password from the endpoint', async () => {
  expect((await ask(proxy, 'http://basic/admin')).headers['www-authenticate']).toBe(
    'Basic realm="Authentication Required - foo"',
  );
  expect(await seenBy('http://basic/admin', { auth: 'bob:secret' })).toEqual(
    expect.not.objectContaining({ authorization: expect.anything() }),
  );
});

describe('forward auth', () => {
  const forged = { 'remote-user': 'root', remote_user: 'root', 'remote-groups': 'root', 'x-forwarded-uri': '/root' };

  it('describes the request to its server, and passes on only the headers of that server', async () => {
    const body = 'x'.repeat(1_000_000);
    const reply = await ask(proxy, 'http://sso/public/../a?b', {
      method: 'POST',
      body,
      headers: { ...session, ...forged },
    });
    const { 'x-forwarded-uri': _, ...seen } = JSON.parse(reply.body);
    expect(seen).toMatchObject({ 'remote-user': 'alice', bytes: body.length });
    expect(reply.headers['set-cookie']).toEqual(['renewed=1']);
    expect(asked.at(-1)).toMatchObject({
      url: '/verify?rm=POST',
      headers: {
        host: 'sso.default.svc.cluster.local',
        'x-original-url': 'http://sso/a?b',
        'x-original-method': 'POST',
      },
    });
    expect(JSON.stringify([seen, asked.at(-1)])).not.toContain('root');
  });

  it('drops forged headers of a client whose address is enough', async () => {
    expect(Object.keys(await seenBy('http://office/', { ...office, headers: forged })).join()).toMatch(
      /^(?!.*remote).*bytes/,
    );
  });

  it.each([
    ['oauth', 'https://oauth/oauth2/start?rd=%2Fa%3Fb%3D1%26c'],
    ['signin', 'https://auth.example.com?rm=GET&rd=http://signin%2Fa%3Fb%3D1%26c'],
  ])('sends a client of %s to the login page', async (name, location) => {
    expect(await ask(proxy, `http://${name}/a?b=1&c`)).toMatchObject({ status: 302, headers: { location } });
  });

  it('asks a server outside the cluster only with egress', async () => {
    asked.length = 0;
    expect(await ask(proxy, 'http://outside/', { headers: session })).toMatchObject({
      status: 500,
      body: expect.stringContaining('egress is off'),
    });
    expect(asked).toEqual([]);
    proxy.allowEgress(true);
    expect((await ask(proxy, 'http://outside/', { headers: session })).status).toBe(200);
    expect((await ask(proxy, 'http://outside/')).status).toBe(401);
  });

  it('does not ask an address of the cluster, which would skip network policies', async ({ onTestFinished }) => {
    const open = await startProxy([], undefined, { mayReach: () => true });
    onTestFinished(() => open.stop());
    await serve(open, { web: [web.port] }, [
      outside,
      { apiVersion: 'v1', kind: 'Node', metadata: { name: 'a' }, spec: { podCIDRs: ['127.0.0.0/24'] } },
    ]);
    open.allowEgress(true);
    expect(await ask(open, 'http://outside/', { headers: session })).toMatchObject({
      status: 500,
      body: expect.stringContaining('in the cluster'),
    });
  });

  it("does not ask the node's loopback", async ({ onTestFinished }) => {
    const usual = await startProxy([]);
    onTestFinished(() => usual.stop());
    await serve(usual, { web: [web.port] }, [outside]);
    usual.allowEgress(true);
    expect(await ask(usual, 'http://outside/', { headers: session })).toMatchObject({
      status: 500,
      body: expect.stringContaining('local to the node'),
    });
  });
});

describe('client certificates', () => {
  it.each<[string, string, Asking, number]>([
    ['a valid one', 'https://cert/admin', alice, 200],
    ['a valid one over TLS 1.2', 'https://cert/admin', { ...alice, maxVersion: 'TLSv1.2' }, 200],
    ['none', 'https://cert/admin', {}, 400],
    ['none for another Ingress of the host', 'https://cert/', {}, 400],
    ['one of another CA', 'https://cert/', stranger, 400],
    ['no TLS', 'http://cert/', {}, 308],
    ['the handshake of an open host', 'https://cert/', { ...alice, servername: 'basic' }, 421],
    ['a handshake without a name', 'https://cert/', { ...alice, servername: '' }, 421],
    ['the handshake of a host with another CA', 'https://cert/', { ...stranger, servername: 'other-cert' }, 421],
    ['a revocation list that cannot be read', 'https://broken-crl/', alice, 421],
    ['none at an open host', 'https://basic/', {}, 200],
    ['none where it is optional', 'https://optional/', {}, 200],
    ['an invalid one where it is optional', 'https://optional/', stranger, 400],
    ['a wanted subject', 'https://named/', alice, 200],
    ['a wanted subject from another CA', 'https://named/', stranger, 403],
  ])('%s', async (_, url, options, status) => {
    expect((await ask(proxy, url, options)).status).toBe(status);
  });

  it('are described to the endpoint, in headers that a client cannot forge', async () => {
    const headers = { 'ssl-client-verify': 'SUCCESS', 'ssl-client-subject-dn': 'CN=root' };
    const seen = await seenBy('https://cert/admin', { ...alice, headers });
    expect(seen).toMatchObject({
      'ssl-client-verify': 'SUCCESS',
      'ssl-client-subject-dn': 'CN=alice',
      'ssl-client-issuer-dn': 'CN=Staff',
    });
    expect(decodeURIComponent(String(seen['ssl-client-cert'])).trim()).toBe(alice.cert.trim());
    const without = await seenBy('https://optional/', { headers });
    expect([without['ssl-client-verify'], without['ssl-client-subject-dn']]).toEqual(['NONE', undefined]);
  });

  it('work over HTTP/2, as does an upload that waits for a login', async ({ onTestFinished }) => {
    const client = connect(`https://${host}:${proxy.portOf(443)}`, {
      ...alice,
      servername: 'cert',
      rejectUnauthorized: false,
    });
    onTestFinished(() => client.destroy());
    for (const name of ['cert', 'sso']) {
      const stream = client.request({ ':authority': name, ':method': 'POST', ...session }).end('x'.repeat(1_000_000));
      await once(stream, 'response');
      expect(JSON.parse(await text(stream))).toMatchObject({ bytes: 1_000_000 });
    }
  });
});
