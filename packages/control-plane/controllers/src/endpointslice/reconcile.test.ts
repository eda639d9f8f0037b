import type { Node, Pod, Service, ServiceSpec } from '@trireme/schema/types/core/v1';
import type { EndpointSlice } from '@trireme/schema/types/discovery/v1';
import { describe, expect, it } from 'vitest';
import type { Plan } from '../controller.ts';
import { reconcileEndpoints } from '../endpoints/reconcile.ts';
import { createView, describePlan } from '../testing/index.ts';
import { createEndpointSliceController, reconcileEndpointSlices } from './reconcile.ts';

const service = (spec: Partial<ServiceSpec> = {}): Service => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name: 'web', namespace: 'ns', uid: 's-uid', labels: { team: 'a' } },
  spec: {
    selector: { app: 'web' },
    clusterIP: '10.96.0.9',
    clusterIPs: ['10.96.0.9'],
    ipFamilies: ['IPv4'],
    ports: [{ name: 'http', port: 80, targetPort: 'web' }],
    ...spec,
  },
});

interface PodSketch {
  readonly ip?: string;
  readonly ready?: boolean;
  readonly deleting?: boolean;
  readonly port?: number;
  readonly phase?: 'Running' | 'Failed';
  readonly hostname?: string;
}
const pod = (
  name: string,
  { ip, ready = true, deleting, port = 8080, phase = 'Running', hostname }: PodSketch = {},
): Pod => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: {
    name,
    namespace: 'ns',
    uid: `uid-${name}`,
    creationTimestamp: '1970-01-01T00:00:00Z',
    labels: { app: 'web' },
    ...(deleting ? { deletionTimestamp: '2026-01-01T00:00:00Z' } : {}),
  },
  spec: {
    nodeName: 'node-1',
    ...(hostname ? { hostname, subdomain: 'web' } : {}),
    containers: [{ name: 'c', ports: [{ name: 'web', containerPort: port }] }],
  },
  status: {
    phase,
    ...(ip ? { podIP: ip, podIPs: [{ ip }] } : {}),
    conditions: [{ type: 'Ready', status: ready ? 'True' : 'False' }],
  },
});

const plan = (...objects: readonly (Service | Pod | EndpointSlice | Node)[]): Plan =>
  reconcileEndpointSlices('ns/web', createView(objects));
/** The slices after the planned actions. */
const written = (from: Plan): readonly EndpointSlice[] =>
  from.actions.flatMap((action) =>
    action.type === 'create' || action.type === 'update' ? [action.object as EndpointSlice] : [],
  );
const stored = (slices: readonly EndpointSlice[]): readonly EndpointSlice[] =>
  slices.map((slice, i) => ({ ...slice, metadata: { ...slice.metadata, name: `web-${i}`, uid: `uid-web-${i}` } }));
const states = (slices: readonly EndpointSlice[]) =>
  slices.flatMap(({ endpoints = [] }) =>
    endpoints.map(({ addresses, conditions }) => [
      addresses[0],
      [conditions?.ready && 'ready', conditions?.serving && 'serving', conditions?.terminating && 'terminating']
        .filter(Boolean)
        .join(' '),
    ]),
  );

describe('endpoint slices', () => {
  it('contain the states of pods, and labels for their manager and service', () => {
    const [slice, ...others] = written(
      plan(
        service(),
        pod('a', { ip: '10.0.0.1' }),
        pod('b', { ip: '10.0.0.2', ready: false }),
        pod('c', { ip: '10.0.0.3', deleting: true }),
        pod('d'),
        pod('e', { ip: '10.0.0.5', phase: 'Failed' }),
      ),
    );
    expect(others).toEqual([]);
    expect(slice).toMatchObject({
      addressType: 'IPv4',
      ports: [{ name: 'http', port: 8080, protocol: 'TCP' }],
      metadata: {
        generateName: 'web-',
        labels: {
          team: 'a',
          'kubernetes.io/service-name': 'web',
          'endpointslice.kubernetes.io/managed-by': 'endpointslice-controller.k8s.io',
        },
        ownerReferences: [{ kind: 'Service', name: 'web', uid: 's-uid', controller: true, blockOwnerDeletion: true }],
      },
    });
    expect(slice?.endpoints?.[0]).toEqual({
      addresses: ['10.0.0.1'],
      conditions: { ready: true, serving: true, terminating: false },
      nodeName: 'node-1',
      targetRef: { kind: 'Pod', namespace: 'ns', name: 'a', uid: 'uid-a' },
    });
    expect(states(slice ? [slice] : [])).toEqual([
      ['10.0.0.1', 'ready serving'],
      ['10.0.0.2', ''],
      ['10.0.0.3', 'serving terminating'],
    ]);
  });

  it('are all ready if the service publishes addresses that are not', () => {
    const slices = written(
      plan(service({ publishNotReadyAddresses: true }), pod('b', { ip: '10.0.0.2', ready: false })),
    );
    expect(states(slices)).toEqual([['10.0.0.2', 'ready']]);
  });

  it.each([
    ['PreferSameZone', { forZones: [{ name: 'a' }] }],
    ['PreferSameNode', { forNodes: [{ name: 'node-1' }], forZones: [{ name: 'a' }] }],
    [undefined, undefined],
  ])('with traffic distribution %s have hints for ready endpoints', (trafficDistribution, hints) => {
    const node: Node = {
      apiVersion: 'v1',
      kind: 'Node',
      metadata: { name: 'node-1', labels: { 'topology.kubernetes.io/zone': 'a' } },
    };
    const pods = [pod('a', { ip: '10.0.0.1' }), pod('b', { ip: '10.0.0.2', ready: false })];
    const [slice] = written(plan(service({ trafficDistribution }), ...pods, node));
    expect(slice?.endpoints?.map((endpoint) => endpoint.hints)).toEqual([hints, undefined]);
  });

  it('separate pods whose port numbers differ', () => {
    const slices = written(plan(service(), pod('a', { ip: '10.0.0.1' }), pod('b', { ip: '10.0.0.2', port: 9090 })));
    expect(slices.map(({ ports }) => ports?.[0]?.port)).toEqual([8080, 9090]);
  });

  it('include an empty slice for a service without pods, hostnames, and the headless label', () => {
    expect(written(plan(service()))).toMatchObject([{ endpoints: [] }]);
    const [slice] = written(
      plan(service({ clusterIP: 'None', ports: [] }), pod('a', { ip: '10.0.0.1', hostname: 'a-0' })),
    );
    expect(slice?.metadata.labels).toMatchObject({ 'service.kubernetes.io/headless': '' });
    expect(slice?.endpoints).toMatchObject([{ hostname: 'a-0' }]);
  });

  it('get their first pod, and lose their last, in one write', () => {
    const filled = plan(service(), pod('a', { ip: '10.0.0.1' }), ...stored(written(plan(service()))));
    expect(filled.actions).toMatchObject([{ type: 'update', object: { ports: [{ port: 8080 }], endpoints: [{}] } }]);
    const emptied = plan(service(), ...written(filled));
    expect(emptied.actions).toMatchObject([{ type: 'update', object: { ports: [], endpoints: [] } }]);
    expect(plan(service(), ...written(emptied)).actions).toEqual([]);
  });

  it('hold up to a hundred endpoints each, and as few as possible change', () => {
    const many = Array.from({ length: 250 }, (_, i) => pod(`p${i}`, { ip: `10.0.${i >> 8}.${i & 255}` }));
    const before = stored(written(plan(service(), ...many)));
    expect(before.map(({ endpoints }) => endpoints?.length)).toEqual([100, 100, 50]);
    expect(describePlan(plan(service(), ...many, ...before))).toEqual([]);
    const less = many.filter(({ metadata }) => metadata.name !== 'p5');
    expect(describePlan(plan(service(), ...less, ...before))).toEqual(['update endpointslices web-0']);
    const fresh = pod('fresh', { ip: '10.1.0.1' });
    expect(describePlan(plan(service(), ...many, fresh, ...before))).toEqual(['update endpointslices web-2']);
    const few = many.slice(0, 10);
    expect(describePlan(plan(service(), ...few, ...before))).toEqual([
      'update endpointslices web-0',
      'delete endpointslices web-1',
      'delete endpointslices web-2',
    ]);
  });

  it.each([
    ['without a selector', service({ selector: undefined })],
    ['that is an external name', service({ type: 'ExternalName' })],
  ])('are not written for a service %s', (_, object) => {
    expect(describePlan(plan(object, pod('a', { ip: '10.0.0.1' })))).toEqual([]);
    expect(describePlan(reconcileEndpoints('ns/web', createView([object])))).toEqual([]);
  });
});

describe('a pod with two addresses', () => {
  const [ipv4, ipv6] = ['10.0.0.1', 'fd00::1'];
  const dual = pod('a', { ip: ipv4 });
  const both: Pod = { ...dual, status: { ...dual.status, podIPs: [{ ip: ipv4 }, { ip: ipv6 }] } };

  it.each([
    [['IPv4'], [ipv4]],
    [['IPv6'], [ipv6]],
    [
      ['IPv6', 'IPv4'],
      [ipv6, ipv4],
    ],
  ])('is behind a Service with %j', (ipFamilies, addresses) => {
    const slices = written(plan(service({ ipFamilies }), both));
    expect(slices.map(({ addressType }) => addressType)).toEqual(ipFamilies);
    expect(states(slices).map(([address]) => address)).toEqual(addresses);
    const [action] = reconcileEndpoints('ns/web', createView([service({ ipFamilies }), both])).actions;
    // The older kind has the first family only.
    expect(action).toMatchObject({ object: { subsets: [{ addresses: [{ ip: addresses[0] }] }] } });
  });
});

describe('endpoints', () => {
  it('group addresses by ports and readiness, and are not written again without a change', () => {
    const objects = [
      service(),
      pod('b', { ip: '10.0.0.2' }),
      pod('a', { ip: '10.0.0.1' }),
      pod('c', { ip: '10.0.0.3', ready: false }),
      pod('d', { ip: '10.0.0.4', deleting: true }),
    ];
    const [action] = reconcileEndpoints('ns/web', createView(objects)).actions;
    if (action?.type !== 'create') throw new Error('nothing was made');
    expect(action.object).toMatchObject({
      metadata: { name: 'web', labels: { team: 'a', 'endpoints.kubernetes.io/managed-by': 'endpoint-controller' } },
      subsets: [
        {
          addresses: [{ ip: '10.0.0.1' }, { ip: '10.0.0.2', nodeName: 'node-1', targetRef: { name: 'b' } }],
          notReadyAddresses: [{ ip: '10.0.0.3' }],
          ports: [{ name: 'http', port: 8080, protocol: 'TCP' }],
        },
      ],
    });
    expect(describePlan(reconcileEndpoints('ns/web', createView([...objects, action.object])))).toEqual([]);
    expect(describePlan(reconcileEndpoints('ns/web', createView([action.object])))).toEqual(['delete endpoints web']);
  });
});

it('the annotation topology-mode overrides trafficDistribution, and its hints go when they are unsafe', () => {
  const plain = service({ trafficDistribution: 'PreferSameZone' });
  const auto = {
    ...plain,
    metadata: { ...plain.metadata, annotations: { 'service.kubernetes.io/topology-mode': 'Auto' } },
  };
  const zoned = ['a', 'b'].map(
    (zone, at): Node => ({
      apiVersion: 'v1',
      kind: 'Node',
      metadata: { name: `node-${at + 1}`, labels: { 'topology.kubernetes.io/zone': zone } },
      status: { allocatable: { cpu: '2' }, conditions: [{ type: 'Ready', status: 'True' }] },
    }),
  );
  const objects = [auto, pod('a', { ip: '10.0.0.1' }), pod('b', { ip: '10.0.0.2' })];
  const zonesIn = (made: Plan) => written(made)[0]?.endpoints?.map(({ hints }) => hints?.forZones?.[0]?.name);
  const enabled = plan(...objects, ...zoned);
  expect(zonesIn(enabled)).toEqual(['a', 'b']);
  expect(describePlan(enabled).at(-1)).toContain('TopologyAwareHintsEnabled');
  expect(plan(...objects, ...zoned, ...written(enabled)).actions).toEqual([]);
  const disabled = plan(...objects, ...zoned.slice(0, 1), ...written(enabled));
  expect(zonesIn(disabled)).toEqual([undefined, undefined]);
  expect(describePlan(disabled).at(-1)).toContain('Nodes only ready in one zone');
});

describe('in a large cluster', () => {
  const fleet = Array.from({ length: 200 }, (_, i) => ({
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name: `n${i}` },
  }));
  const [a, b, starting] = [pod('a', { ip: '10.0.0.1' }), pod('b', { ip: '10.0.0.2' }), pod('c', { ready: false })];
  const writesAt = (before: readonly Pod[], now: readonly Pod[], timesMs: readonly number[]): number[] => {
    const [created] = reconcileEndpointSlices('ns/web', createView([service(), ...before])).actions;
    const view = createView([...fleet, service(), (created as unknown as { object: EndpointSlice }).object, ...now]);
    const { reconcile } = createEndpointSliceController();
    return timesMs.map((ms) => reconcile('ns/web', view, ms).actions.length);
  };

  it('lets a new endpoint wait for starting pods, for a limited time', () => {
    expect(writesAt([a], [a, b, starting], [0, 199, 200])).toEqual([0, 0, 1]);
    expect(writesAt([a], [a, b, starting], [600_000])).toEqual([1]);
  });

  it('writes the first endpoint, the last one and a removal at once', () => {
    expect(writesAt([], [a, starting], [0])).toEqual([1]);
    expect(writesAt([a], [a, b], [0])).toEqual([1]);
    expect(writesAt([a], [b, starting], [0])).toEqual([1]);
  });
});
