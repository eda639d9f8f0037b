import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Asking, ask, ingress, secret, serve } from './ingress-world.ts';
import { host, startEndpoint, startProxy, type TestProxy } from './world.ts';

const web = await startEndpoint(({ url, headers }, response) =>
  response.writeHead(200, { server: 'web' }).end(JSON.stringify({ url, ...headers })),
);
const sso = await startEndpoint(({ headers }, response) => {
  const own = { 'x-user': 'ann', location: '/login', 'set-cookie': ['a=1', 'b=2'] };
  response.writeHead(Number(headers['x-status'] ?? 401), own).end(JSON.stringify(headers));
});

let proxy: TestProxy;
beforeAll(async () => {
  proxy = await startProxy([], undefined, { mayReach: (address, port) => address === host && port === sso.port });
  proxy.allowEgress(true);
});
afterAll(async () => {
  await proxy.stop();
  for (const { server } of [web, sso]) server.close();
});

function router(url: string, settings: Readonly<Record<string, string>> = {}): object {
  const named = Object.entries(settings).map(([name, value]) => [
    `traefik.ingress.kubernetes.io/router.${name}`,
    value,
  ]);
  return ingress(url, { 'kubernetes.io/ingress.class': 'traefik', ...Object.fromEntries(named) });
}

/** The Middlewares are named m0, m1 and so on. */
function route(specs: readonly object[], objects: readonly object[], trustedRanges?: readonly string[]) {
  const all = [
    ...specs.map((spec, at) => ({
      apiVersion: 'traefik.io/v1alpha1',
      kind: 'Middleware',
      metadata: { name: `m${at}`, namespace: 'edge' },
      spec,
    })),
    secret('users', { users: 'ann:{SHA}qUqP5cyxm6YcTAhz05Hph5gvu9M=' }, 'edge'),
    { ...secret('plain', { username: 'ann', password: 'a:b' }, 'edge'), type: 'kubernetes.io/basic-auth' },
  ];
  return serve(proxy, { web: [web.port], sso: [sso.port] }, [...all, ...objects], trustedRanges);
}
const using = (...numbers: readonly number[]) => ({
  middlewares: numbers.map((at) => `edge-m${at}@kubernetescrd`).join(', '),
});

/** `got` is the request that the answering server got. Undefined stands for an absent header. */
type Expected = Readonly<Record<string, unknown>> & { readonly got?: object };
type Case = [specs: readonly object[], url: string, expected: Expected, asking?: Asking];

async function check(...[specs, url, { got = {}, ...expected }, asking]: Case): Promise<void> {
  await route(specs, [router('a', using(...specs.keys()))]);
  const { status, headers, body } = await ask(proxy, url, asking);
  const pick = (all: object, wanted: object) =>
    Object.fromEntries(Object.entries(all).filter(([name]) => name in wanted));
  expect(pick({ status, ...headers }, expected)).toEqual(expected);
  if (Object.keys(got).length > 0) expect(pick(JSON.parse(body), got)).toEqual(got);
}

const toTls = { redirectScheme: { scheme: 'https', permanent: true } };
const strip = { stripPrefix: { prefixes: ['/other', '/api'] } };
const basic = (more = {}) => ({ basicAuth: { secret: 'users', ...more } });
const forward = (more = {}) => ({ forwardAuth: { address: `http://${host}:${sso.port}/check`, ...more } });
const allow = (...sourceRange: readonly string[]) => ({ ipAllowList: { sourceRange } });
const redirect = (regex: string, replacement: string) => ({ redirectRegex: { regex, replacement } });
const replace = (regex: string, replacement: string) => ({ replacePathRegex: { regex, replacement } });
const sending = (customRequestHeaders: object) => ({ headers: { customRequestHeaders } });
const answering = (customResponseHeaders: object) => ({ headers: { customResponseHeaders } });
const group = (name: string): string => `\${${name}}`;
const ann = { auth: 'ann:test' };
const admitted = { headers: { 'x-status': '200', 'x-user': 'root', 'x-role': 'root' } };
const root = 'http://a/';

// Traefik 3.7.1 gives the same answers.
it.each<Case>([
  [[toTls], 'http://a/x?y', { status: 301, location: 'https://a/x?y' }],
  [[toTls], root, { status: 308 }, { method: 'POST' }],
  [[toTls], root, { status: 301 }, { headers: { 'x-forwarded-proto': 'https' } }],
  [[toTls], 'https://a/', { status: 200 }],
  [[{ redirectScheme: { scheme: 'https', port: '8443' } }], root, { status: 302, location: 'https://a:8443/' }],
  [[redirect('^http://a/(.*)', `https://b/${group('1')}`)], 'http://a/x?y', { status: 302, location: 'https://b/x?y' }],
  [[redirect('/.well-known/(card|cal)dav', '/dav')], 'http://a/.well-known/caldav', { location: 'http://a/dav' }],
  [[redirect('^https?://(.*)', 'https://$1')], 'https://a/', { status: 200 }],
  [[redirect('.*', 'https://b/')], root, { status: 307, location: 'https://b/' }, { method: 'PUT' }],
  [[strip], 'http://a/api/a%3Ab?y', { got: { url: '/a%3Ab?y', 'x-forwarded-prefix': '/api' } }],
  [[strip], 'http://a/api', { got: { url: '/' } }],
  [[strip], 'http://a/%61pix', { got: { url: '/x' } }],
  [[strip], root, { got: { 'x-forwarded-prefix': undefined } }, { headers: { 'x-forwarded-prefix': '/forged' } }],
  [[strip, { addPrefix: { prefix: '/v1' } }], 'http://a/api/x', { got: { url: '/v1/x' } }],
  [[{ stripPrefixRegex: { regex: ['/v[0-9]+'] } }], 'http://a/v12/x', { got: { url: '/x' } }],
  [[{ stripPrefixRegex: { regex: ['/v[0-9]+'] } }], 'http://a/x/v12', { got: { url: '/x/v12' } }],
  [[{ replacePath: { path: '/$1?b' } }], 'http://a/x?y', { got: { url: '/$1%3Fb?y', 'x-replaced-path': '/x' } }],
  [[replace('^/(?P<n>.)/(.*)', '/$2/$n/$1x$$')], 'http://a/p/q', { got: { url: '/q/p/$' } }],
  [[replace('_', '-')], 'http://a/a_b_c?_', { got: { url: '/a-b-c?_' } }],
  [[allow('10.0.0.0/8')], root, { status: 403 }, { headers: { 'x-forwarded-for': '10.0.0.1' } }],
  [[allow('127.0.0.0/8'), allow(host)], root, { status: 200 }],
  [[allow('127.0.0.0/8'), allow('127.0.0.2')], root, { status: 403 }],
  [[allow('10.0.0.0/8'), allow(host)], root, { status: 403 }],
  [[basic()], root, { status: 401, 'www-authenticate': 'Basic realm="traefik"' }, { auth: 'ann:wrong' }],
  [[basic()], root, { got: { authorization: `Basic ${btoa(ann.auth)}` } }, ann],
  [
    [basic({ removeHeader: true, headerField: 'X-User' })],
    root,
    { got: { authorization: undefined, 'x-user': 'ann' } },
    { ...ann, ...admitted },
  ],
  [[basic(), sending({ Authorization: 'Bearer t' })], root, { got: { authorization: 'Bearer t' } }, ann],
  [[basic(), sending({ Authorization: `Basic ${btoa(ann.auth)}` })], root, { status: 401 }],
  [
    [forward(), strip],
    'https://a/api/x?y',
    {
      status: 401,
      got: {
        'x-forwarded-uri': '/api/x?y',
        'x-forwarded-method': 'PUT',
        'x-forwarded-host': 'a',
        'x-forwarded-proto': 'https',
      },
    },
    { method: 'PUT', headers: { 'x-forwarded-uri': '/public', 'x-forwarded-host': 'b' } },
  ],
  [[strip, forward()], 'http://a/api/x', { got: { 'x-forwarded-uri': '/x' } }],
  [
    [forward()],
    root,
    { status: 302, location: `http://${host}:${sso.port}/login`, 'set-cookie': ['a=1', 'b=2'] },
    { headers: { 'x-status': '302' } },
  ],
  [[forward({ preserveLocationHeader: true })], root, { location: '/login' }],
  [[forward({ authSigninURL: 'https://b/' })], root, { status: 302, location: 'https://b/' }],
  [[forward({ authRequestHeaders: ['Cookie'] })], root, { status: 401 }, admitted],
  [
    [forward({ authResponseHeaders: ['X-User', 'X-Role'], addAuthCookiesToResponse: ['b'] })],
    root,
    { 'set-cookie': ['b=2'], got: { url: '/', 'x-user': 'ann', 'x-role': undefined } },
    admitted,
  ],
  [
    [sending({ 'X-User': '', Host: 'b', 'X-A': '$host' })],
    root,
    { got: { 'x-user': undefined, host: 'b', 'x-a': '$host' } },
    admitted,
  ],
  [[answering({ 'X-A': '1', Server: '' }), answering({ 'X-A': '2' })], root, { 'x-a': '1', server: undefined }],
  [
    [{ headers: { stsSeconds: 5, stsPreload: true, frameDeny: true, contentSecurityPolicy: 'a;\nb;\n' } }],
    'https://a/',
    {
      'strict-transport-security': 'max-age=5; preload',
      'x-frame-options': 'DENY',
      'content-security-policy': 'a; b;',
    },
  ],
  [
    [{ headers: { frameDeny: true, customResponseHeaders: { 'X-Frame-Options': 'SAMEORIGIN' } } }],
    root,
    { 'x-frame-options': 'SAMEORIGIN' },
  ],
  [
    [{ headers: { accessControlAllowOriginList: ['https://b'] } }],
    root,
    { 'access-control-allow-origin': 'https://b' },
    { headers: { origin: 'https://b' } },
  ],
  [[{ buffering: { maxRequestBodyBytes: 2 } }], root, { status: 413 }, { method: 'POST', body: 'abc' }],
  [[{ compress: {} }], root, { status: 200 }],
])('as in Traefik: %j answers %s with %j', check);

it.each<Case>([
  [[forward({ address: 'http://sso.default/check' })], root, { status: 401, got: { 'x-forwarded-uri': '/' } }],
  [[basic({ secret: 'plain' })], root, { status: 200 }, { auth: 'ann:a:b' }],
  [[basic({ secret: 'plain' })], root, { status: 401 }, { auth: 'ann:a' }],
  [[allow('10.0.0.0/33', host)], root, { status: 200 }],
  [[strip, { addPrefix: { prefix: '/public' } }], 'http://a/api../secret', { status: 400 }],
  [[replace('.*', '$0'.repeat(300)), replace('.*', '$0'.repeat(300))], root, { status: 414 }],
  ...[
    [{}],
    [{ plugin: { bouncer: {} } }],
    [{ basicauth: { secret: 'users' } }],
    [{ digestAuth: null }],
    [{ basicAuth: 'users' }],
    [{ chain: { middlewares: [{ name: 'm0' }, { name: 'm0' }] } }],
    [{ chain: { middlewares: [{ name: 'sso@file' }] } }],
    [{ chain: { middlewares: [{ name: 'missing' }] } }],
    [{ headers: { allowedHosts: ['b'] } }],
    [{ ipAllowList: { sourceRange: [host], ipStrategy: { depth: 1 } } }],
    [allow()],
    [basic({ secret: 'missing' })],
    [basic(), basic({ secret: 'plain' })],
    [forward({ forwardBody: true })],
    [forward({ address: 'http://missing.default.svc' })],
    [redirect('a{1000}b{1000}c{1000}', '/')],
  ].map((specs): Case => [specs, root, { status: 503 }]),
])('%j answers %s with %j', check);

async function statuses(urls: readonly string[], asking?: Asking): Promise<readonly number[]> {
  const all: number[] = [];
  for (const url of urls) all.push((await ask(proxy, url, asking)).status);
  return all;
}

it('as in Traefik: a chain applies a rate limit', async () => {
  const specs = [{ chain: { middlewares: [{ name: 'm1' }] } }, { rateLimit: { average: 1, period: '1h', burst: 2 } }];
  await route(specs, [router('a', using(0))]);
  expect(await statuses([root, root, root])).toEqual([200, 200, 429]);
});

it.each([
  [{}, [200, 200]],
  [{ entrypoints: 'websecure' }, [308, 200]],
  [{ entrypoints: 'web, websecure', tls: 'true' }, [308, 200]],
  [{ entrypoints: 'web' }, [200, 404]],
  [{ entrypoints: 'websecure,vpn' }, [308, 200]],
  [{ entrypoints: 'vpn' }, [503, 503]],
])('the router %j answers HTTP and HTTPS with %j', async (settings, expected) => {
  await route([], [router('a', settings)]);
  expect(await statuses([root, 'https://a/'])).toEqual(expected);
});

it('keeps the login if another Ingress redirects the same path, also behind a proxy', async () => {
  const twins = [
    router('a', { entrypoints: 'web', ...using(0) }),
    router('a', { entrypoints: 'websecure', ...using(1) }),
  ];
  await route([toTls, basic()], twins, [`${host}/32`]);
  expect(await statuses([root, 'https://a/'])).toEqual([308, 401]);
  expect(await statuses([root], { headers: { 'x-forwarded-proto': 'https' } })).toEqual([401]);
});

it('protects a prefix by characters; a priority wins, but not over a protection or a challenge', async () => {
  const challenge = '/.well-known/acme-challenge/t';
  await route(
    [basic()],
    [
      ...[router('a', { priority: '1000' }), router('a/admin', using(0))],
      ...[router('b', { priority: '1000', ...using(0) }), router('b/public'), router(`b${challenge}`, using(0))],
    ],
  );
  expect(await statuses([root, 'http://a/admin.php', 'http://b/public', `http://b${challenge}`])).toEqual([
    200, 401, 401, 200,
  ]);
});
