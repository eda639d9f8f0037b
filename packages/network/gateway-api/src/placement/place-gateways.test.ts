import { expect, it } from 'vitest';
import { createNodePortAllocator, gatewayRouting } from '../gateway-routing.ts';
import { gateways } from '../kinds/resources.ts';
import { createListenerLookup } from '../listeners.ts';
import { createGatewayView, ourClass, ourGateway } from '../testing/index.ts';
import { ownServiceName } from './own-service.ts';
import { placeGateways } from './place-gateways.ts';

const at = (port: number, protocol: string, more = ''): string =>
  `{ name: l, port: ${port}, protocol: ${protocol}, ${more} }`;
const http = at(80, 'HTTP');
const passthrough = (host: string): string => at(443, 'TLS', `hostname: ${host}, tls: { mode: Passthrough }`);
const service = (metadata: string, more: string): string =>
  `{ apiVersion: v1, kind: Service, metadata: { ${metadata} }, ${more} }`;
const ownService = (type: string, uid = 'main'): string =>
  service(`name: main-trireme, ownerReferences: [{ controller: true, uid: ${uid} }]`, `spec: { type: ${type} }`);
const sharedService = service(
  'name: trireme-ingress, namespace: kube-system',
  'status: { loadBalancer: { ingress: [{ ip: 10.0.0.1 }] } }',
);
const database = service(
  'name: db',
  'status: { loadBalancer: { ingress: [{ ip: 10.0.0.1, ports: [{ port: 5432, protocol: TCP }] }] } }',
);
const ingress = [
  '{ apiVersion: networking.k8s.io/v1, kind: IngressClass, metadata: { name: trireme }, spec: { controller: trireme.dev/ingress } }',
  '{ apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: { name: a }, spec: { ingressClassName: trireme } }',
];
const older = (listener: string): string => ourGateway('older', listener);
const checksClients =
  'tls: { frontend: { default: { validation: { caCertificateRefs: [{ group: "", kind: ConfigMap, name: a }] } } } }';

it.each<[name: string, others: readonly string[], listener: string, more: string, expected: string]>([
  ['alone', [], http, '', 'shared'],
  ['beside another port', [older(at(81, 'HTTP'))], http, '', 'shared'],
  ['beside another host', [older(at(443, 'HTTPS', 'hostname: a.test'))], passthrough('b.test'), '', 'shared'],
  ['with UDP beside TCP', [older(http)], at(80, 'UDP'), '', 'shared'],
  ['with hosts of an older one', [older(at(80, 'HTTP', 'hostname: a.test'))], http, '', 'own'],
  ['with those and a load balancer', [older(http), ownService('LoadBalancer')], http, '', 'own'],
  ['with those and only node ports', [older(http), ownService('NodePort')], http, '', 'shared own'],
  ["with those and another owner's Service", [older(http), ownService('NodePort', 'other')], http, '', 'own'],
  ['with another protocol and only node ports', [older(http), ownService('NodePort')], at(80, 'TCP'), '', 'own'],
  [
    'that checks clients and has only node ports',
    [older(at(443, 'HTTPS')), ownService('NodePort')],
    at(443, 'HTTPS'),
    checksClients,
    'own',
  ],
  ['after the older one has gone', [ownService('LoadBalancer')], http, '', 'own'],
  ['that names the shared address', [older(http), sharedService], http, 'addresses: [{ value: 10.0.0.1 }]', 'shared'],
  ['that names another address', [sharedService], http, 'addresses: [{ value: 10.0.0.2 }]', 'own'],
  ['with annotations for its Service', [], http, 'infrastructure: { annotations: { a: b } }', 'own'],
  ['at the port of SSH', [ownService('NodePort')], at(22, 'TCP'), '', 'own'],
  [
    'at a node port',
    [service('name: db', 'spec: { ports: [{ port: 1, nodePort: 30001 }] }')],
    at(30_001, 'TCP'),
    '',
    'own',
  ],
  ['at the port of a load balancer', [database], at(5432, 'TCP'), '', 'own'],
  ['with TCP at a port of Ingresses', ingress, at(443, 'TCP'), '', 'own'],
  ['with TLS at a port of Ingresses', ingress, passthrough('a.test'), '', 'shared'],
])('a Gateway %s', (_, others, listener, more, expected) => {
  const view = createGatewayView(ourClass, ...others, ourGateway('main, uid: main', listener, more));
  const placement = [...placeGateways(view, createListenerLookup(view)).values()].at(-1);
  expect([placement?.shared.length && 'shared', placement?.needsService && 'own'].filter(Boolean).join(' ')).toBe(
    expected,
  );
});

it('Gateways with the same port get different ports of the nodes', () => {
  const { listeners } = gatewayRouting.route(
    createGatewayView(ourClass, ...['a', 'b', 'c'].map((name) => ourGateway(name, http))),
  );
  expect(listeners.map(({ port, gatewayUid }) => [port, gatewayUid])).toEqual([
    [80, undefined],
    [80, 'uid-2'],
    [80, 'uid-3'],
  ]);
  expect(new Set(listeners.map(({ nodePort }) => nodePort)).size).toBe(3);
});

it.each([53, 60_000])('the shared port %d is served at a port that the nodes can give', (port) => {
  const { listeners } = gatewayRouting.route(createGatewayView(ourClass, ourGateway('main', at(port, 'UDP'))));
  expect(
    listeners.map(({ gatewayUid, nodePort = 0 }) => [gatewayUid, nodePort >= 28_000 && nodePort < 30_000]),
  ).toEqual([[undefined, true]]);
});

it('each port of the nodes is given once', () => {
  const allocate = createNodePortAllocator([28_080]);
  const ports = Array.from({ length: 2000 }, (_, index) => allocate(`name ${index}`));
  expect(new Set(ports).size).toBe(2000);
  expect(ports).not.toContain(28_080);
  expect(ports.at(-1)).toBeUndefined();
});

it('each Gateway has a valid name for its Service', () => {
  const view = createGatewayView(
    ...['a.b', 'a-b', '1a', 'a'.repeat(200), 'a'.repeat(201)].map((name) => ourGateway(name, http)),
  );
  const names = view.list(gateways).map(ownServiceName);
  expect(new Set(names.filter((name) => /^[a-z][-a-z0-9]{0,62}$/.test(name))).size).toBe(5);
});
