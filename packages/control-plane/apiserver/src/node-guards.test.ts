import { beforeAll, describe, expect, it } from 'vitest';
import { addServiceAccount, startTestServer, type TestServer, type TestUser } from './testing/harness.ts';

// A cluster with two nodes: n1 asks, n2 is another one. Requests that would change something are dry runs.
const n1: TestUser = { name: 'system:node:n1', groups: ['system:nodes'] };
const core = '/api/v1/namespaces/default';
const pods = `${core}/pods`;
const dry = '?dryRun=All';
let test: TestServer;
let uids: Readonly<Record<'n1' | 'own' | 'foreign', string>>;

const podOn = (name: string, nodeName: string | undefined, secretName: string): object => ({
  metadata: { name },
  spec: {
    ...(nodeName && { nodeName }),
    containers: [{ name: 'c', image: 'i', envFrom: [{ configMapRef: { name: secretName } }] }],
    volumes: [
      { name: 's', secret: { secretName } },
      { name: 'v', persistentVolumeClaim: { claimName: secretName } },
      { name: 't', projected: { sources: [{ serviceAccountToken: { path: 't', audience: 'vault' } }] } },
    ],
  },
});

beforeAll(async () => {
  test = await startTestServer();
  await addServiceAccount(test);
  const make = async (path: string, body: object): Promise<string> => {
    const { status, json } = await test.ask('POST', path, body);
    expect(status).toBe(201);
    return String(json.metadata?.uid);
  };
  const [first] = [await make('/api/v1/nodes', { metadata: { name: 'n1' } })];
  await make('/api/v1/nodes', { metadata: { name: 'n2' } });
  for (const name of ['mine', 'other']) {
    await make(`${core}/secrets`, { metadata: { name } });
    await make(`${core}/configmaps`, { metadata: { name } });
    const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
    await make(`${core}/persistentvolumeclaims`, { metadata: { name }, spec });
  }
  await make(`${core}/serviceaccounts`, { metadata: { name: 'other' } });
  const own = await make(pods, podOn('own', 'n1', 'mine'));
  const foreign = await make(pods, podOn('foreign', 'n2', 'other'));
  await make(pods, podOn('free', undefined, 'other'));
  await test.time.settle();
  uids = { n1: first, own, foreign };
});

const patch = { 'content-type': 'application/merge-patch+json' };
type Row = readonly [what: string, method: string, path: string, body: unknown, refusal: string | number];

async function check([, method, path, body, expected]: Row): Promise<void> {
  const given = typeof body === 'function' ? (body as () => unknown)() : body;
  const { status, json } = await test.ask(method, path, given, {
    user: n1,
    ...(method === 'PATCH' && { headers: patch }),
  });
  if (typeof expected === 'number') expect([status, json.message]).toEqual([expected, undefined]);
  else expect([status, json.message]).toEqual([403, expect.stringContaining(expected)]);
}

describe('a node reads', () => {
  const unrelated = "no relationship found between node 'n1' and this object";
  it.each<Row>([
    ['a secret of its pod', 'GET', `${core}/secrets/mine`, undefined, 200],
    ['no secret of another pod', 'GET', `${core}/secrets/other`, undefined, unrelated],
    [
      'the settings for registries',
      'GET',
      '/api/v1/namespaces/kube-system/secrets?fieldSelector=metadata.name%3Dtrireme-registries',
      undefined,
      200,
    ],
    ['no secret of that name elsewhere', 'GET', `${core}/secrets/trireme-registries`, undefined, unrelated],
    ['no list of secrets', 'GET', `${core}/secrets`, undefined, 'No Object name found'],
    ['a list of one secret', 'GET', `${core}/secrets?fieldSelector=metadata.name%3Dmine`, undefined, 200],
    ['a config map of its pod', 'GET', `${core}/configmaps/mine`, undefined, 200],
    ['no config map of another pod', 'GET', `${core}/configmaps/other`, undefined, unrelated],
    ['the account of its pod', 'GET', `${core}/serviceaccounts/default`, undefined, 200],
    ['no other account', 'GET', `${core}/serviceaccounts/other`, undefined, unrelated],
    ['itself', 'GET', '/api/v1/nodes/n1', undefined, 200],
    ['no other node', 'GET', '/api/v1/nodes/n2', undefined, "node 'n1' cannot read 'n2', only its own Node object"],
    ['no list of nodes', 'GET', '/api/v1/nodes', undefined, "node 'n1' cannot read all nodes, only its own Node"],
    ['its pod', 'GET', `${pods}/own`, undefined, 200],
    ['no pod elsewhere', 'GET', `${pods}/foreign`, undefined, unrelated],
    ['no pod without a node', 'GET', `${pods}/free`, undefined, unrelated],
    ['its pods', 'GET', '/api/v1/pods?fieldSelector=spec.nodeName%3Dn1', undefined, 200],
    [
      'no pods of others',
      'GET',
      '/api/v1/pods?fieldSelector=spec.nodeName%3Dn2',
      undefined,
      'with spec.nodeName field',
    ],
    ['not all pods', 'GET', '/api/v1/pods', undefined, 'can only list/watch pods with spec.nodeName field selector'],
    ['services', 'GET', '/api/v1/services', undefined, 200],
  ])('%s', (...row) => check(row));
});

describe('a node writes pods', () => {
  const owner = (more: object = {}) => ({
    apiVersion: 'v1',
    kind: 'Node',
    name: 'n1',
    uid: uids.n1,
    controller: true,
    ...more,
  });
  const mirror =
    (spec: object = {}, metadata: () => object = () => ({})) =>
    () => ({
      metadata: {
        name: 'm',
        annotations: { 'kubernetes.io/config.mirror': 'x' },
        ownerReferences: [owner()],
        ...metadata(),
      },
      spec: { nodeName: 'n1', containers: [{ name: 'c', image: 'i' }], ...spec },
    });
  const secret = { volumes: [{ name: 's', secret: { secretName: 'other' } }] };
  const claim = { volumes: [{ name: 's', persistentVolumeClaim: { claimName: 'other' } }] };
  const eviction = (name: string) => ({ apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name } });
  it.each<Row>([
    ['a mirror pod', 'POST', `${pods}${dry}`, mirror(), 201],
    ['no ordinary pod', 'POST', `${pods}${dry}`, podOn('x', 'n1', 'other'), 'node "n1" can only create mirror pods'],
    [
      'no mirror pod elsewhere',
      'POST',
      `${pods}${dry}`,
      mirror({ nodeName: 'n2' }),
      'with spec.nodeName set to itself',
    ],
    ['no mirror pod with a secret', 'POST', `${pods}${dry}`, mirror(secret), 'a mirror pod may not reference secrets'],
    [
      'no mirror pod with a claim',
      'POST',
      `${pods}${dry}`,
      mirror(claim),
      'can not create pods that reference persistentvolumeclaims',
    ],
    [
      'no mirror pod with an account',
      'POST',
      `${pods}${dry}`,
      mirror({ serviceAccountName: 'other' }),
      'may not reference service accounts',
    ],
    [
      'no mirror pod without owner',
      'POST',
      `${pods}${dry}`,
      mirror({}, () => ({ ownerReferences: [] })),
      'with an owner reference set to itself',
    ],
    [
      'no mirror pod of an older node',
      'POST',
      `${pods}${dry}`,
      mirror({}, () => ({ ownerReferences: [owner({ uid: 'x' })] })),
      'UID mismatch',
    ],
    ['the status of its pod', 'PATCH', `${pods}/own/status${dry}`, { status: { phase: 'Running' } }, 200],
    [
      'no labels by status',
      'PATCH',
      `${pods}/own/status${dry}`,
      { metadata: { labels: { a: 'b' } } },
      'cannot update labels through pod status',
    ],
    [
      'no status elsewhere',
      'PATCH',
      `${pods}/foreign/status${dry}`,
      { status: {} },
      'can only update pod status for pods with',
    ],
    [
      'no pod itself',
      'PATCH',
      `${pods}/own${dry}`,
      { metadata: { labels: { a: 'b' } } },
      'cannot patch resource "pods"',
    ],
    ['the deletion of its pod', 'DELETE', `${pods}/own${dry}`, undefined, 200],
    [
      'no end elsewhere',
      'DELETE',
      `${pods}/foreign${dry}`,
      undefined,
      'can only delete pods with spec.nodeName set to itself',
    ],
    ['the eviction of its pod', 'POST', `${pods}/own/eviction${dry}`, eviction('own'), 201],
    [
      'no eviction elsewhere',
      'POST',
      `${pods}/foreign/eviction${dry}`,
      eviction('foreign'),
      'node n1 can only evict pods with spec.nodeName set to itself',
    ],
    [
      'no binding',
      'POST',
      `${pods}/free/binding${dry}`,
      { target: { name: 'n1' } },
      'cannot create resource "pods/binding"',
    ],
  ])('%s', (...row) => check(row));
});

describe('a node records the identity of its volumes', () => {
  const volumes = '/api/v1/persistentvolumes';
  const annotated = (annotations: object) => ({ metadata: { annotations } });
  const id = (value: string | null) => annotated({ 'trireme.dev/volume-id': value });
  beforeAll(async () => {
    const builtIn = { 'pv.kubernetes.io/provisioned-by': 'trireme.dev/local-path', 'trireme.dev/volume-id': 'first' };
    for (const [name, node, annotations] of [
      ['here', 'n1', builtIn],
      ['there', 'n2', builtIn],
      ['by-hand', 'n1', {}],
    ] as const) {
      const matchExpressions = [{ key: 'kubernetes.io/hostname', operator: 'In', values: [node] }];
      const spec = {
        accessModes: ['ReadWriteOnce'],
        capacity: { storage: '1Gi' },
        local: { path: `/volumes/${name}` },
        nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
        // A pod of n1 uses this claim.
        ...(name === 'there' && { claimRef: { namespace: 'default', name: 'mine' } }),
      };
      expect((await test.ask('POST', volumes, { metadata: { name, annotations }, spec })).status).toBe(201);
    }
    await test.time.settle();
  });
  const here = `${volumes}/here${dry}`;
  it.each<Row>([
    ['reads a volume without a pod', 'GET', `${volumes}/here`, undefined, 200],
    ['an identity', 'PATCH', here, id('second'), 200],
    ['a report', 'PATCH', here, annotated({ 'trireme.dev/volume-report': '{}' }), 200],
    ['not that a volume is unused', 'PATCH', here, id('new'), 'cannot mark a volume as unused'],
    ['no removal of the identity', 'PATCH', here, id(null), 'cannot mark a volume as unused'],
    ['no other annotation', 'PATCH', here, annotated({ other: 'x' }), 'can only update the annotations'],
    ['no other field', 'PATCH', here, { spec: { storageClassName: 'x' } }, 'can only update the annotations'],
    ["not for another node's volume", 'PATCH', `${volumes}/there${dry}`, id('second'), 'cannot patch'],
    ['not for other storage', 'PATCH', `${volumes}/by-hand${dry}`, id('second'), 'cannot patch'],
    ['no deletion', 'DELETE', here, undefined, 'cannot delete'],
  ])('%s', (...row) => check(row));
});

describe('a node writes claims', () => {
  const status = (name: string): string => `${core}/persistentvolumeclaims/${name}/status${dry}`;
  const fields = 'is not allowed to update fields other than status.quantity and status.conditions';
  it.each<Row>([
    ['the new size of a volume', 'PATCH', status('mine'), { status: { capacity: { storage: '2Gi' } } }, 200],
    ['no other status', 'PATCH', status('mine'), { status: { phase: 'Bound' } }, fields],
    ['no labels', 'PATCH', status('mine'), { metadata: { labels: { a: 'b' } } }, fields],
    ['no claim of another pod', 'PATCH', status('other'), {}, 'no relationship found'],
  ])('%s', (...row) => check(row));
});

describe('a node writes nodes', () => {
  const node = `/api/v1/nodes/n1`;
  const label = (key: string): object => ({ metadata: { labels: { [key]: 'x' } } });
  it.each<Row>([
    ['its status', 'PATCH', `${node}/status${dry}`, { status: { phase: 'Running' } }, 200],
    [
      'no status of another',
      'PATCH',
      `/api/v1/nodes/n2/status${dry}`,
      {},
      'node "n1" is not allowed to modify node "n2"',
    ],
    [
      'no other new node',
      'POST',
      `/api/v1/nodes${dry}`,
      { metadata: { name: 'n3' } },
      'is not allowed to modify node "n3"',
    ],
    ['no taints of its own', 'PATCH', `${node}${dry}`, { spec: { taints: null } }, 'is not allowed to modify taints'],
    [
      'no taints by status',
      'PATCH',
      `${node}/status${dry}`,
      { spec: { taints: null } },
      'is not allowed to modify taints',
    ],
    ['a label of its zone', 'PATCH', `${node}${dry}`, label('topology.kubernetes.io/zone'), 200],
    ['a label of kubelets', 'PATCH', `${node}${dry}`, label('x.kubelet.kubernetes.io/a'), 200],
    ['a label outside of Kubernetes', 'PATCH', `${node}${dry}`, label('example.com/a'), 200],
    [
      'no role',
      'PATCH',
      `${node}${dry}`,
      label('node-role.kubernetes.io/control-plane'),
      'is not allowed to modify labels',
    ],
    [
      'no restricted label',
      'PATCH',
      `${node}${dry}`,
      label('a.node-restriction.kubernetes.io/b'),
      'is not allowed to modify labels',
    ],
    ['no deletion of itself', 'DELETE', `${node}${dry}`, undefined, 'cannot delete resource "nodes"'],
  ])('%s', (...row) => check(row));
});

describe('a node writes leases', () => {
  const leases = (namespace: string): string => `/apis/coordination.k8s.io/v1/namespaces/${namespace}/leases${dry}`;
  it.each<Row>([
    ['its own', 'POST', leases('kube-node-lease'), { metadata: { name: 'n1' }, spec: {} }, 201],
    [
      'none of another',
      'POST',
      leases('kube-node-lease'),
      { metadata: { name: 'n2' }, spec: {} },
      'with the same name as',
    ],
    [
      'none elsewhere',
      'POST',
      leases('default'),
      { metadata: { name: 'n1' }, spec: {} },
      'can only access leases in the "kube-node-lease"',
    ],
  ])('%s', (...row) => check(row));
});

describe('a node uses volumes and devices', () => {
  const storage = '/apis/storage.k8s.io/v1/volumeattachments';
  const slices = '/apis/resource.k8s.io/v1/resourceslices';
  const claim = `${core}/persistentvolumeclaims/data/status${dry}`;
  const slice = (name: string, nodeName: string): object => ({
    metadata: { name },
    spec: { driver: 'd', nodeName, pool: { name: 'p', generation: 1, resourceSliceCount: 1 } },
  });

  beforeAll(async () => {
    const resources = { requests: { storage: '1Gi' } };
    const made = [
      [
        `${core}/persistentvolumeclaims`,
        { metadata: { name: 'data' }, spec: { accessModes: ['ReadWriteOnce'], resources } },
      ],
      [
        pods,
        {
          metadata: { name: 'db' },
          spec: {
            nodeName: 'n1',
            containers: [{ name: 'c', image: 'i' }],
            volumes: [{ name: 'v', persistentVolumeClaim: { claimName: 'data' } }],
          },
        },
      ],
      ...['n1', 'n2'].flatMap((nodeName) => [
        [
          storage,
          { metadata: { name: nodeName }, spec: { attacher: 'a', nodeName, source: { persistentVolumeName: 'v' } } },
        ],
        [slices, slice(nodeName, nodeName)],
      ]),
    ] as const;
    for (const [path, body] of made) expect((await test.ask('POST', path as string, body)).status).toBe(201);
    await test.time.settle();
  });

  it.each<Row>([
    ['its attachments', 'GET', `${storage}/n1`, undefined, 200],
    ['none of another', 'GET', `${storage}/n2`, undefined, 'no relationship found'],
    ['its slices', 'GET', `${slices}?fieldSelector=spec.nodeName%3Dn1`, undefined, 200],
    ['not all slices', 'GET', slices, undefined, 'can only list/watch/deletecollection resourceslices with nodeName'],
    ['a slice of its own', 'POST', `${slices}${dry}`, slice('new', 'n1'), 201],
    [
      'no slice of another',
      'POST',
      `${slices}${dry}`,
      slice('new', 'n2'),
      'can only create ResourceSlice with the same',
    ],
    ['no deletion for another', 'DELETE', `${slices}/n2${dry}`, undefined, 'no relationship found'],
    ['the size of a claim', 'PATCH', claim, { status: { capacity: { storage: '2Gi' } } }, 200],
    ['not its phase', 'PATCH', claim, { status: { phase: 'Bound' } }, 'is not allowed to update fields other than'],
  ])('%s', (...row) => check(row));
});

describe('a node requests tokens', () => {
  const tokenOf = (account: string): string => `${core}/serviceaccounts/${account}/token`;
  const bound =
    (name: 'own' | 'foreign', more: object = {}, uid?: string) =>
    () => ({
      spec: { boundObjectRef: { apiVersion: 'v1', kind: 'Pod', name, uid: uid ?? uids[name] }, ...more },
    });
  const node = () => ({ spec: { boundObjectRef: { apiVersion: 'v1', kind: 'Node', name: 'n1', uid: uids.n1 } } });
  it.each<Row>([
    ['bound to its pod', 'POST', tokenOf('default'), bound('own'), 201],
    ['for an audience of its pod', 'POST', tokenOf('default'), bound('own', { audiences: ['vault'] }), 201],
    [
      'for no other audience',
      'POST',
      tokenOf('default'),
      bound('own', { audiences: ['bank'] }),
      'audience "bank" not found in pod spec volume',
    ],
    [
      'for one audience',
      'POST',
      tokenOf('default'),
      bound('own', { audiences: ['vault', ''] }),
      'node may only request 0 or 1 audiences',
    ],
    ['not without a pod', 'POST', tokenOf('default'), { spec: {} }, 'node requested token not bound to a pod'],
    ['not bound to itself', 'POST', tokenOf('default'), node, 'node requested token not bound to a pod'],
    ['not of an older pod', 'POST', tokenOf('default'), bound('own', {}, 'x'), 'does not match the UID in record'],
    [
      'not of a pod elsewhere',
      'POST',
      tokenOf('default'),
      bound('foreign'),
      'bound to a pod scheduled on a different node',
    ],
    ['not of another account', 'POST', tokenOf('other'), bound('own'), 'no relationship found'],
  ])('%s', (...row) => check(row));
});

it('a mirror pod does not allow its node to read the objects that it refers to', async () => {
  const annotations = { 'kubernetes.io/config.mirror': 'x' };
  // Only an administrator can create a pod that refers to another object.
  const spec = {
    nodeName: 'n1',
    containers: [{ name: 'c', image: 'i', envFrom: [{ configMapRef: { name: 'other' } }] }],
  };
  expect((await test.ask('POST', pods, { metadata: { name: 'mirror', annotations }, spec })).status).toBe(201);
  await test.time.settle();
  expect((await test.ask('GET', `${core}/configmaps/other`, undefined, { user: n1 })).status).toBe(403);
  expect((await test.ask('GET', `${pods}/mirror`, undefined, { user: n1 })).status).toBe(200);
});

it('permissions follow the pods on a node', async () => {
  const status = async (): Promise<number> =>
    (await test.ask('GET', `${core}/secrets/late`, undefined, { user: n1 })).status;
  await test.ask('POST', `${core}/secrets`, { metadata: { name: 'late' } });
  expect(await status()).toBe(403);
  await test.ask('POST', pods, podOn('late', undefined, 'late'));
  await test.ask('POST', `${pods}/late/binding`, { metadata: { name: 'late' }, target: { kind: 'Node', name: 'n1' } });
  await test.time.settle();
  expect(await status()).toBe(200);
  await test.ask('DELETE', `${pods}/late?gracePeriodSeconds=0`);
  await test.time.settle();
  expect(await status()).toBe(403);
});

it('the proxy of a node reads only Secrets that an Ingress uses for TLS or logins', async () => {
  const user: TestUser = { name: 'system:kube-proxy', groups: [] };
  const status = async (path: string): Promise<number> => (await test.ask('GET', path, undefined, { user })).status;
  const one = `${core}/secrets?fieldSelector=metadata.name%3Dcertificate`;
  await test.ask('POST', `${core}/secrets`, { metadata: { name: 'certificate' } });
  expect(await status(one)).toBe(403);
  const spec = {
    defaultBackend: { service: { name: 'web', port: { number: 80 } } },
    tls: [{ secretName: 'certificate' }],
  };
  const ingresses = '/apis/networking.k8s.io/v1/namespaces/default/ingresses';
  expect((await test.ask('POST', ingresses, { metadata: { name: 'web' }, spec })).status).toBe(201);
  await test.time.settle();
  expect(await status(one)).toBe(200);
  expect(await status(`${core}/secrets/certificate`)).toBe(200);
  expect(await status(`${core}/secrets/mine`)).toBe(403);
  expect(await status(`${core}/secrets`)).toBe(403);

  const annotations = {
    'nginx.ingress.kubernetes.io/auth-secret': 'users',
    'nginx.ingress.kubernetes.io/auth-tls-secret': 'default/ca',
    'nginx.ingress.kubernetes.io/proxy-ssl-secret': 'kube-system/theirs',
  };
  await test.ask('POST', ingresses, { metadata: { name: 'guarded', annotations }, spec });
  await test.time.settle();
  const paths = [`${core}/secrets/users`, `${core}/secrets/ca`, '/api/v1/namespaces/kube-system/secrets/theirs'];
  expect(await Promise.all(paths.map(status))).toEqual([404, 404, 403]);
});

describe('the Secret of a persistent volume', () => {
  const csi = { driver: 'disk.example.com', volumeHandle: 'h' };
  const iscsi = { targetPortal: '10.0.0.1', iqn: 'iqn.2026-01.com.example:disk', lun: 0, chapAuthSession: true };
  const ref = (name: string) => ({ name, namespace: 'default' });

  it.each([
    ['staging', { csi: { ...csi, nodeStageSecretRef: ref('staging') } }, 'n1', 200],
    ['attaching', { csi: { ...csi, controllerPublishSecretRef: ref('attaching') } }, 'n1', 403],
    ['chap', { iscsi: { ...iscsi, secretRef: { name: 'chap' } } }, 'n1', 200],
    ['chap-of-n2', { iscsi: { ...iscsi, secretRef: ref('chap-of-n2') } }, 'n2', 403],
  ])('for %s is readable only if the node needs it for a mount', async (name, source, nodeName, status) => {
    const make = async (path: string, fields: object) => {
      const answer = await test.ask('POST', path, { metadata: { name }, ...fields });
      expect(answer.status).toBe(201);
      return answer.json.metadata?.uid;
    };
    const [accessModes, capacity] = [['ReadWriteOncePod'], { storage: '1Gi' }];
    await make(`${core}/secrets`, {});
    const uid = await make(`${core}/persistentvolumeclaims`, {
      spec: { accessModes, resources: { requests: capacity }, volumeName: name },
    });
    await make('/api/v1/persistentvolumes', {
      spec: { accessModes, capacity, claimRef: { ...ref(name), uid }, ...source },
    });
    const volumes = [{ name: 'v', persistentVolumeClaim: { claimName: name } }];
    await make(pods, { spec: { nodeName, containers: [{ name: 'c', image: 'i' }], volumes } });
    await test.time.settle();
    expect((await test.ask('GET', `${core}/secrets/${name}`, undefined, { user: n1 })).status).toBe(status);
  });
});

it.each([
  ['n1', 200],
  ['n1.example', 200],
  ['n2', 'the name of another node'],
])('answers a node that sets its host name to %s with %s', (host, expected) =>
  check([
    '',
    'PATCH',
    `/api/v1/nodes/n1/status${dry}`,
    { metadata: { labels: { 'kubernetes.io/hostname': host } } },
    expected,
  ]),
);
