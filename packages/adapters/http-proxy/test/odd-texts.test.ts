// Gives odd texts to each string of an Ingress, a Middleware and an HTTPRoute. Whatever the data path then sends is one message, for the
// server that the object names.
import { type JsonValue, messageOf } from '@trireme/base';
import { gatewayRouting } from '@trireme/gateway-api';
import { gatewayDefinitions } from '@trireme/gateway-api/definitions';
import { createGatewayView } from '@trireme/gateway-api/testing';
import { ingressSource, traefikDefinitions } from '@trireme/http-routing';
import { checkRequestParts, type Fields, fieldOf, isToken } from '@trireme/http1';
import { builtinKinds, kindsOf } from '@trireme/kinds';
import { oddTexts, textPlaces, withTextAt } from '@trireme/testkit';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { BasicLogins } from '../src/access/basic-logins.ts';
import { checkLogin } from '../src/access/check-login.ts';
import { setAffinityCookie } from '../src/affinity-cookie.ts';
import { changeFields } from '../src/change-fields.ts';
import type { ClientPlace } from '../src/client/client-stream.ts';
import { decide } from '../src/decide.ts';
import { compileListener } from '../src/port-routing.ts';
import { secret } from './ingress-world.ts';
import { gatewayObjects } from './world.ts';

const metadata = { name: 'web', namespace: 'default' };
const prefix = 'nginx.ingress.kubernetes.io/';

function ingress(annotations: Readonly<Record<string, string>>) {
  const path = {
    path: '/(.*)',
    pathType: 'ImplementationSpecific',
    backend: { service: { name: 'web', port: { number: 80 } } },
  };
  const all = Object.entries({ 'use-regex': 'true', ...annotations }).map(([name, value]) => [prefix + name, value]);
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'Ingress',
    metadata: { ...metadata, annotations: Object.fromEntries(all) },
    spec: { ingressClassName: 'trireme', rules: [{ host: 'a.test', http: { paths: [path] } }] },
  };
}

function route(backendRefs: readonly object[], ...filters: readonly object[]) {
  const rule = { matches: [{ path: { type: 'PathPrefix', value: '/' } }], filters, backendRefs };
  const spec = { parentRefs: [{ name: 'main' }], hostnames: ['a.test'], rules: [rule] };
  return { apiVersion: 'gateway.networking.k8s.io/v1', kind: 'HTTPRoute', metadata, spec };
}

const middleware = (spec: object) => ({ apiVersion: 'traefik.io/v1alpha1', kind: 'Middleware', metadata, spec });
const withMiddleware = ingress({});
withMiddleware.metadata.annotations['traefik.ingress.kubernetes.io/router.middlewares'] = 'default-web@kubernetescrd';

const headers = { set: [{ name: 'X-A', value: 'a' }], add: [{ name: 'X-B', value: 'b' }], remove: ['X-C'] };
const samples = {
  rewrites: ingress({ 'rewrite-target': '/to/$1', 'upstream-vhost': 'b.test', 'x-forwarded-prefix': '/a' }),
  redirects: ingress({ 'app-root': '/app', 'permanent-redirect': 'https://b.test$request_uri' }),
  'a rewrite to a URL': ingress({ 'rewrite-target': 'https://b.test/$1' }),
  'cookies and CORS': ingress({
    affinity: 'cookie',
    'session-cookie-name': 'id',
    'session-cookie-path': '/a',
    'session-cookie-domain': 'a.test',
    'enable-cors': 'true',
    'cors-allow-origin': 'https://c.test',
    'cors-allow-methods': 'GET',
    'cors-allow-headers': 'X-A',
    'cors-expose-headers': 'X-B',
  }),
  'a password': ingress({ 'auth-type': 'basic', 'auth-secret': 'users', 'auth-realm': 'here' }),
  'a login server': ingress({
    'auth-url': 'http://login.test/check?for=$request_uri',
    'auth-signin': 'https://login.test/',
    'auth-signin-redirect-param': 'next',
    'auth-request-redirect': '/back',
    'auth-response-headers': 'X-User',
  }),
  'a snippet': ingress({ 'configuration-snippet': 'proxy_set_header X-A $1; add_header X-B $http_constructor;' }),
  addPrefix: middleware({ addPrefix: { prefix: '/a' } }),
  stripPrefix: middleware({ stripPrefix: { prefixes: ['/a'] } }),
  replacePathRegex: middleware({ replacePathRegex: { regex: '/(.*)', replacement: '/to/$1' } }),
  redirectRegex: middleware({ redirectRegex: { regex: '^http://a.test/(.*)', replacement: 'https://b.test/$1' } }),
  headers: middleware({ headers: { customRequestHeaders: { Host: 'b.test', 'X-A': 'a' }, referrerPolicy: 'a' } }),
  basicAuth: middleware({ basicAuth: { secret: 'users', realm: 'here' } }),
  forwardAuth: middleware({
    forwardAuth: { address: 'http://login.test/check', authSigninURL: 'https://login.test/' },
  }),
  'the filters of a route': route(
    [{ name: 'web', port: 80 }],
    { type: 'RequestHeaderModifier', requestHeaderModifier: headers },
    { type: 'ResponseHeaderModifier', responseHeaderModifier: headers },
    {
      type: 'URLRewrite',
      urlRewrite: { hostname: 'b.test', path: { type: 'ReplacePrefixMatch', replacePrefixMatch: '/to' } },
    },
    {
      type: 'CORS',
      cors: { allowOrigins: ['https://c.test'], allowMethods: ['GET'], allowHeaders: ['X-A'], exposeHeaders: ['X-B'] },
    },
  ),
  'the redirect of a route': route([], {
    type: 'RequestRedirect',
    requestRedirect: { hostname: 'b.test', path: { type: 'ReplaceFullPath', replaceFullPath: '/to' } },
  }),
};
type Sample = (typeof samples)[keyof typeof samples];

const kinds = [
  ...builtinKinds,
  ...[...gatewayDefinitions, ...traefikDefinitions].flatMap((definition) => kindsOf(definition).kinds),
];
const ourClass = {
  apiVersion: 'networking.k8s.io/v1',
  kind: 'IngressClass',
  metadata: { name: 'trireme' },
  spec: { controller: 'trireme.dev/ingress' },
};
const users = secret('users', { auth: 'a:{SHA}qUqP5cyxm6YcTAhz05Hph5gvu9M=' });
const others = createGatewayView(gatewayObjects, JSON.stringify(ourClass), JSON.stringify(users));
const place = { scheme: 'http', port: 80, address: '192.0.2.9' } as ClientPlace;
const fields: Fields = [
  ['origin', 'https://c.test'],
  ['access-control-request-method', 'GET'],
  ['constructor', '\xe9'],
];
const requests = [
  ['GET', '/'],
  ['OPTIONS', '/a'],
  ['GET', '//192.0.2.1/\xe9%0d%0a?@b=$1'],
] as const;

/** The data path writes each character as its low byte. */
function checkFields(all: Fields): void {
  const isSound = ([name, value]: Fields[number]): boolean =>
    isToken(name) && name !== 'transfer-encoding' && /^[\t -~\x80-\xff]*$/.test(value);
  expect(all.filter((field) => !isSound(field))).toEqual([]);
}

/** Returns the number of requests that a rule has matched. */
async function check(given: Sample): Promise<number> {
  const kind = kinds.find(({ ref }) => ref.kind === given.kind && given.apiVersion.endsWith(`/${ref.version}`));
  const object = kind?.defaults(given);
  if (!kind || !object || kind.validate(object).length > 0 || kind.validateCreate?.(object).length) return 0;
  const list: typeof others.list = (ref, namespace) =>
    ref.kind === object.kind
      ? [object as never]
      : ref.kind === 'Ingress' && object.kind === 'Middleware'
        ? [withMiddleware as never]
        : others.list(ref, namespace);
  const view = { ...others, list };
  const listener = (given.kind === 'HTTPRoute' ? gatewayRouting : ingressSource)
    .route(view)
    .listeners.find(({ port }) => port === 80);
  const routing = compileListener(listener ?? { port: 80, hosts: [] });
  let matched = 0;
  for (const [method, target] of requests) {
    const request = { method, target, authority: 'a.test', fields, body: 'none', upgrade: undefined } as const;
    const { rule, action, answerChanges } = decide(routing, request, place, { hasEndpoints: () => true });
    if (rule && !rule.rule.isRefusal) matched++;
    const cookie = rule?.rule.affinity ? [setAffinityCookie(rule.rule.affinity, 'mark', false)] : [];
    checkFields([...answerChanges, ...cookie].reduce(changeFields, action.fields ?? []));
    if (action.type === 'answer') {
      // The path of a request never chooses the server of a redirect.
      const location = fieldOf(action.fields ?? [], 'location');
      if (URL.parse(location ?? '')?.hostname === '192.0.2.1') expect(JSON.stringify(given)).toContain('192.0.2.1');
      continue;
    }
    expect(action.backend).toEqual({ namespace: 'default', service: 'web', port: 80 });
    checkRequestParts(method, action.target, fieldOf(action.fields, 'host') ?? '');
    expect(action.target).not.toMatch(/^[^?]*\/\.\.(\/|\?|$)/);
    if (!action.login) continue;
    const asked: Parameters<Parameters<typeof checkLogin>[0]['ask']>[1][] = [];
    const ask = async (_: unknown, question: (typeof asked)[number]) => ({
      status: asked.push(question) && 401,
      fields: [],
    });
    const result = await checkLogin(
      { basicLogins: { verify: async () => false } as unknown as BasicLogins, ask },
      action.login,
      action.fields,
    );
    expect(result).toMatchObject({ refusal: { status: expect.toBeOneOf([302, 401]) } });
    if ('refusal' in result) checkFields(result.refusal.fields ?? []);
    for (const question of asked) {
      checkRequestParts(question.method, question.target, question.authority);
      checkFields(question.fields);
      expect(JSON.stringify(given).toLowerCase()).toContain(`://${question.authority}`);
    }
  }
  return matched;
}

describe.each(Object.entries(samples))('%s', (_, sample: Sample) => {
  const places = textPlaces(sample as JsonValue).filter((at) => at.length > 2);

  it('keeps each odd text in its place', async () => {
    expect(await check(sample)).toBe(requests.length);
    for (const at of places) {
      for (const text of oddTexts) {
        await check(withTextAt(sample, at, () => text)).catch((cause: unknown) => {
          throw new Error(`${JSON.stringify(text)} in ${at.join('.')}: ${messageOf(cause)}`, { cause });
        });
      }
    }
  });

  it('keeps odd texts after usual ones in their places', async () => {
    const changes = fc.array(fc.tuple(fc.constantFrom(...places), fc.constantFrom(...oddTexts)), {
      minLength: 1,
      maxLength: 2,
    });
    await fc.assert(
      fc.asyncProperty(changes, async (all) => {
        await check(all.reduce((object, [at, text]) => withTextAt(object, at, (old) => old + text), sample));
      }),
      { numRuns: 50 },
    );
  });
});

it('keeps each odd text in its place in all other annotations that Trireme reads', async () => {
  const ingresses = Object.values(samples).filter((sample) => 'annotations' in sample.metadata) as ReturnType<
    typeof ingress
  >[];
  const seen = new Set(ingresses.flatMap((sample) => Object.keys(sample.metadata.annotations)));
  const usual = seen.size;
  for (const sample of ingresses) {
    const withAnnotations = (annotations: object) => ({ ...sample, metadata: { ...sample.metadata, annotations } });
    const read = new Set<string>();
    const get = (all: object, key: string): unknown => read.add(key) && Reflect.get(all, key);
    await check(withAnnotations(new Proxy(sample.metadata.annotations, { get })));
    for (const key of [...read].filter((each) => String(each).startsWith(prefix) && !seen.has(each))) {
      seen.add(key);
      for (const text of oddTexts) await check(withAnnotations({ ...sample.metadata.annotations, [key]: text }));
    }
  }
  expect(seen.size).toBeGreaterThan(usual + 20);
});
