import {
  type ClusterSnapshot,
  checkResilience,
  createCluster,
  type SimulatedCluster,
  whatIf,
} from '@trireme/cluster/node';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';

const deployment = (name: string, { replicas = 1, container = '', pod = '' } = {}) => `
apiVersion: apps/v1
kind: Deployment
metadata: { name: ${name} }
spec:
  replicas: ${replicas}
  selector: { matchLabels: { app: ${name} } }
  template:
    metadata: { labels: { app: ${name} } }
    spec: { ${pod} containers: [{ name: a, image: a, ports: [{ name: http, containerPort: 8080 }], ${container} }] }
`;
const service = (name: string, { app = name, targetPort = 'http' } = {}) =>
  `{ apiVersion: v1, kind: Service, metadata: { name: ${name} }, spec: { selector: { app: ${app} }, ports: [{ port: 80, targetPort: ${targetPort} }] } }`;
const ingress = (backend: string) => `
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: { name: shop }
spec:
  rules:
    - host: shop.test
      http: { paths: [{ path: /cart, pathType: Prefix, backend: { service: { name: ${backend}, port: { number: 80 } } } }] }
`;
const httpRoute = (backends: string) =>
  `{ apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: { name: shop }, spec: { hostnames: [shop.test], rules: [{ backendRefs: [${backends}] }] } }`;
const policy = (spec: string) =>
  `{ apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: { name: guard }, spec: { ${spec} } }`;
const settings = (key: string) =>
  `{ apiVersion: v1, kind: ConfigMap, metadata: { name: settings }, data: { ${key}: a } }`;
const usingKeys = (secretKey: string) => `env: [
      { name: A, valueFrom: { secretKeyRef: { name: login, key: ${secretKey} } } },
      { name: B, valueFrom: { configMapKeyRef: { name: settings, key: colour } } },
      { name: C, valueFrom: { configMapKeyRef: { name: settings, key: extra, optional: true } } }]`;
const onNode = (name: string) => `nodeSelector: { kubernetes.io/hostname: ${name} },`;

let real: SimulatedCluster;
let snapshot: ClusterSnapshot;
const applying = (...apply: string[]) => whatIf(snapshot, { apply });

beforeAll(async () => {
  real = await createCluster({
    time: 'virtual',
    nodes: 1,
    gatewayApi: 'on',
    store: { heartbeatMs: 2000, electionTimeoutMs: 10_000 },
  });
  await real.sleep(3000);
  await real.apply(
    [
      '{ apiVersion: v1, kind: Secret, metadata: { name: login }, stringData: { password: a, user: b } }',
      settings('colour'),
      deployment('web', { replicas: 2, container: usingKeys('password') }),
      '{ apiVersion: v1, kind: PersistentVolumeClaim, metadata: { name: data }, spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } } }',
      deployment('db', { pod: 'volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }],' }),
      service('web'),
      service('db'),
      ingress('web'),
      httpRoute('{ name: web, port: 80 }'),
    ].join('\n---\n'),
  );
  await real.sleep(5000);
  await real.addNode();
  await real.addNode();
  await real.apply(deployment('pinned', { pod: onNode('node-2') }));
  await real.sleep(5000);
  snapshot = await real.snapshot();
});
afterAll(() => real.stop());

describe('what-if reports', () => {
  it.each([
    ['a selector', { app: 'wep' }, 'http'],
    ['the name of a target port', { targetPort: 'htp' }, 'htp'],
  ])('the endpoints and routes that a typo in %s loses', async (_, typo, targetPort) => {
    const { endpoints, routes, pods } = await applying(service('web', typo));
    expect(pods).toEqual([]);
    expect(endpoints).toEqual([
      {
        service: 'default/service/web',
        port: '80/TCP',
        before: { ready: 2, targetPort: 'http' },
        after: { ready: 0, targetPort },
      },
    ]);
    expect(routes.map(({ route, match, after }) => [route, match, after?.hasEndpoints])).toEqual([
      ['default/httproute/shop', 'shop.test/', false],
      ['default/ingress/shop', 'shop.test/cart', false],
    ]);
  });

  it('routes that lead elsewhere', async () => {
    const { routes, endpoints } = await applying(
      ingress('absent'),
      httpRoute('{ name: web, port: 80, weight: 9 }, { name: db, port: 80 }'),
    );
    expect(endpoints).toEqual([]);
    expect(routes.map(({ before, after }) => [before?.backends, after])).toEqual([
      [['web:80'], { backends: ['web:80 (weight 9)', 'db:80 (weight 1)'], hasEndpoints: true }],
      [['web:80'], { backends: ['absent:80'], hasEndpoints: false }],
    ]);
  });

  it.each([
    [
      'podSelector: { matchLabels: { app: db } }, ingress: [{ from: [{ podSelector: { matchLabels: { app: web } } }], ports: [{ port: 8080 }] }]',
      { 'default/service/db 80/TCP': ['default/deployment/db', 'default/deployment/pinned', 'outside the cluster'] },
    ],
    [
      // Policies see the port of the pod, not that of the Service.
      'podSelector: { matchLabels: { app: pinned } }, policyTypes: [Egress], egress: [{ to: [{ podSelector: {} }], ports: [{ port: 80 }] }]',
      {
        'default/service/db 80/TCP': ['default/deployment/pinned'],
        'default/service/web 80/TCP': ['default/deployment/pinned'],
        'outside the cluster': ['default/deployment/pinned'],
      },
    ],
  ])('the connections that a policy closes: %s', async (spec, closed) => {
    const { connections } = await applying(policy(spec));
    expect(connections).toEqual(
      Object.entries(closed).map(([to, from]) => ({
        effect: 'closes',
        from,
        to,
        policies: ['default/networkpolicy/guard'],
      })),
    );
  });

  it("a mistyped key of a Secret, without reading the Secret's values", async () => {
    expect(JSON.stringify(snapshot)).not.toContain('"password":');
    const mistyped = await applying(deployment('web', { replicas: 2, container: usingKeys('pasword') }));
    expect(mistyped.missingKeys).toEqual([
      { object: 'default/deployment/web', reason: 'Secret login has no key pasword' },
    ]);
    expect(mistyped.pods).toMatchObject([{ effect: 'unready', reason: expect.stringContaining('pasword') }]);
    const unused = await applying(deployment('web', { replicas: 2, container: usingKeys('user') }));
    expect(unused.missingKeys).toEqual([]);
    expect(unused.pods.map(({ after }) => after?.state)).toEqual(['ready', 'ready']);
  });

  it('a key that running pods will miss at their next start', async () => {
    const { missingKeys, pods } = await applying(settings('color'));
    expect(pods).toEqual([]);
    expect(missingKeys).toEqual([{ object: 'default/deployment/web', reason: 'ConfigMap settings has no key colour' }]);
  });
});

it('the check of resilience names what each node would strand', async () => {
  const { isResilient, losses } = await checkResilience(snapshot);
  expect(isResilient).toBe(false);
  expect(losses).toMatchObject([
    {
      node: 'node-1',
      stranded: [
        {
          object: 'default/deployment/db',
          pods: 1,
          reason: expect.stringContaining("PersistentVolume's node affinity"),
        },
      ],
      data: [{ object: 'default/persistentvolumeclaim/data' }],
      interrupted: ['default/deployment/web'],
    },
    {
      node: 'node-2',
      stranded: [{ object: 'default/deployment/pinned', reason: expect.stringContaining('selector') }],
      data: [],
    },
    { node: 'node-3', stranded: [], data: [], interrupted: [] },
  ]);
});

it('the check of resilience answers for a cluster that never comes to rest, and names what it cannot judge', async () => {
  await using busy = await createCluster({
    time: 'virtual',
    nodes: 2,
    store: { heartbeatMs: 2000, electionTimeoutMs: 10_000 },
  });
  const brief =
    'tolerations: [{ key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 30 }],';
  await busy.sleep(3000);
  await busy.apply(
    [
      deployment('bound', { pod: `nodeName: node-1, ${brief}` }),
      deployment('ghost', { pod: 'nodeName: gone,' }),
      deployment('huge', { pod: 'nodeName: node-2,', container: 'resources: { requests: { cpu: 100 } }' }),
    ].join('\n---\n'),
  );
  await busy.sleep(5000);
  const { losses, unjudged, unknowns } = await checkResilience(await busy.snapshot());
  expect(losses).toMatchObject([
    { stranded: [{ object: 'default/deployment/bound', reason: expect.stringContaining('the nodeName node-1') }] },
    { stranded: [] },
  ]);
  expect(unjudged).toEqual(['default/deployment/ghost', 'default/deployment/huge']);
  expect(unknowns.join()).toMatch(/keep replacing their pods[^.]*deployment\/(huge|ghost)/);
  expect(unknowns.join()).not.toContain('come to rest');
});
