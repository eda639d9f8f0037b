import { expect, it } from 'vitest';
import { gatewayRouting } from '../gateway-routing.ts';
import { backendtlspolicies } from '../kinds/resources.ts';
import { createGatewayView, gatewayObject, ourClass, ourGateway } from '../testing/index.ts';
import { policyStatus } from './policy-status.ts';

const common = [
  ourClass,
  ourGateway('main', '{ name: http, port: 80, protocol: HTTP }'),
  gatewayObject(
    'HTTPRoute',
    'web',
    'parentRefs: [{ name: main }], rules: [{ backendRefs: [{ name: web, port: 80 }] }]',
  ),
  '{ apiVersion: v1, kind: Service, metadata: { name: web }, spec: { ports: [{ name: main, port: 80 }] } }',
  '{ apiVersion: v1, kind: ConfigMap, metadata: { name: ca }, data: { ca.crt: "-----BEGIN CERTIFICATE-----\\nYWJj\\n-----END CERTIFICATE-----" } }',
];
const trusting = (...names: readonly string[]): string =>
  `caCertificateRefs: [${names.map((name) => `{ group: '', kind: ConfigMap, name: ${name} }`)}]`;
const policy = (name: string, { trust = trusting('ca'), target = '', more = '' } = {}): string =>
  gatewayObject(
    'BackendTLSPolicy',
    name,
    `targetRefs: [{ group: '', kind: Service, name: web, ${target} }], validation: { hostname: ${name}, ${trust} }, ${more}`,
  );

it.each([
  ['with a CA', [policy('a')], ['Accepted ResolvedRefs'], 'a'],
  ['with the public CAs', [policy('a', { trust: 'wellKnownCACertificates: System' })], ['Accepted ResolvedRefs'], 'a'],
  ['without its CA', [policy('a', { trust: trusting('none') })], ['NoValidCACertificate InvalidCACertificateRef'], 500],
  [
    'without one of two CAs',
    [policy('a', { trust: trusting('ca', 'none') })],
    ['Accepted InvalidCACertificateRef'],
    500,
  ],
  ['with an option', [policy('a', { more: 'options: { x.test/ciphers: few }' })], ['Invalid ResolvedRefs'], 500],
  ['beside an older one', [policy('b'), policy('a')], ['Accepted ResolvedRefs', 'Conflicted ResolvedRefs'], 'b'],
  [
    'for one port',
    [policy('a'), policy('b', { target: 'sectionName: main' })],
    ['Accepted ResolvedRefs', 'Accepted ResolvedRefs'],
    'b',
  ],
  ['for an unknown port', [policy('a', { target: 'sectionName: other' })], ['TargetNotFound ResolvedRefs'], undefined],
])('a BackendTLSPolicy %s', (_, policies, reasons, nameOrStatus) => {
  const view = createGatewayView(...common, ...policies);
  const ancestors = view
    .list(backendtlspolicies)
    .flatMap((each) => policyStatus(view, each, '2026-01-02T00:00:00Z').ancestors);
  expect(ancestors.map(({ conditions }) => conditions.map(({ reason }) => reason).join(' '))).toEqual(reasons);
  const [destination] = gatewayRouting.route(view).listeners[0]?.hosts[0]?.rules[0]?.destinations ?? [];
  expect(destination && ('status' in destination ? destination.status : destination.tls?.name)).toBe(nameOrStatus);
});
