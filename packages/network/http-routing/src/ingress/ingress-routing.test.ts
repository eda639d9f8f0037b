import type { ApiObject, ResourceRef } from '@trireme/schema';
import type { Secret, Service } from '@trireme/schema/types/core/v1';
import type { HTTPIngressPath, Ingress, IngressClass, IngressSpec } from '@trireme/schema/types/networking/v1';
import { describe, expect, it } from 'vitest';
import { chooseDestination } from '../choose-destination.ts';
import { compileRule } from '../compile-rule.ts';
import { createHostTable } from '../host-table.ts';
import type { RoutingView } from '../routing-source.ts';
import { servicePortKey } from '../service-port.ts';
import { type RequestVariables, withVariables } from '../variables.ts';
import { ingressProblems } from './ingress-problems.ts';
import { ingressSource } from './ingress-routing.ts';
import { triremeIngressClass } from './our-class.ts';

const service = (name: string): Service => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name, namespace: 'default' },
  spec: { ports: [{ name: 'http', port: 80 }] },
});
const path = (text: string, name: string, pathType: HTTPIngressPath['pathType'] = 'Prefix'): HTTPIngressPath => ({
  path: text,
  pathType,
  backend: { service: { name, port: { number: 80 } } },
});
const ingress = (name: string, spec: IngressSpec, annotations: Readonly<Record<string, string>> = {}): Ingress => ({
  apiVersion: 'networking.k8s.io/v1',
  kind: 'Ingress',
  metadata: { name, namespace: 'default', annotations },
  spec: { ingressClassName: 'trireme', ...spec },
});
const host = (name: string | undefined, ...paths: readonly HTTPIngressPath[]) => ({ host: name, http: { paths } });

function viewOf(objects: readonly ApiObject[]): RoutingView {
  const all = [triremeIngressClass, ...['web', 'api', 'other'].map(service), ...objects] as readonly ApiObject[];
  const list = <T extends ApiObject>(ref: ResourceRef<T>): readonly T[] =>
    all.filter((object): object is T => object.kind === ref.kind);
  return { list, get: (ref, name) => list(ref).find(({ metadata }) => metadata.name === name) };
}

/** The Service and path, the status, or the target of the redirect for 'GET http://host/path'. */
function answerTo(url: string, objects: readonly ApiObject[]): string | number {
  const { hostname, pathname, protocol } = new URL(url);
  const listener = ingressSource
    .route(viewOf(objects))
    .listeners.find(({ port }) => port === (protocol === 'https:' ? 443 : 80));
  const rules = createHostTable((listener?.hosts ?? []).map((each) => [each.host, each.rules] as const)).find(hostname);
  const request = { method: 'GET', path: pathname, query: '', header: () => undefined };
  const rule = rules?.map(compileRule).find((each) => each.matches(request));
  if (!rule) return 404;
  const changed = rule.rule.filters?.map((filter) => {
    if (filter.type === 'redirect') return `redirect to ${filter.scheme}`;
    const variables = { groups: () => rule.groupsOf(pathname) } as RequestVariables;
    return filter.type === 'rewrite-to' ? withVariables(filter.target, variables) : '';
  });
  if (changed?.[0]?.startsWith('redirect')) return changed[0];
  const destination = chooseDestination(rule.rule.destinations, 0);
  if (!destination || 'status' in destination) return destination?.status ?? 500;
  return servicePortKey(destination.backend) + (changed?.[0] ? ` ${changed[0]}` : '');
}

describe('the routing of Ingresses', () => {
  const shop = ingress('shop', {
    rules: [
      host(
        'shop.example',
        path('/', 'web'),
        path('/api', 'api'),
        path('/api/v1', 'other', 'Exact'),
        path('/gone', 'none'),
      ),
      host('*.example.org', path('/', 'api')),
    ],
  });
  it.each([
    ['http://shop.example/', 'default/web:80'],
    ['http://shop.example/apis', 'default/web:80'],
    ['http://shop.example/api/x', 'default/api:80'],
    ['http://shop.example/api/v1', 'default/other:80'],
    ['http://shop.example/api/v1/x', 'default/api:80'],
    ['http://shop.example/gone', 503],
    ['http://a.example.org/', 'default/api:80'],
    ['http://b.a.example.org/', 404],
    ['http://unknown.example/', 404],
  ])('%s: %s', (url, answer) => {
    expect(answerTo(url, [shop])).toBe(answer);
  });

  it('uses the default backend after all rules', () => {
    const backend = { service: { name: 'other', port: { name: 'http' } } };
    const objects = [ingress('a', { defaultBackend: backend, rules: [host('a.example', path('/a', 'web'))] })];
    expect(['/a', '/b'].map((each) => answerTo(`http://a.example${each}`, objects))).toEqual([
      'default/web:80',
      'default/other:80',
    ]);
    expect(answerTo('http://b.example/', objects)).toBe('default/other:80');
  });

  it('redirects to TLS where the Ingress has a certificate, unless an annotation forbids it', () => {
    const spec = { tls: [{ hosts: ['a.example'], secretName: 'tls' }], rules: [host('a.example', path('/', 'web'))] };
    expect(answerTo('http://a.example/', [ingress('a', spec)])).toBe('redirect to https');
    expect(answerTo('https://a.example/', [ingress('a', spec)])).toBe('default/web:80');
    const plain = ingress('a', spec, { 'nginx.ingress.kubernetes.io/ssl-redirect': 'false' });
    expect(answerTo('http://a.example/', [plain])).toBe('default/web:80');
  });

  it('rewrites paths with the annotation of ingress-nginx', () => {
    const spec = { rules: [host('a.example', path('/api(/|$)(.*)', 'api', 'ImplementationSpecific'))] };
    const rewritten = ingress('a', spec, { 'nginx.ingress.kubernetes.io/rewrite-target': '/$2' });
    expect(answerTo('http://a.example/api/users', [rewritten])).toBe('default/api:80 /users');
  });

  const foreign: IngressClass = {
    ...triremeIngressClass,
    metadata: { name: 'nginx' },
    spec: { controller: 'k8s.io/ingress-nginx' },
  };
  const rules = [host(undefined, path('/', 'web'))];
  it.each<[string, Ingress, string | number]>([
    ['our class', ingress('a', { rules }), 'default/web:80'],
    ['the class of another controller', ingress('a', { rules, ingressClassName: 'nginx' }), 404],
    ['an unknown class', ingress('a', { rules, ingressClassName: 'none' }), 404],
    ['no class', ingress('a', { rules, ingressClassName: undefined }), 404],
    [
      'our class in the annotation',
      ingress('a', { rules, ingressClassName: undefined }, { 'kubernetes.io/ingress.class': 'trireme' }),
      'default/web:80',
    ],
  ])('an Ingress with %s: %s', (_, object, answer) => {
    expect(answerTo('http://any.example/', [foreign, object])).toBe(answer);
  });

  it('takes certificates from Secrets, and signs one for other hosts', () => {
    const secret: Secret = {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name: 'tls', namespace: 'default' },
      data: { 'tls.crt': btoa('certificate'), 'tls.key': btoa('key') },
    };
    const spec = { tls: [{ hosts: ['a.example'], secretName: 'tls' }], rules: [host('a.example', path('/', 'web'))] };
    const [, tls] = ingressSource.route(viewOf([secret, ingress('a', spec)])).listeners;
    const certificates = createHostTable((tls?.certificates ?? []).map((each) => [each.host, each] as const));
    expect(certificates.find('a.example')?.pair).toEqual({ certificate: 'certificate', key: 'key' });
    expect(certificates.find('b.example')).toMatchObject({ pair: undefined });
  });
});

const nginx = (name: string, value: string) => ({ [`nginx.ingress.kubernetes.io/${name}`]: value });
const login = nginx('auth-type', 'basic');
const at = (name: string, text: string, annotations = {}, type?: HTTPIngressPath['pathType'], to = 'web'): Ingress =>
  ingress(name, { rules: [host('a.example', path(text, to, type))] }, annotations);
const specific = 'ImplementationSpecific';
const toOther = { service: { name: 'other', port: { number: 80 } } };
const everything = ingress('a-all', { defaultBackend: toOther });
const alias = (externalName: string): Service => ({
  ...service('alias'),
  spec: { type: 'ExternalName', externalName },
});
const withPlugin: Service = {
  ...service('kong'),
  metadata: { name: 'kong', namespace: 'default', annotations: { 'konghq.com/plugins': 'login' } },
};
const canary = { ...nginx('canary', 'true'), ...nginx('canary-weight', '0') };
const filter = nginx('whitelist-source-range', '10.0.0.0/8');
const challenge = '/.well-known/acme-challenge/token';

const classOf = (name: string, controller: string): IngressClass => ({
  ...triremeIngressClass,
  metadata: { name },
  spec: { controller },
});
const traefik = (name: string, value: string) => ({ [`traefik.ingress.kubernetes.io/${name}`]: value });
const forTraefik = (annotations = {}, to = 'web'): Ingress =>
  ingress('z', { ingressClassName: 'traefik', rules: [host('a.example', path('/', to))] }, annotations);
const ofTraefik = (kind: string, spec: object, namespace = 'default', name = 'default') => ({
  apiVersion: 'traefik.io/v1alpha1',
  kind,
  metadata: { name, namespace },
  spec,
});

describe('in place of Traefik', () => {
  it('serves an entry point that the class declares, and nothing without that class', () => {
    const view = viewOf([forTraefik(traefik('router.entrypoints', 'lan'))]);
    const routeWith = (own: object | undefined) =>
      ingressSource.route({ ...view, get: (ref, name) => (name === 'trireme' ? (own as never) : view.get(ref, name)) });
    const metadata = { name: 'trireme', annotations: { 'trireme.dev/entry-points': 'a=web, lan=websecure' } };
    expect(routeWith({ ...triremeIngressClass, metadata }).listeners[1]?.hosts[0]?.rules).toMatchObject([
      { destinations: [{ backend: { service: 'web' } }] },
    ]);
    expect(routeWith(undefined).listeners).toEqual([]);
  });

  const transport = traefik('service.serverstransport', 'default-default@kubernetescrd');
  it.each([
    [{}, {}, { destinations: [{ tls: { name: 'own.default.svc' } }] }],
    [traefik('service.serversscheme', 'h2c'), {}, { destinations: [{ protocol: 'h2c' }] }],
    [traefik('service.sticky.cookie.name', 'id'), {}, { affinity: { name: 'id' } }],
    [transport, { insecureSkipVerify: true }, { destinations: [{ tls: { verify: undefined } }] }],
    [transport, { serverName: 'b' }, { destinations: [{ tls: { name: 'b', verify: { ca: undefined } } }] }],
    [transport, { rootCAsSecrets: ['ca'] }, { isRefusal: true }],
  ])('follows a Service with %j and the transport %j', (annotations, spec, rule) => {
    const own = {
      ...service('own'),
      metadata: { name: 'own', annotations },
      spec: { ports: [{ name: 'https', port: 80 }] },
    };
    const view = viewOf([own, ofTraefik('ServersTransport', spec), forTraefik({}, 'own')]);
    expect(ingressSource.route(view).listeners[0]?.hosts[0]?.rules).toMatchObject([rule]);
  });
});

// Ingresses are older in the order of their names.
describe('an Ingress beside others', () => {
  it.each<[string, readonly ApiObject[], string, string | number]>([
    ['a guard closes its path', [at('a', '/'), at('b', '/admin', login)], '/admin/x', 503],
    ['and no other', [at('a', '/'), at('b', '/admin', login)], '/x', 'default/web:80'],
    ['nor a longer one', [at('a', '/public'), at('b', '/', login)], '/public', 'default/web:80'],
    ['it wins over an older twin', [at('a', '/admin/'), at('b', '/admin', login)], '/admin', 503],
    [
      'and over a longer expression for everything',
      [at('a', '/(.*)(.*)', nginx('use-regex', 'true')), at('b', '/x', login)],
      '/x',
      503,
    ],
    ['and over a default backend', [everything, ingress('b', { defaultBackend: toOther }, login)], '/', 503],
    ['its host needs no paths', [everything, ingress('b', { rules: [{ host: 'a.example' }] }, login)], '/', 503],
    [
      'its expression may be invalid',
      [at('a', '/'), at('b', '/admin/(?!x)', { ...login, ...nginx('use-regex', 'true') })],
      '/admin/y',
      503,
    ],
    [
      'its expression may be invalid only as a part of a longer one',
      [at('a', '/'), at('b', '/admin/\\Qy', { ...login, ...nginx('use-regex', 'true') })],
      '/admin/y',
      503,
    ],
    ['its path may be a glob', [at('a', '/'), at('b', '/admin/*', login, specific)], '/admin/y', 503],
    [
      'a client certificate closes the whole host',
      [at('a', '/'), at('b', '/x', nginx('auth-tls-secret', 'ca'))],
      '/',
      503,
    ],
    [
      'except for ACME',
      [at('a', challenge), at('b', '/', nginx('auth-tls-secret', 'ca'))],
      challenge,
      'default/web:80',
    ],
    ['a guard of a Service closes its paths', [withPlugin, at('a', '/', {}, 'Prefix', 'kong')], '/', 503],
    ['an older canary gets nothing', [at('a', '/', canary, 'Prefix', 'api'), at('b', '/')], '/', 'default/web:80'],
    ['nor with a longer path', [at('a', '/x', canary, 'Prefix', 'api'), at('b', '/')], '/x', 'default/web:80'],
    [
      'a guarded canary does not close its main path',
      [at('a', '/', { ...canary, ...login }), at('b', '/')],
      '/',
      'default/web:80',
    ],
    [
      'an expression makes expressions of its host',
      [at('a', '/x', nginx('use-regex', 'true')), at('b', '/v[12]', {}, specific)],
      '/v2',
      'default/web:80',
    ],
    [
      'an alias leads to its Service',
      [alias('api.default.svc.cluster.local'), at('a', '/', {}, 'Prefix', 'alias')],
      '/',
      'default/api:80',
    ],
    ['and to nothing outside', [alias('localhost'), at('a', '/', {}, 'Prefix', 'alias')], '/', 503],
  ])('%s', (_, objects, target, answer) => {
    expect(['http', 'https'].map((scheme) => answerTo(`${scheme}://a.example${target}`, objects))).toEqual([
      answer,
      answer,
    ]);
  });

  const tlsFor = (name: string): Ingress => ingress('tls', { tls: [{ hosts: [name], secretName: 'tls' }] });
  const wildcard = ingress('a', { rules: [host('*.example', path('/', 'web'))] });
  const redirect = 'redirect to https';
  it.each<[string, readonly ApiObject[], string, string]>([
    ['in another Ingress', [tlsFor('a.example'), at('a', '/')], 'a.example/', redirect],
    ['by a wildcard', [tlsFor('*.example'), at('a', '/')], 'a.example/', redirect],
    ['below a wildcard rule', [tlsFor('a.example'), wildcard], 'a.example/', redirect],
    ['for a sibling only', [tlsFor('a.example'), wildcard], 'b.example/', 'default/web:80'],
    ['below a default backend', [tlsFor('*.example'), everything], 'a.example/', redirect],
    [
      'and a rule for ACME',
      [tlsFor('a.example'), at('a', challenge, {}, 'Exact')],
      `a.example${challenge}`,
      'default/web:80',
    ],
    ['and ACME below the root', [tlsFor('a.example'), at('a', '/')], `a.example${challenge}`, 'default/web:80'],
    [
      'and ACME rewritten to a page',
      [tlsFor('a.example'), at('a', '/.*', nginx('rewrite-target', '/'))],
      `a.example${challenge}`,
      redirect,
    ],
  ])('with TLS %s', (_, objects, url, answer) => {
    expect(answerTo(`http://${url}`, objects)).toBe(answer);
  });
});

describe('the problems of an Ingress', () => {
  const secret = (name: string, data: Readonly<Record<string, string>>): Secret => ({
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name, namespace: 'default' },
    data,
  });
  const pair = (text: string) => ({ 'tls.crt': btoa(`${text} CERTIFICATE-----`), 'tls.key': btoa('PRIVATE KEY-----') });
  const tls = (name: string, secretName?: string): Ingress =>
    ingress(name, { tls: [{ hosts: ['a.example'], secretName }] });
  const resolver = traefik('router.tls.certresolver', 'le');
  it.each([
    ['a resolver', ingress('z', { rules: [host('a.example')] }, resolver)],
    ['an entry without hosts', ingress('z', { rules: [host('a.example')], tls: [{}] })],
  ])('serves the automatic certificate of %s, and the default one to other hosts', (_, given) => {
    const store = ofTraefik('TLSStore', { defaultCertificate: { secretName: 's' } });
    const view = viewOf([given, store, secret('s', pair('default')), secret('z-acme-tls', pair('own'))]);
    const certificates = ingressSource.route(view).listeners.flatMap((each) => each.certificates ?? []);
    const table = createHostTable(
      certificates.map((each) => [each.host, each.pair?.certificate.split(' ')[0]] as const),
    );
    expect([table.find('a.example'), table.find('b.example')]).toEqual(['own', 'default']);
    expect(ingressProblems(given, view)).toEqual([]);
  });

  it.each<[string, Ingress, readonly ApiObject[], readonly string[]]>([
    [
      'followed annotations',
      at('z', '/', { ...nginx('rewrite-target', '/$1'), ...nginx('ssl-redirect', 'false') }),
      [],
      [],
    ],
    [
      'a guard and a setting',
      at('z', '/', { ...nginx('load-balance', 'ewma'), ...login }),
      [],
      ['ProtectionUnavailable', 'SettingIgnored'],
    ],
    [
      'a guard of another class',
      ingress('z', { ingressClassName: 'nginx', defaultBackend: toOther }, login),
      [classOf('nginx', 'a.test/b')],
      [],
    ],
    [
      'the class nginx',
      ingress('z', { ingressClassName: 'nginx', defaultBackend: toOther }, login),
      [],
      ['ProtectionUnavailable'],
    ],
    ['an unknown class', ingress('z', { ingressClassName: 'kong' }), [], ['ClassNotServed']],
    ['no class', ingress('z', { ingressClassName: undefined }), [], ['ClassNotServed']],
    [
      'Traefik under another name',
      forTraefik(),
      [classOf('edge', 'traefik.io/ingress-controller')],
      ['ClassNotServed'],
    ],
    [
      'default TLS options with client certificates',
      forTraefik(),
      [ofTraefik('TLSOption', { clientAuth: { secretNames: ['ca'] } })],
      ['ProtectionUnavailable'],
    ],
    [
      'such options for a router of the class trireme',
      at('z', '/', traefik('router.entrypoints', 'websecure')),
      [ofTraefik('TLSOption', { clientAuth: { secretNames: ['ca'] } })],
      ['ProtectionUnavailable'],
    ],
    ['a resolver without a certificate', at('z', '/', resolver), [], ['CertificateNotFound']],
    ['default TLS options that are met', forTraefik(), [ofTraefik('TLSOption', { minVersion: 'VersionTLS12' })], []],
    [
      'an ambiguous Middleware',
      forTraefik(traefik('router.middlewares', 'a-b-c@kubernetescrd')),
      [ofTraefik('Middleware', { headers: {} }, 'a', 'b-c'), ofTraefik('Middleware', { headers: {} }, 'a-b', 'c')],
      ['ProtectionUnavailable'],
    ],
    [
      'a default certificate',
      tls('z'),
      [ofTraefik('TLSStore', { defaultCertificate: { secretName: 's' } }), secret('s', pair('s'))],
      [],
    ],
    ['a malformed item', at('z', '/', nginx('whitelist-source-range', '10.0.0.1, x')), [], ['SettingIgnored']],
    ['a guard of its host', at('z', '/'), [at('a', '/x', nginx('server-snippet', 'deny'))], ['ProtectionUnavailable']],
    ['a switch that is neither on nor off', at('z', '/', nginx('use-regex', 'yes')), [], ['SettingIgnored']],
    ['a variable', at('z', '/', nginx('rewrite-target', '/$cookie_a')), [], ['SettingIgnored']],
    ['a canary', at('z', '/', canary), [at('a', '/')], []],
    ['a canary without a main path', at('z', '/x', canary), [at('a', '/')], ['CanaryIgnored']],
    ['a second canary', at('z', '/', canary), [at('a', '/'), at('b', '/', canary)], ['CanaryIgnored']],
    [
      'a canary with a protection of its own',
      at('z', '/', { ...canary, ...filter }),
      [at('a', '/')],
      ['CanaryIgnored'],
    ],
    ['a canary with the protection of its path', at('z', '/', { ...canary, ...filter }), [at('a', '/', filter)], []],
    ['a protection with an open twin', at('z', '/', filter), [at('a', '/')], ['ProtectionUnavailable']],
    [
      'a protection with a wider twin',
      at('z', '/', filter),
      [at('a', '/', nginx('denylist-source-range', '10.0.0.1'))],
      ['ProtectionUnavailable'],
    ],
    ['a protection with an equal twin', at('z', '/', filter), [at('a', '/', filter)], ['PathConflict']],
    [
      'a login at a host that clients choose',
      ingress('z', { defaultBackend: toOther }, nginx('auth-url', 'https://$host/auth')),
      [],
      ['ProtectionUnavailable'],
    ],
    ['a malformed size', at('z', '/', nginx('proxy-body-size', '50Mi')), [], ['SettingIgnored']],
    ...[
      nginx('whitelist-source-range', '10.0.0.0/33'),
      nginx('denylist-source-range', '10.0.0.0/8, 10.0.0.0/33'),
      nginx('denylist-source-range', ','),
      nginx('auth-type', 'digest'),
      { ...login, ...nginx('auth-secret', 'missing') },
      { ...login, ...nginx('auth-secret', 'plain') },
      nginx('auth-signin', 'https://sso.test'),
      nginx('auth-url', 'sso.test/verify'),
      nginx('auth-url', 'https://$host.test/verify'),
      nginx('auth-url', 'https://sso.test/$cookie_a'),
      nginx('auth-url', 'http://missing.default.svc.cluster.local'),
      { ...nginx('auth-url', 'https://sso.test'), ...nginx('auth-snippet', 'deny all;') },
      { ...nginx('auth-url', 'https://sso.test'), ...nginx('auth-response-headers', 'Content-Length') },
      nginx('auth-tls-secret', 'plain'),
      nginx('auth-tls-verify-client', 'on'),
      nginx('proxy-ssl-verify', 'on'),
      { ...nginx('backend-protocol', 'HTTPS'), ...nginx('proxy-ssl-verify', 'on') },
      nginx('limit-rps', 'ten'),
    ].map((annotations): [string, Ingress, ApiObject[], string[]] => [
      JSON.stringify(annotations),
      at('z', '/', annotations),
      [secret('plain', { auth: btoa('alice:secret') })],
      ['ProtectionUnavailable'],
    ]),
    ['a lookahead', at('z', '/(?!x)', nginx('use-regex', 'true')), [], ['PathInvalid']],
    ['a large expression', at('z', '/a{1000}b{1000}c{1000}', nginx('use-regex', 'true')), [], ['PathInvalid']],
    [
      'a wide range, whose case is ignored',
      at('z', '/[B-\\x{1e900}]', nginx('use-regex', 'true')),
      [],
      ['PathInvalid'],
    ],
    ['an older twin', at('z', '/x/'), [at('a', '/x')], ['PathConflict']],
    ['a newer twin', at('a', '/x'), [at('z', '/x')], []],
    ['its stored version', at('a', '/x'), [at('a', '/x')], []],
    [
      'a resource',
      ingress('z', { defaultBackend: { resource: { kind: 'Bucket', name: 'b' } } }),
      [],
      ['BackendUnsupported'],
    ],
    ['an outside name', at('z', '/', {}, 'Prefix', 'alias'), [alias('example.com')], ['BackendUnsupported']],
    ['no Secret', tls('z'), [], ['CertificateNotFound']],
    ['an empty Secret', tls('z', 's'), [secret('s', {})], ['CertificateInvalid']],
    [
      'a Secret without PEM',
      tls('z', 's'),
      [secret('s', { 'tls.crt': 'eA==', 'tls.key': 'eA==' })],
      ['CertificateInvalid'],
    ],
    [
      'a second certificate',
      tls('z', 's'),
      [tls('a', 't'), secret('s', pair('s')), secret('t', pair('t'))],
      ['SettingIgnored'],
    ],
  ])('with %s', (_, subject, others, reasons) => {
    expect(ingressProblems(subject, viewOf(others)).map(({ reason }) => reason)).toEqual(reasons);
  });
});
