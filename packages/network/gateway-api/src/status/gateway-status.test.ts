import { httpService, type RoutingView } from '@trireme/http-routing';
import type { Condition } from '@trireme/schema/types/meta/v1';
import { describe, expect, it } from 'vitest';
import type { Gateway, GatewayStatus } from '../kinds/gateway.ts';
import { gateways } from '../kinds/resources.ts';
import { createGatewayView } from '../testing/index.ts';
import { gatewayStatus } from './gateway-status.ts';

const nowIso = '2026-01-02T00:00:00Z';
const node = { type: 'IPAddress', value: '10.0.0.1' };

const text = (label: string): string => btoa(`-----BEGIN ${label}-----\nYWJj\n-----END ${label}-----\n`);
const secret = (name: string, more = '') => `
---
apiVersion: v1
kind: Secret
metadata: { name: ${name}${more} }
data: { tls.crt: ${text('CERTIFICATE')}, tls.key: ${text('PRIVATE KEY')} }`;

const common = `
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: { name: trireme }
spec: { controllerName: trireme.dev/gateway-controller }
---
apiVersion: v1
kind: Namespace
metadata: { name: shop, labels: { team: shop } }
---
apiVersion: v1
kind: Secret
metadata: { name: broken }
data: { tls.crt: SGVsbG8=, tls.key: SGVsbG8= }
${secret('good')}${secret('far', ', namespace: shop')}`;

const gateway = (listeners: string, more = '', name = 'main') => `
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: ${name} }
spec: { gatewayClassName: trireme, listeners: [${listeners}]${more} }`;
const http = '{ name: http, port: 80, protocol: HTTP }';
const https = (reference: string) =>
  `{ name: https, port: 443, protocol: HTTPS, tls: { certificateRefs: [{ ${reference} }] } }`;

function statusOf(view: RoutingView, available = [node]): GatewayStatus {
  return gatewayStatus(withAddresses(view, available), view.get(gateways, 'main', 'default') as Gateway, nowIso);
}

/** Adds the shared Service. */
function withAddresses(view: RoutingView, available: readonly { readonly value: string }[]): RoutingView {
  const status = { loadBalancer: { ingress: available.map(({ value }) => ({ ip: value })) } };
  const shared = createGatewayView(
    JSON.stringify({ apiVersion: 'v1', kind: 'Service', metadata: httpService, status }),
  );
  return { ...view, get: (...target) => view.get(...target) ?? shared.get(...target) };
}

/** 'Accepted=True Accepted' */
function line(conditions: readonly Condition[] | undefined, type: string): string {
  const found = conditions?.find((condition) => condition.type === type);
  return `${type}=${found?.status} ${found?.reason}`;
}

const ofGateway = (objects: string, available = [node]): readonly string[] => {
  const { conditions } = statusOf(createGatewayView(common, objects), available);
  return [line(conditions, 'Accepted'), line(conditions, 'Programmed')];
};

describe('a Gateway', () => {
  it.each([
    ['that is served', http, '', 'Accepted=True Accepted', 'Programmed=True Programmed'],
    [
      'with one listener that is not supported',
      `${http}, { name: sctp, port: 81, protocol: SCTP }`,
      '',
      'Accepted=True ListenersNotValid',
      'Programmed=True Programmed',
    ],
    [
      'without a supported listener',
      '{ name: sctp, port: 81, protocol: SCTP }',
      '',
      'Accepted=False ListenersNotValid',
      'Programmed=False Invalid',
    ],
    ['without a certificate', https('name: none'), '', 'Accepted=True Accepted', 'Programmed=False Invalid'],
    [
      'with parameters',
      http,
      ', infrastructure: { parametersRef: { group: x.test, kind: Options, name: a } }',
      'Accepted=False InvalidParameters',
      'Programmed=False Invalid',
    ],
    [
      'that asks for an address of an unknown type',
      http,
      ', addresses: [{ type: x.test/pool, value: a }, { value: 10.0.0.1 }]',
      'Accepted=False UnsupportedAddress',
      'Programmed=False Invalid',
    ],
    [
      'that asks for an address of another machine',
      http,
      ', addresses: [{ value: 10.0.0.1 }, { value: 192.0.2.1 }]',
      'Accepted=True Accepted',
      'Programmed=False AddressNotUsable',
    ],
    [
      'that asks for any address',
      http,
      ', addresses: [{ type: IPAddress }]',
      'Accepted=True Accepted',
      'Programmed=True Programmed',
    ],
  ])('%s', (_, listeners, more, ...expected) => expect(ofGateway(gateway(listeners, more))).toEqual(expected));

  it('waits for a node that serves it', () => {
    expect(ofGateway(gateway(http), [])).toEqual(['Accepted=True Accepted', 'Programmed=False AddressNotAssigned']);
  });

  it('has the addresses that it asks for, or all', () => {
    const available = [node, { type: 'IPAddress', value: '10.0.0.2' }];
    expect(statusOf(createGatewayView(common, gateway(http)), available).addresses).toEqual(available);
    const one = gateway(http, ', addresses: [{ value: 10.0.0.1 }]');
    expect(statusOf(createGatewayView(common, one), available).addresses).toEqual([node]);
  });

  it('keeps its status, the conditions of others and the times of unchanged conditions', () => {
    const first = statusOf(createGatewayView(common, gateway(http)));
    const foreign: Condition = {
      type: 'example.com/Seen',
      status: 'True',
      reason: 'Seen',
      message: '',
      lastTransitionTime: nowIso,
    };
    const status = { ...first, conditions: [...(first.conditions ?? []), foreign] };
    const later = (generation: number): GatewayStatus => {
      const main = `${gateway(http, '', `main, generation: ${generation}`)}\nstatus: ${JSON.stringify(status)}`;
      const view = withAddresses(createGatewayView(common, main), [node]);
      return gatewayStatus(view, view.get(gateways, 'main', 'default') as Gateway, '2026-01-03T00:00:00Z');
    };
    expect(later(1)).toEqual(status);
    const { conditions = [], listeners = [] } = later(2);
    const own = [...conditions, ...listeners.flatMap((each) => each.conditions)].filter(
      ({ type }) => !type.includes('/'),
    );
    expect(own.map((each) => [each.observedGeneration, each.lastTransitionTime])).toEqual(own.map(() => [2, nowIso]));
  });
});

describe('a listener', () => {
  const grant = (more: string) => `
---
apiVersion: gateway.networking.k8s.io/v1beta1
kind: ReferenceGrant
metadata: { name: grant, namespace: shop }
spec: { from: [{ group: gateway.networking.k8s.io, kind: Gateway, namespace: default }], to: [{ group: '', kind: Secret${more} }] }`;
  const resolved = 'ResolvedRefs=True ResolvedRefs';

  it.each([
    ['whose Secret does not exist', https('name: none'), '', 'ResolvedRefs=False InvalidCertificateRef'],
    ['whose Secret has no certificate', https('name: broken'), '', 'ResolvedRefs=False InvalidCertificateRef'],
    [
      'whose reference is no Secret',
      https('kind: ConfigMap, name: good'),
      '',
      'ResolvedRefs=False InvalidCertificateRef',
    ],
    ['of another group', https('group: x.test, name: good'), '', 'ResolvedRefs=False InvalidCertificateRef'],
    ['with a certificate', https('name: good'), '', resolved],
    ['whose Secret is elsewhere', https('name: far, namespace: shop'), '', 'ResolvedRefs=False RefNotPermitted'],
    ['with a grant for all Secrets', https('name: far, namespace: shop'), grant(''), resolved],
    ['with a grant for its Secret', https('name: far, namespace: shop'), grant(', name: far'), resolved],
    [
      'with a grant for another Secret',
      https('name: far, namespace: shop'),
      grant(', name: near'),
      'ResolvedRefs=False RefNotPermitted',
    ],
  ])('%s', (_, listener, more, expected) => {
    const [status] = statusOf(createGatewayView(common, gateway(listener) + more)).listeners ?? [];
    expect(line(status?.conditions, 'ResolvedRefs')).toBe(expected);
    expect(line(status?.conditions, 'Programmed')).toBe(
      expected === resolved ? 'Programmed=True Programmed' : 'Programmed=False Invalid',
    );
  });

  it.each([
    ['all kinds', '', ['HTTPRoute', 'GRPCRoute'], resolved],
    ['one kind', '{ kind: HTTPRoute }', ['HTTPRoute'], resolved],
    ['an unknown kind', '{ kind: CatRoute }', [], 'ResolvedRefs=False InvalidRouteKinds'],
    [
      'a known and an unknown kind',
      '{ kind: CatRoute }, { kind: HTTPRoute }',
      ['HTTPRoute'],
      'ResolvedRefs=False InvalidRouteKinds',
    ],
    ['a kind of another group', '{ group: x.test, kind: HTTPRoute }', [], 'ResolvedRefs=False InvalidRouteKinds'],
  ])('that allows %s', (_, kinds, supported, expected) => {
    const listener = `{ name: http, port: 80, protocol: HTTP, allowedRoutes: { kinds: [${kinds}] } }`;
    const [status] = statusOf(createGatewayView(common, gateway(listener))).listeners ?? [];
    expect(status?.supportedKinds.map(({ kind }) => kind)).toEqual(supported);
    expect(line(status?.conditions, 'ResolvedRefs')).toBe(expected);
  });

  it.each([
    [http, 'Accepted=True Accepted', 'Conflicted=False NoConflicts'],
    [
      `${http}, { name: b, port: 80, protocol: HTTPS }`,
      'Accepted=False ProtocolConflict',
      'Conflicted=True ProtocolConflict',
    ],
    [
      `${http}, { name: b, port: 80, protocol: HTTP }`,
      'Accepted=False HostnameConflict',
      'Conflicted=True HostnameConflict',
    ],
    [`${http}, { name: b, port: 80, protocol: UDP }`, 'Accepted=True Accepted', 'Conflicted=False NoConflicts'],
    [
      `${http}, { name: b, port: 80, protocol: TCP }`,
      'Accepted=False ProtocolConflict',
      'Conflicted=True ProtocolConflict',
    ],
    ['{ name: a, port: 9, protocol: SCTP }', 'Accepted=False UnsupportedProtocol', 'Conflicted=False NoConflicts'],
  ])('of %s', (listeners, ...expected) => {
    const [status] = statusOf(createGatewayView(common, gateway(listeners))).listeners ?? [];
    expect([line(status?.conditions, 'Accepted'), line(status?.conditions, 'Conflicted')]).toEqual(expected);
  });

  it('is refused while the CA of its clients is missing', () => {
    const tls =
      ', tls: { frontend: { default: { validation: { caCertificateRefs: [{ group: "", kind: ConfigMap, name: a }] } } } }';
    const [status] = statusOf(createGatewayView(common, gateway(https('name: good'), tls))).listeners ?? [];
    expect(line(status?.conditions, 'Accepted')).toBe('Accepted=False NoValidCACertificate');
  });

  it('warns of TLS listeners with common hosts', () => {
    const tls = 'port: 443, protocol: HTTPS, tls: { certificateRefs: [{ name: good }] }';
    const hosts = ["'*.a.test'", 'x.a.test', 'b.test'];
    const listeners = hosts.map((host, at) => `{ name: l${at}, hostname: ${host}, ${tls} }`).join();
    const status = statusOf(createGatewayView(common, gateway(listeners)));
    expect(status.listeners?.map(({ conditions }) => line(conditions, 'OverlappingTLSConfig'))).toEqual([
      'OverlappingTLSConfig=True OverlappingHostnames',
      'OverlappingTLSConfig=True OverlappingHostnames',
      'OverlappingTLSConfig=undefined undefined',
    ]);
  });
});

it('counts the routes of each listener, also without a certificate', () => {
  const route = (name: string, spec: string, namespace = 'default') => `
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: ${name}, namespace: ${namespace} }
spec: { ${spec} }`;
  const routes = [
    route('everywhere', 'parentRefs: [{ name: main }]'),
    route('http', 'parentRefs: [{ name: main, sectionName: http }]'),
    route('elsewhere', 'parentRefs: [{ name: other }]'),
    route('foreign', 'parentRefs: [{ name: main, namespace: default }]', 'shop'),
  ];
  const view = createGatewayView(common, gateway(`${http}, ${https('name: none')}`) + routes.join(''));
  expect(statusOf(view).listeners?.map(({ name, attachedRoutes }) => [name, attachedRoutes])).toEqual([
    ['http', 2],
    ['https', 1],
  ]);
});
