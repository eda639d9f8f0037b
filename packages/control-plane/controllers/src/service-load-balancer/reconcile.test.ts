import type { Node, Pod, Service, ServiceSpec } from '@trireme/schema/types/core/v1';
import type { EndpointSlice } from '@trireme/schema/types/discovery/v1';
import { describe, expect, it } from 'vitest';
import type { Plan } from '../controller.ts';
import { createView, describePlan } from '../testing/index.ts';
import { cleanupFinalizer } from './balanced-service.ts';
import { createServiceLoadBalancerController, type LoadBalancerAddresses } from './reconcile.ts';

const http = { port: 80, protocol: 'TCP' } as const;

function service(name: string, spec: Partial<ServiceSpec> = {}, more: Partial<Service> = {}): Service {
  const metadata = {
    name,
    namespace: 'default',
    uid: name,
    creationTimestamp: '2026-01-01T00:00:00Z',
    ...more.metadata,
  };
  const families = { ipFamilies: ['IPv4'], externalTrafficPolicy: 'Cluster' };
  return {
    apiVersion: 'v1',
    kind: 'Service',
    ...more,
    metadata,
    spec: { type: 'LoadBalancer', ports: [http], ...families, ...spec } as ServiceSpec,
  };
}

/** A Service that has these addresses. */
function balanced(name: string, ips: readonly string[], spec: Partial<ServiceSpec> = {}, held = [http]): Service {
  const ingress = ips.map((ip) => ({ ip, ipMode: 'VIP', ports: held }));
  return service(name, spec, {
    metadata: { name, finalizers: [cleanupFinalizer] },
    status: { loadBalancer: { ingress } },
  });
}

function node(name: string, address: string, more: Partial<Node> = {}, ready = 'True'): Node {
  const addresses = [
    { type: 'InternalIP', address },
    { type: 'InternalIP', address: `fd00::${address.split('.').at(-1)}` },
    { type: 'Hostname', address: name },
  ];
  const conditions = [{ type: 'Ready', status: ready }];
  return {
    apiVersion: 'v1',
    kind: 'Node',
    ...more,
    metadata: { name, ...more.metadata },
    status: { addresses, conditions },
  } as Node;
}

function slice(of: string, nodeName: string, ready = true): EndpointSlice {
  return {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: { name: `${of}-1`, namespace: 'default', labels: { 'kubernetes.io/service-name': of } },
    addressType: 'IPv4',
    endpoints: [{ addresses: ['10.244.0.5'], nodeName, conditions: { ready } }],
  };
}

function hostPod(app: string): Pod {
  const containers = [{ name: 'c', image: 'c', ports: [{ containerPort: 80, hostPort: 80 }] }];
  const metadata = { name: app, namespace: 'default', labels: { app } };
  return { apiVersion: 'v1', kind: 'Pod', metadata, spec: { nodeName: 'n1', containers } };
}

const [n1, n2] = [node('n1', '10.0.0.1'), node('n2', '10.0.0.2')];

function plan(objects: Parameters<typeof createView>[0], addresses?: LoadBalancerAddresses): Plan {
  return createServiceLoadBalancerController(addresses).reconcile('all', createView(objects), 0);
}

/** 'web: 10.0.0.1 10.0.0.2' for each Service whose addresses change, and 'web! reason' for each refusal. */
function outcome(objects: Parameters<typeof createView>[0], addresses?: LoadBalancerAddresses): readonly string[] {
  return plan(objects, addresses).actions.flatMap((action) => {
    if (action.type === 'event') {
      const { regarding, eventType, message } = action;
      return eventType === 'Warning' ? [`${regarding.metadata.name}! ${message.split(': ').at(-1)}`] : [];
    }
    if (action.type !== 'patch') return [];
    const { loadBalancer } = action.patch.status as unknown as NonNullable<Service['status']>;
    return [`${action.target.name}: ${(loadBalancer?.ingress ?? []).map(({ ip }) => ip).join(' ')}`];
  });
}

describe('with the addresses of the nodes', () => {
  it('a new Service gets them, a finalizer and the events of upstream', () => {
    const made = plan([n2, n1, service('web')]);
    expect(describePlan(made)).toEqual([
      'event Normal EnsuringLoadBalancer: Ensuring load balancer',
      `patch services web ${JSON.stringify({
        metadata: { finalizers: [cleanupFinalizer] },
        status: {
          loadBalancer: {
            ingress: ['10.0.0.1', '10.0.0.2'].map((ip) => ({ ip, ipMode: 'VIP', ports: [http] })),
          },
        },
      })}`,
      'event Normal EnsuredLoadBalancer: Ensured load balancer',
    ]);
    expect(outcome([n1, n2, balanced('web', ['10.0.0.1', '10.0.0.2'])])).toEqual([]);
  });

  it('external addresses replace the internal ones of their family', () => {
    const addresses = [...(n2.status?.addresses ?? []), { type: 'ExternalIP', address: '192.0.2.2' }];
    const exposed: Node = { ...n2, status: { ...n2.status, addresses } };
    expect(outcome([n1, exposed, service('web', { ipFamilies: ['IPv4', 'IPv6'] })])).toEqual([
      'web: 192.0.2.2 fd00::1 fd00::2',
    ]);
  });

  const excluded = {
    metadata: { name: 'n2', labels: { 'node.kubernetes.io/exclude-from-external-load-balancers': '' } },
  };
  const leaving = { spec: { taints: [{ key: 'ToBeDeletedByClusterAutoscaler', effect: 'NoSchedule' as const }] } };
  it.each<[string, Parameters<typeof createView>[0], readonly string[]]>([
    ['those that are ready', [n1, node('n2', '10.0.0.2', {}, 'Unknown'), service('web')], ['web: 10.0.0.1']],
    ['those that are not excluded', [n1, node('n2', '10.0.0.2', excluded), service('web')], ['web: 10.0.0.1']],
    ['those that stay', [n1, node('n2', '10.0.0.2', leaving), service('web')], ['web: 10.0.0.1']],
    [
      'those with endpoints for the policy Local',
      [n1, n2, service('web', { externalTrafficPolicy: 'Local' }), slice('web', 'n2'), slice('other', 'n1')],
      ['web: 10.0.0.2'],
    ],
    [
      'those of its IP families, in their order',
      [n1, service('web', { ipFamilies: ['IPv6', 'IPv4'] })],
      ['web: fd00::1 10.0.0.1'],
    ],
    [
      'the present ones while no node is ready',
      [node('n1', '10.0.0.1', {}, 'False'), balanced('web', ['10.0.0.1'])],
      [],
    ],
    ['none without a node', [service('web')], ['web! There are no available nodes for LoadBalancer']],
    ['none if the class is of another program', [n1, service('web', { loadBalancerClass: 'example.com/x' })], []],
    [
      'some if the class is ours',
      [n1, service('web', { loadBalancerClass: 'trireme.dev/load-balancer' })],
      ['web: 10.0.0.1'],
    ],
    ['none as another type', [n1, service('web', { type: 'NodePort' })], []],
  ])('a Service gets %s', (_, objects, expected) => {
    expect(outcome(objects)).toEqual(expected);
  });

  const refusal = (port: string, owner: string): string =>
    `port ${port} of the nodes belongs to ${owner}. Choose another port, or give Services their own addresses with --load-balancer RANGES`;
  const older = service('old', {}, { metadata: { name: 'old', creationTimestamp: '2025-01-01T00:00:00Z' } });
  it.each<[string, Parameters<typeof createView>[0], readonly string[]]>([
    ['of another Service', [service('a'), older], ['old: 10.0.0.1', `a! ${refusal('80/TCP', 'Service default/old')}`]],
    [
      'that a younger Service has',
      [balanced('a', ['10.0.0.1']), older],
      [`old! ${refusal('80/TCP', 'Service default/a')}`],
    ],
    [
      'that another Service has, after a change',
      [balanced('a', ['10.0.0.1'], {}, [{ port: 81, protocol: 'TCP' }] as never), balanced('b', ['10.0.0.1'])],
      ['a: ', `a! ${refusal('80/TCP', 'Service default/b')}`],
    ],
    [
      'that is a node port',
      [
        service('a', { ports: [{ port: 30_080 }] }),
        service('b', { type: 'NodePort', ports: [{ port: 1, nodePort: 30_080 }] }),
      ],
      [`a! ${refusal('30080/TCP', 'Service default/b')}`],
    ],
    [
      'that a pod has on its node',
      [service('a', { selector: { app: 'a' } }), hostPod('x')],
      [`a! ${refusal('80/TCP', 'Pod default/x')}`],
    ],
    ['except that of its own pods', [service('a', { selector: { app: 'a' } }), hostPod('a')], ['a: 10.0.0.1']],
    ['that nodes need', [service('a', { ports: [{ port: 22 }] })], [`a! ${refusal('22/TCP', 'SSH')}`]],
  ])('no Service takes a port %s', (_, all, expected) => {
    expect(outcome([n1, ...all])).toEqual(expected);
  });

  it('Services share a port number of different protocols', () => {
    const udp = service('b', { ports: [{ port: 80, protocol: 'UDP' }] });
    expect(outcome([n1, service('a'), udp])).toEqual(['a: 10.0.0.1', 'b: 10.0.0.1']);
  });
});

describe('with a pool', () => {
  const pool = ['10.0.0.1-10.0.0.3', '10.9.0.0/31', 'fd01::5'];
  const pooled = (name: string, ip: string, spec: Partial<ServiceSpec> = {}): Service => ({
    ...service(name, spec, {
      metadata: { name, finalizers: [cleanupFinalizer], annotations: { 'trireme.dev/announced-by': 'n1' } },
    }),
    status: { loadBalancer: { ingress: [{ ip, ipMode: 'VIP' }] } },
  });
  const asking = (name: string, loadBalancerIP: string): Service => service(name, { loadBalancerIP });
  it.each<[string, readonly Service[], readonly string[]]>([
    ['one address each, and none of a node', [service('a'), service('b')], ['a: 10.0.0.2', 'b: 10.0.0.3']],
    ['the address that they have', [service('a'), pooled('b', '10.0.0.2')], ['a: 10.0.0.3']],
    [
      'the address that they ask for',
      [service('a'), asking('b', '10.0.0.2')],
      ['b: 10.0.0.2', 'a: 10.0.0.3'].toSorted(),
    ],
    ['another address if they ask for it', [pooled('a', '10.0.0.2', { loadBalancerIP: '10.9.0.1' })], ['a: 10.9.0.1']],
    ['another address if the pool lost theirs', [pooled('a', '10.0.9.9')], ['a: 10.0.0.2']],
    ['one address of each family', [service('a', { ipFamilies: ['IPv4', 'IPv6'] })], ['a: 10.0.0.2 fd01::5']],
    [
      'no address of another Service',
      [pooled('a', '10.0.0.2'), asking('b', '10.0.0.2')],
      [
        'b! 10.0.0.2 belongs to Service default/a. Choose another loadBalancerIP, or give both the same metallb.io/allow-shared-ip',
      ],
    ],
    [
      'no address outside the pool',
      [asking('a', '10.0.0.9')],
      ['a! 10.0.0.9 is not in the pool of addresses. Add addresses with --load-balancer'],
    ],
    [
      'none if all are taken',
      [...'abcde'].map((name) => service(name)),
      [
        'a: 10.0.0.2',
        'b: 10.0.0.3',
        'c: 10.9.0.0',
        'd: 10.9.0.1',
        'e! the pool has no free IPv4 address. Add addresses with --load-balancer',
      ],
    ],
  ])('Services get %s', (_, all, expected) => {
    expect(outcome([n1, ...all], pool)).toEqual(expected);
  });
});

describe('the address of a pool is announced by', () => {
  const pool = ['10.1.0.0/24'];
  const has = (name: string, announcer: string, spec: Partial<ServiceSpec> = {}): Service => ({
    ...service(name, spec, {
      metadata: { name, finalizers: [cleanupFinalizer], annotations: { 'trireme.dev/announced-by': announcer } },
    }),
    status: { loadBalancer: { ingress: [{ ip: `10.1.0.${name.charCodeAt(0)}`, ipMode: 'VIP' }] } },
  });
  const lost = node('n1', '10.0.0.1', {}, 'Unknown');
  const local = { externalTrafficPolicy: 'Local' } as const;
  it.each<[string, Parameters<typeof createView>[0], readonly string[]]>([
    ['the node that has it', [n1, n2, has('a', 'n2')], []],
    ['another node once that is lost', [lost, n2, has('a', 'n1')], ['a n2']],
    ['another node once that is removed', [n2, has('a', 'n1')], ['a n2']],
    ['the node that has it while no node is ready', [lost, has('a', 'n1')], []],
    ['the node with the fewest Services', [n1, n2, has('a', 'n1'), service('b'), service('c')], ['b n2', 'c n1']],
    [
      'a node with endpoints for the policy Local',
      [n1, n2, has('a', 'n1', local), slice('a', 'n2'), service('b', local), slice('b', 'n2')],
      ['a n2', 'b n2'],
    ],
  ])('%s', (_, objects, expected) => {
    const chosen = plan(objects, pool).actions.flatMap((action) => {
      if (action.type !== 'patch') return [];
      const { annotations } = action.patch.metadata as unknown as Service['metadata'];
      return [`${action.target.name} ${annotations?.['trireme.dev/announced-by']}`];
    });
    expect(chosen).toEqual(expected);
  });

  const always = [0, 10, 20, 30, 40, 50, 60];
  it.each<[string, readonly number[], readonly number[], number | undefined]>([
    ['the same node while it renews its Lease', always, always, undefined],
    ['another node after one missed renewal', [0, 10], always, 24],
    ['the same node if another one returns first from an outage of the API', [0, 40, 50], [0, 30, 40, 50], undefined],
    ['another node if only that returns from an outage', [0], [0, 30, 40, 50], 44],
  ])('%s', (_, ofHolder, ofOther, expectedSecond) => {
    const controller = createServiceLoadBalancerController(pool);
    const movesAt = (second: number): boolean => {
      const lease = (name: string, renewals: readonly number[]) => ({
        apiVersion: 'coordination.k8s.io/v1',
        kind: 'Lease',
        metadata: { name, namespace: 'kube-node-lease' },
        spec: { renewTime: String(renewals.findLast((each) => each <= second)) },
      });
      const view = createView([n1, n2, has('a', 'n1'), lease('n1', ofHolder), lease('n2', ofOther)]);
      const { actions, requeueAfterMs } = controller.reconcile('all', view, second * 1000);
      expect(requeueAfterMs).toBe(2000);
      return actions.length > 0;
    };
    expect(Array.from({ length: 30 }, (_, step) => step * 2).find(movesAt)).toBe(expectedSecond);
  });

  it('no node if Services share the addresses of the nodes', () => {
    const [, patch] = describePlan(plan([n1, has('a', 'n1')])).toReversed();
    expect(patch).toContain('"annotations":{"trireme.dev/announced-by":null}');
  });
});

describe('a Service that needs no load balancer any more', () => {
  const finalizers = ['example.com/mine', cleanupFinalizer];
  const marked = (more: Partial<Service['metadata']>, spec: Partial<ServiceSpec> = {}): Service =>
    service('web', spec, { metadata: { name: 'web', finalizers, ...more } });
  const cleanUp = [
    'event Normal DeletingLoadBalancer: Deleting load balancer',
    'patch services web {"metadata":{"finalizers":["example.com/mine"]},"status":{"loadBalancer":{"ingress":null}}}',
    'event Normal DeletedLoadBalancer: Deleted load balancer',
  ];
  const managed = [{ manager: 'service-controller', fieldsV1: { 'f:metadata': { [`v:"${cleanupFinalizer}"`]: {} } } }];
  it.each<[string, Service, LoadBalancerAddresses, readonly string[]]>([
    ['deleted', marked({ deletionTimestamp: '2026-01-02T00:00:00Z' }), 'nodes', cleanUp],
    [
      'of another type',
      marked({}, { type: 'ClusterIP' }),
      'nodes',
      ['event Normal Type: LoadBalancer -> ClusterIP', ...cleanUp],
    ],
    ['left to another program', marked({ managedFields: managed } as never), 'off', cleanUp],
    ['marked by another program', marked({}), 'off', []],
    [
      'deleted, unless its class is of another program',
      marked({ deletionTimestamp: '2026-01-02T00:00:00Z' }, { loadBalancerClass: 'example.com/x' }),
      'nodes',
      [],
    ],
  ])('is released: %s', (_, object, addresses, expected) => {
    expect(describePlan(plan([n1, object], addresses))).toEqual(expected);
  });
});

it('reports a missing address once, and again after some minutes', () => {
  const controller = createServiceLoadBalancerController();
  const view = createView([service('web')]);
  const counts = [0, 1000, 300_000].map((nowMs) => controller.reconcile('all', view, nowMs).actions.length);
  expect(counts).toEqual([1, 0, 1]);
  expect(controller.reconcile('all', view, 0).requeueAfterMs).toBe(300_000);
});

describe('the annotations of other load balancers', () => {
  const pool = ['10.1.0.1-10.1.0.9', 'fd01::5-fd01::6'];
  const noted = (each: Service, annotations: Record<string, string>): Service => ({
    ...each,
    metadata: { ...each.metadata, annotations },
  });
  const asks = (ips: string) => ({ 'metallb.io/loadBalancerIPs': ips });
  const kubeVip = { 'kube-vip.io/loadbalancerIPs': '10.1.0.7' };
  const shares = { 'metallb.universe.tf/allow-shared-ip': 'dns' };
  const both = { ...asks('10.1.0.5'), ...shares };
  const udp = { ports: [{ port: 80, protocol: 'UDP' }] } as const;
  const local = (app: string) => ({ externalTrafficPolicy: 'Local', selector: { app } }) as const;
  const [a, b] = [service('a'), service('b', udp)];
  it.each<[string, readonly Service[], RegExp]>([
    [
      'name addresses',
      [noted(service('a', { ipFamilies: ['IPv4', 'IPv6'] }), asks('10.1.0.5, FD01:0::6'))],
      /^a: 10.1.0.5 fd01::6$/,
    ],
    [
      'exchange addresses',
      [noted(balanced('a', ['10.1.0.1']), asks('10.1.0.2')), noted(balanced('b', ['10.1.0.2']), asks('10.1.0.1'))],
      /^a: 10.1.0.2,b: 10.1.0.1$/,
    ],
    ['get no other address', [noted(a, asks('banana'))], /^a! banana is not an address/],
    [
      'cost no address in use',
      [noted(balanced('a', ['10.1.0.3']), asks('10.2.0.1'))],
      /^a: 10.1.0.3,a! 10.2.0.1 is not in/,
    ],
    ['name no pool', [noted(a, { 'metallb.io/address-pool': 'lan' })], /a! metallb.io.address-pool has no effect/],
    ['share an address', [noted(a, both), noted(b, both)], /^a: 10.1.0.5,b: 10.1.0.5$/],
    [
      'share a free address',
      [noted(a, shares), noted(b, shares), noted(service('c'), shares)],
      /^a: 10.1.0.1,b: 10.1.0.1,c: 10.1.0.2$/,
    ],
    ['share without a key for kube-vip', [noted(a, kubeVip), noted(b, kubeVip)], /^a: 10.1.0.7,b: 10.1.0.7$/],
    [
      'share with another namespace only by a key',
      [noted(a, kubeVip), noted({ ...b, metadata: { ...b.metadata, namespace: 'z' } }, kubeVip)],
      /b! .*give both the same/,
    ],
    ['share only with consent', [noted(a, asks('10.1.0.5')), noted(b, both)], /b! .*give both the same/],
    ['share no port', [noted(a, both), noted(service('b'), both)], /b! .*another port than 80.TCP/],
    [
      'share no node between local pods',
      [noted(service('a', local('a')), both), noted(service('b', { ...udp, ...local('b') }), both)],
      /b! .*Policy Cluster/,
    ],
  ])('%s', (_, all, expected) => {
    expect(outcome([n1, ...all], pool).join()).toMatch(expected);
  });

  it('get a warning without a pool', () => {
    expect(outcome([n1, noted(a, kubeVip)]).join()).toMatch(/^a: 10.0.0.1,a! kube-vip.* needs a pool/);
  });

  it.each([
    [[slice('b', 'n2')], 'n2'],
    [[], 'n1'],
  ])('give a shared address to one node', (slices, name) => {
    const { actions } = plan(
      [n1, n2, noted(a, both), noted(service('b', { ...udp, ...local('b') }), both), ...slices],
      pool,
    );
    const announced = { patch: { metadata: { annotations: { 'trireme.dev/announced-by': name } } } };
    expect(actions.filter(({ type }) => type === 'patch')).toMatchObject([announced, announced]);
  });
});
