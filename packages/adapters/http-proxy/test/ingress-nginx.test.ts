import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Asking, ask, ingress, secret, serve } from './ingress-world.ts';
import { gatewayObjects, host, startEndpoint, startProxy, type TestProxy } from './world.ts';

const web = await startEndpoint(({ url, headers }, response) =>
  response
    .writeHead(200, { server: 'web', 'x-seen': headers['x-asked'] ?? '' })
    .end(JSON.stringify({ url, ...headers })),
);
const expression = (url: string, annotations: Readonly<Record<string, string>>) =>
  ingress(url, { 'use-regex': 'true', ...annotations }, 'web', 'ImplementationSpecific');
const login = { 'auth-type': 'basic', 'auth-secret': 'users' };
const challenge = '/.well-known/acme-challenge/token';
const snippet = `# a comment; with a semicolon
  more_set_headers "X-A: a; $host" 'Server:';
  add_header X-B $http_x_in always;
  proxy_set_header Authorization "";
  proxy_set_header Upgrade $http_upgrade;
  sub_filter '</head>' '{';`;

let proxy: TestProxy;
beforeAll(async () => {
  proxy = await startProxy([]);
  const objects = [
    secret('users', { auth: 'ann:{SHA}qUqP5cyxm6YcTAhz05Hph5gvu9M=' }),
    expression('prefix/(one|two)/(.*)', { 'rewrite-target': '/$2', 'x-forwarded-prefix': '/$1' }),
    expression('moved/old(.*)', { 'permanent-redirect': 'https://new.test$1' }),
    expression('local/old(.*)', { 'permanent-redirect': '/$1' }),
    expression('uri', { 'rewrite-target': 'https://new.test$request_uri?' }),
    expression('host/old/(.*)', { 'rewrite-target': 'https://$host/new/$1' }),
    ingress('vhost', { 'upstream-vhost': '$service_name.$namespace.svc:$service_port' }),
    ingress('root/admin', { 'app-root': '/admin' }),
    {
      ...ingress('bare', { 'rewrite-target': 'https://new.test/' }),
      spec: { ingressClassName: 'nginx', rules: [{ host: 'bare' }] },
    },
    ingress('leftover/app', { 'rewrite-target': '/', 'kubernetes.io/ingress.class': 'traefik' }),
    ...['acme', `acme${challenge}`].map((url) => expression(url, { ...login, 'rewrite-target': '/secret' })),
    ...['down', 'missing'].flatMap((name) => [
      ingress(name),
      ingress(name, { canary: 'true', 'canary-weight': '100' }, name),
    ]),
    ingress('cors', { 'enable-cors': 'true', 'cors-allow-origin': 'https://b.test/, https://c.test' }),
    ingress('snippet', { ...login, 'configuration-snippet': snippet }),
    ingress('block', { 'configuration-snippet': 'location /x { gzip on; }' }),
    ingress('deny', { 'configuration-snippet': 'gzip on; deny all;' }),
    ingress('auth', {
      'auth-url': 'http://web.default.svc',
      'auth-snippet': 'proxy_set_header X-Asked $request_method;',
      'auth-response-headers': 'X-Seen',
    }),
    ingress('lan', { 'allowlist-source-range': '192.168.0.0/16, 127.0.0.0/8, 10.0.0.0/33' }),
    ingress('tls', { 'force-ssl-redirect': 'true', 'x-forwarded-prefix': '/a' }),
    ingress(`site.routed.test${challenge}`, {}, 'down'),
    gatewayObjects,
    `{ apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: { name: site },
       spec: { parentRefs: [{ name: main }], hostnames: ['*.routed.test'], rules: [{ backendRefs: [{ name: web, port: 80 }] }] } }`,
  ];
  await serve(proxy, { web: [web.port], down: [] }, objects, [`${host}/32`, '10.0.0.0/8']);
});
afterAll(async () => {
  await proxy.stop();
  web.server.close();
});

const from = (hops: string): Asking => ({ headers: { 'x-forwarded-for': hops } });
const withTls = { headers: { 'x-forwarded-proto': 'https' } };

it.each<[string, object, Asking?]>([
  ['prefix/two/x', { got: { url: '/x', 'x-forwarded-prefix': '/two' } }],
  ['moved/old/x', { status: 301, location: 'https://new.test/x' }],
  ['moved/old.other.test', { location: 'https://new.test/.other.test' }],
  ['local/old/other.test', { location: '/other.test' }],
  ['uri/x?y', { status: 302, location: 'https://new.test/x?y' }],
  ['host/old/x', { location: 'https://host/new/x' }],
  ['vhost/', { got: { host: 'web.default.svc:80' } }],
  ['root/', { status: 302, location: 'http://root/admin' }],
  ['root/x', { status: 404 }],
  ['bare/x', { status: 302, location: 'https://new.test/' }],
  ['leftover/app/x', { got: { url: '/app/x' } }],
  [`acme${challenge}`, { got: { url: challenge } }],
  [`acme${challenge}x`, { status: 401 }],
  [`acme${challenge}/..%2F..%2F..%2Fx`, { status: 400 }],
  ['down/', { status: 200 }],
  ['missing/', { status: 200 }],
  ['cors/', { 'access-control-allow-origin': 'https://c.test' }, { headers: { origin: 'https://c.test' } }],
  [
    'snippet/',
    { status: 200, 'x-a': 'a; snippet', 'x-b': 'b c', server: undefined },
    { auth: 'ann:test', headers: { 'x-in': 'b c' } },
  ],
  ['block/', { status: 503 }],
  ['deny/', { status: 503 }],
  ['auth/', { got: { 'x-seen': 'GET' } }, { headers: { 'x-asked': 'forged' } }],
  ['site.routed.test/', { status: 200 }],
  [`site.routed.test${challenge}`, { status: 503 }],
  ['lan/', { got: { 'x-real-ip': '192.168.0.7' } }, from('192.0.2.1, 192.168.0.7:4000, 10.0.0.1')],
  ['lan/', { status: 403 }, from('192.168.0.7, 192.0.2.1')],
  ['lan/', { status: 403 }, from('192.168.0.7, hidden')],
  ['tls/', { status: 308 }],
  ['tls/', { got: { 'x-forwarded-proto': 'https', 'x-forwarded-port': '443', 'x-forwarded-prefix': '/a' } }, withTls],
  ['tls/', { status: 308 }, { ...withTls, localAddress: '127.0.0.2' }],
])('%s: %j', async (url, expected, asking = {}) => {
  const { status, headers, body } = await ask(proxy, `http://${url}`, asking);
  expect({ status, server: undefined, ...headers, got: status === 200 && JSON.parse(body) }).toMatchObject(expected);
});
