import { describe, expect, it } from 'vitest';
import { gatewayRouting } from './gateway-routing.ts';
import { createGatewayView, requestTo } from './testing/index.ts';

const common = `
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: { name: trireme }
spec: { controllerName: trireme.dev/gateway-controller }
---
${['a', 'b', 'c']
  .map(
    (name) => `
apiVersion: v1
kind: Service
metadata: { name: ${name} }
spec: { ports: [{ port: 80 }] }`,
  )
  .join('\n---')}`;

const gateway = (listeners: string, name = 'main') => `
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: ${name} }
spec: { gatewayClassName: trireme, listeners: [${listeners}] }`;

const route = (name: string, spec: string) => `
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: ${name} }
spec: ${spec}`;

const to = (service: string, matches?: string) =>
  `{ ${matches ? `matches: [${matches}], ` : ''}backendRefs: [{ name: ${service}, port: 80 }] }`;
const main = 'parentRefs: [{ name: main }]';
const http = '{ name: http, port: 80, protocol: HTTP }';

function answers(objects: readonly string[], requests: readonly string[]): readonly string[] {
  const routing = gatewayRouting.route(createGatewayView(common, ...objects));
  return requests.map((request) => `${request} -> ${requestTo(routing, request)}`);
}

interface Case {
  readonly name: string;
  readonly objects: readonly string[];
  readonly expected: readonly string[];
}

function check({ objects, expected }: Case): void {
  expect(
    answers(
      objects,
      expected.map((line) => line.split(' -> ')[0] ?? ''),
    ),
  ).toEqual(expected);
}

describe('the match with precedence decides', () => {
  it.each<Case>([
    {
      name: 'an exact path before the longest prefix, in any order of the rules',
      objects: [
        gateway(http),
        route(
          'r',
          `{ ${main}, rules: [${to('a', '{ path: { value: /shop } }')}, ${to('b', '{ path: { value: /shop/cart } }')},
            ${to('c', '{ path: { type: Exact, value: /shop/cart } }')}] }`,
        ),
      ],
      expected: [
        'GET http://x/shop -> default/a:80',
        'GET http://x/shop/ -> default/a:80',
        'GET http://x/shopping -> 404',
        'GET http://x/shop/cart -> default/c:80',
        'GET http://x/shop/cart/1 -> default/b:80',
        'GET http://x/Shop -> 404',
      ],
    },
    {
      name: 'a method, then headers, then query parameters',
      objects: [
        gateway(http),
        route(
          'r',
          `{ ${main}, rules: [${to('a')}, ${to('b', '{ headers: [{ name: Version, value: two }] }')},
            ${to('c', '{ queryParams: [{ name: version, value: two }] }, { method: POST }')}] }`,
        ),
      ],
      expected: [
        'GET http://x/ -> default/a:80',
        'GET http://x/ version=two -> default/b:80',
        'GET http://x/?version=two -> default/c:80',
        'GET http://x/?version=two version=two -> default/b:80',
        'POST http://x/ version=two -> default/c:80',
        'GET http://x/?version=three -> default/a:80',
      ],
    },
    {
      name: 'a regular expression matches the whole path',
      objects: [
        gateway(http),
        route('r', `{ ${main}, rules: [${to('a', "{ path: { type: RegularExpression, value: '/v[0-9]+/.*' } }")}] }`),
      ],
      expected: ['GET http://x/v12/a -> default/a:80', 'GET http://x/a/v12/a -> 404'],
    },
    {
      name: 'across routes, the older one if all else is equal',
      objects: [
        gateway(http),
        route('z', `{ ${main}, hostnames: [a.test, b.test], rules: [${to('a')}] }`),
        route('y', `{ ${main}, hostnames: [a.test], rules: [${to('b', '{ path: { value: /v2 } }, {}')}] }`),
      ],
      expected: [
        'GET http://a.test/ -> default/a:80',
        'GET http://a.test/v2 -> default/b:80',
        'GET http://b.test/v2 -> default/a:80',
        'GET http://c.test/ -> 404',
      ],
    },
    {
      name: 'the most specific host of a route, and wider ones for the rest',
      objects: [
        gateway(http),
        route('wide', `{ ${main}, hostnames: ['*.test'], rules: [${to('a')}] }`),
        route('exact', `{ ${main}, hostnames: [x.test], rules: [${to('b', '{ path: { value: /x } }')}] }`),
      ],
      expected: [
        'GET http://x.test/x -> default/b:80',
        'GET http://x.test/y -> default/a:80',
        'GET http://y.x.test/x -> default/a:80',
        'GET http://test/ -> 404',
      ],
    },
  ])('$name', check);
});

describe('listeners', () => {
  const listener = (name: string, hostname: string) =>
    `{ name: ${name}, port: 80, protocol: HTTP, hostname: '${hostname}' }`;
  const at = (name: string) => `parentRefs: [{ name: main, sectionName: ${name} }]`;
  const separate = [
    gateway(`${http}, ${listener('wide', '*.test')}, ${listener('sub', '*.x.test')}, ${listener('one', 'a.x.test')}`),
    route('http', `{ ${at('http')}, rules: [${to('a', '{ path: { value: /http } }')}] }`),
    route('wide', `{ ${at('wide')}, rules: [${to('a', '{ path: { value: /wide } }')}] }`),
    route('sub', `{ ${at('sub')}, rules: [${to('a', '{ path: { value: /sub } }')}] }`),
    route('one', `{ ${at('one')}, rules: [${to('a', '{ path: { value: /one } }')}] }`),
  ];
  const paths = ['http', 'wide', 'sub', 'one'];
  it.each([
    ['other.org', 'http'],
    ['y.test', 'wide'],
    ['b.x.test', 'sub'],
    ['a.x.test', 'one'],
  ])('only the most specific listener serves %s', (host, serving) => {
    check({
      name: host,
      objects: separate,
      expected: paths.map((path) => `GET http://${host}/${path} -> ${path === serving ? 'default/a:80' : '404'}`),
    });
  });

  it.each<Case>([
    {
      name: 'a host of a route belongs to the listener that is made for it',
      objects: [
        gateway(`${http}, ${listener('wide', '*.test')}`),
        route('r', `{ ${at('http')}, hostnames: [a.test, a.org], rules: [${to('a')}] }`),
      ],
      expected: ['GET http://a.test/ -> 404', 'GET http://a.org/ -> default/a:80', 'GET http://b.org/ -> 404'],
    },
    {
      name: 'a route serves the hosts that it shares with the listener',
      objects: [
        gateway(listener('l', '*.test')),
        route('r', `{ ${main}, hostnames: [a.test, test, b.org], rules: [${to('a')}] }`),
      ],
      expected: ['GET http://a.test/ -> default/a:80', 'GET http://test/ -> 404', 'GET http://b.org/ -> 404'],
    },
    {
      name: 'a route attaches to the port of its parentRef',
      objects: [
        gateway(`${http}, { name: alt, port: 8080, protocol: HTTP }`),
        route('r', `{ parentRefs: [{ name: main, port: 8080 }], rules: [${to('a')}] }`),
      ],
      expected: ['GET http://x/ -> 404', 'GET http://x:8080/ -> default/a:80', 'GET http://x:81/ -> refused'],
    },
    {
      name: 'two Gateways share a port for different hosts',
      objects: [
        gateway('{ name: http, port: 80, protocol: HTTP, hostname: a.test }'),
        gateway('{ name: http, port: 80, protocol: HTTP, hostname: b.test }', 'second'),
        route('r', `{ ${main}, rules: [${to('a')}] }`),
        route('s', `{ parentRefs: [{ name: second }], rules: [${to('b')}] }`),
      ],
      expected: ['GET http://a.test/ -> default/a:80', 'GET http://b.test/ -> default/b:80'],
    },
  ])('$name', check);
});

describe('backends', () => {
  it.each<Case>([
    {
      name: 'a rule without backends answers with 500',
      objects: [gateway(http), route('r', `{ ${main}, rules: [{}] }`)],
      expected: ['GET http://x/ -> 500'],
    },
    {
      name: 'a backend that does not exist answers with 500, and others go on',
      objects: [
        gateway(http),
        route('r', `{ ${main}, rules: [${to('none')}, ${to('a', '{ path: { value: /a } }')}] }`),
      ],
      expected: ['GET http://x/ -> 500', 'GET http://x/a -> default/a:80'],
    },
    {
      name: 'a backend of weight 0 gets no requests',
      objects: [
        gateway(http),
        route('r', `{ ${main}, rules: [{ backendRefs: [{ name: a, port: 80, weight: 0 }, { name: b, port: 80 }] }] }`),
      ],
      expected: ['GET http://x/ -> default/b:80'],
    },
    {
      name: 'a redirect needs no backend',
      objects: [
        gateway(http),
        route(
          'r',
          `{ ${main}, rules: [{ filters: [{ type: RequestRedirect, requestRedirect: { scheme: https, statusCode: 301 } }] }] }`,
        ),
      ],
      expected: ['GET http://x/ -> 301'],
    },
    {
      name: 'a request fails if a filter of the user is unknown',
      objects: [
        gateway(http),
        route(
          'r',
          `{ ${main}, rules: [{ filters: [{ type: ExtensionRef, extensionRef: { group: x.test, kind: Login, name: a } }],
            backendRefs: [{ name: a, port: 80 }] }] }`,
        ),
      ],
      expected: ['GET http://x/ -> 500'],
    },
  ])('$name', check);
});

it('a Gateway of another controller serves nothing', () => {
  const other = gateway(http).replace('gatewayClassName: trireme', 'gatewayClassName: other');
  check({
    name: '',
    objects: [other, route('r', `{ ${main}, rules: [${to('a')}] }`)],
    expected: ['GET http://x/ -> refused'],
  });
});

it('gRPC calls go by service and method', () => {
  const grpc = route(
    'r',
    `{ ${main}, rules: [${to('c', '{ method: { method: List } }')}, ${to('a', '{ method: { service: shop.Cart } }')},
      { matches: [{ method: { service: shop.Cart, method: Add } }], backendRefs: [{ name: b, port: 80 }] }] }`,
  ).replace('HTTPRoute', 'GRPCRoute');
  check({
    name: '',
    objects: [gateway(http), grpc],
    expected: [
      'POST http://x/shop.Cart/List -> default/a:80',
      'POST http://x/shop.Cart/Add -> default/b:80',
      'POST http://x/shop.Carts/Add -> 404',
      'POST http://x/shop.Carts/List -> default/c:80',
    ],
  });
});

describe('a rule whose protection cannot be given keeps its requests from other rules', () => {
  const open = route('open', `{ ${main}, rules: [${to('a')}] }`);
  const guarded = (rule: string, path = '{ value: /admin }') =>
    route('guarded', `{ ${main}, rules: [{ matches: [{ path: ${path} }], ${rule} }] }`);
  const toB = 'backendRefs: [{ name: b, port: 80 }]';
  const extension = 'filters: [{ type: ExtensionRef, extensionRef: { group: a.test, kind: Login, name: sso } }]';
  const plugins = 'annotations: { konghq.com/plugins: login }';
  const service = (metadata: string, spec: string) =>
    `{ apiVersion: v1, kind: Service, metadata: { name: d, ${metadata} }, spec: { ${spec} } }`;
  const toD = guarded('backendRefs: [{ name: d, port: 80 }]');
  it.each<[string, readonly string[]]>([
    ['a filter of an unknown type', [guarded(`filters: [{ type: ExternalAuth }], ${toB}`)]],
    [
      'such a filter at a backend',
      [guarded('backendRefs: [{ name: b, port: 80, filters: [{ type: ExternalAuth }] }]')],
    ],
    [
      'an extension and an invalid expression',
      [guarded(`${extension}, ${toB}`, "{ type: RegularExpression, value: '/admin(?!x).*' }")],
    ],
    ['an annotation of the route', [guarded(toB).replace('name: guarded', `name: guarded, ${plugins}`)]],
    ['an annotation of the Service', [toD, service(plugins, 'ports: [{ port: 80 }]')]],
    ['a Service that expects TLS', [toD, service('', 'ports: [{ port: 80, appProtocol: https }]')]],
    ['a Service of type ExternalName', [toD, service('', 'type: ExternalName, ports: [{ port: 80 }]')]],
  ])('%s', (name, objects) => {
    check({
      name,
      objects: [gateway(http), open, ...objects],
      expected: ['GET http://x/admin -> 500', 'GET http://x/ -> default/a:80'],
    });
  });

  it('a listener with TLS options is not served', () => {
    const secret = `{ apiVersion: v1, kind: Secret, type: kubernetes.io/tls, metadata: { name: tls }, data: { tls.crt: ${btoa(pem('CERTIFICATE'))}, tls.key: ${btoa(pem('PRIVATE KEY'))} } }`;
    const served = (options: string) =>
      answers(
        [
          secret,
          open,
          gateway(
            `{ name: https, port: 443, protocol: HTTPS, tls: { certificateRefs: [{ name: tls }], options: { ${options} } } }`,
          ),
        ],
        ['GET https://x/'],
      );
    expect([...served(''), ...served('a.test/min-version: "1.3"')]).toEqual([
      'GET https://x/ -> default/a:80',
      'GET https://x/ -> refused',
    ]);
  });
});

const pem = (label: string): string => `-----BEGIN ${label}-----\nAAAA\n-----END ${label}-----\n`;
