import { expect, it } from 'vitest';
import { gatewayRouting } from '../gateway-routing.ts';
import { listenersets } from '../kinds/resources.ts';
import { createGatewayView, gatewayObject, ourClass, ourGateway, requestTo } from '../testing/index.ts';
import { listenerSetStatus } from './listener-set-status.ts';

const listener = (host: string, protocol = 'HTTP'): string =>
  `{ name: l, port: 80, protocol: ${protocol}, hostname: ${host} }`;
const set = (name: string, listeners: string): string =>
  gatewayObject('ListenerSet', name, `parentRef: { name: main }, listeners: [${listeners}]`);
const allowed = 'allowedListeners: { namespaces: { from: Same } }';
const web = [
  '{ apiVersion: v1, kind: Service, metadata: { name: web }, spec: { ports: [{ port: 80 }] } }',
  gatewayObject(
    'HTTPRoute',
    'web',
    'parentRefs: [{ kind: ListenerSet, name: last }], rules: [{ backendRefs: [{ name: web, port: 80 }] }]',
  ),
];

it.each([
  ['is allowed', allowed, listener('c.test'), 'Accepted Accepted', 'c.test'],
  ['is not allowed', '', listener('c.test'), 'NotAllowed', ''],
  ['has a host of the Gateway', allowed, listener('a.test'), 'ListenersNotValid HostnameConflict', ''],
  ['has a host of an older one', allowed, listener('b.test'), 'ListenersNotValid HostnameConflict', ''],
  ['has another protocol', allowed, listener('c.test', 'HTTPS'), 'ListenersNotValid ProtocolConflict', ''],
  [
    'also has another protocol',
    allowed,
    `${listener('c.test')}, { name: m, port: 80, protocol: TCP }`,
    'ListenersNotValid Accepted ProtocolConflict',
    'c.test',
  ],
])('a ListenerSet that %s', (_, more, listeners, reasons, servedHost) => {
  const view = createGatewayView(
    ourClass,
    ourGateway('main', listener('a.test'), more),
    set('first', listener('b.test')),
    set('last', listeners),
    ...web,
  );
  const status = view
    .list(listenersets)
    .map((each) => listenerSetStatus(view, each, '2026-01-02T00:00:00Z'))
    .at(-1);
  const accepted = [status, ...(status?.listeners ?? [])].map(
    (each) => each?.conditions?.find(({ type }) => type === 'Accepted')?.reason,
  );
  expect(accepted.join(' ')).toBe(reasons);
  const routing = gatewayRouting.route(view);
  expect(
    ['a.test', 'b.test', 'c.test'].filter((host) => requestTo(routing, `GET http://${host}/`) !== '404').join(),
  ).toBe(servedHost);
});
