import { beforeEach, describe, expect, it } from 'vitest';
import { addServiceAccount, configMap, pod, startTestServer, type TestServer } from './testing/harness.ts';

let test: TestServer;
const maps = '/api/v1/namespaces/default/configmaps';
const pods = '/api/v1/namespaces/default/pods';

beforeEach(async () => {
  test = await startTestServer();
});

describe('create', () => {
  it("fills in the server's fields and keeps the user's", async () => {
    const { status, json } = await test.ask('POST', maps, configMap('a', { k: 'v' }));
    expect(status).toBe(201);
    expect(json).toMatchObject({ kind: 'ConfigMap', apiVersion: 'v1', data: { k: 'v' } });
    expect(json.metadata).toMatchObject({ name: 'a', namespace: 'default', creationTimestamp: '2026-01-01T00:00:00Z' });
    expect(json.metadata?.uid).toMatch(/^[0-9a-f-]{36}$/);
    expect(Number(json.metadata?.resourceVersion)).toBeGreaterThan(1);
    expect((await test.ask('GET', `${maps}/a`)).json).toEqual(json);
  });

  it('generates a different name each time if only a prefix is given', async () => {
    const make = async (): Promise<string> =>
      String(
        (await test.ask('POST', maps, { ...configMap(''), metadata: { generateName: 'x-' } })).json.metadata?.name,
      );
    const [a, b] = [await make(), await make()];
    expect(a).toMatch(/^x-[a-z0-9]{5}$/);
    expect(a).not.toBe(b);
  });

  const refusals: readonly [string, string, unknown, number, string, string][] = [
    ['a name that is taken', maps, configMap('taken'), 409, 'AlreadyExists', 'configmaps "taken" already exists'],
    [
      'a namespace that is not there',
      '/api/v1/namespaces/nope/configmaps',
      configMap('a'),
      404,
      'NotFound',
      'namespaces "nope" not found',
    ],
    [
      'another namespace than the path',
      maps,
      configMap('a', {}, { namespace: 'other' }),
      400,
      'BadRequest',
      'the namespace of the provided object does not match the namespace sent on the request',
    ],
    [
      'another kind',
      maps,
      { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'a' } },
      400,
      'BadRequest',
      'cannot be handled as a ConfigMap',
    ],
    ['text that is not JSON', maps, '{"a"', 400, 'BadRequest', ''],
    [
      'a wrong type',
      maps,
      { ...configMap('a'), data: 5 },
      400,
      'BadRequest',
      'cannot unmarshal number into Go struct field ConfigMap.data',
    ],
    [
      'a name that breaks the rules',
      maps,
      configMap('A_b'),
      422,
      'Invalid',
      'a lowercase RFC 1123 subdomain must consist of',
    ],
    [
      'a pod without a service account',
      pods,
      { ...pod('p'), spec: { serviceAccountName: 'missing', containers: [{ name: 'c', image: 'busybox' }] } },
      403,
      'Forbidden',
      'error looking up service account default/missing: serviceaccount "missing" not found',
    ],
  ];
  it.each(refusals)('refuses %s', async (_what, path, body, code, reason, message) => {
    await test.ask('POST', maps, configMap('taken'));
    const before = (await test.ask('GET', maps)).json.items;
    const { status, json } = await test.ask('POST', path, body);
    expect([status, json.kind, json.code, json.reason]).toEqual([code, 'Status', code, reason]);
    expect(json.message).toContain(message);
    expect((await test.ask('GET', maps)).json.items).toEqual(before);
  });

  it('refuses a body over 3 MiB with 413', async () => {
    const { status, json } = await test.ask('POST', maps, configMap('big', { k: 'x'.repeat(3 << 20) }));
    expect([status, json.reason]).toEqual([413, 'RequestEntityTooLarge']);
    expect(json.message).toContain('limit is 3145728');
  });

  it('warns about unknown fields, refuses or ignores them, as requested', async () => {
    const body = { ...configMap('w'), foo: 1 };
    const warned = await test.ask('POST', `${maps}?dryRun=All`, body);
    expect([warned.status, warned.headers.warning]).toEqual([201, '299 - "unknown field \\"foo\\""']);
    const strict = await test.ask('POST', `${maps}?dryRun=All&fieldValidation=Strict`, body);
    expect(strict.json.message).toBe(
      'ConfigMap in version "v1" cannot be handled as a ConfigMap: strict decoding error: unknown field "foo"',
    );
    const ignored = await test.ask('POST', `${maps}?dryRun=All&fieldValidation=Ignore`, body);
    expect(ignored.headers.warning).toBeUndefined();
  });

  it('warns about deprecated APIs', async () => {
    const endpoints = '/api/v1/namespaces/default/endpoints';
    const text = '299 - "v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice"';
    expect((await test.ask('GET', endpoints)).headers.warning).toBe(text);
    expect((await test.ask('POST', endpoints, { metadata: { name: 'e' } })).headers.warning).toBe(text);
    expect((await test.ask('GET', `${endpoints}/none`)).headers.warning).toBe(text);
  });

  it('writes nothing on a dry run', async () => {
    const { status, json } = await test.ask('POST', `${maps}?dryRun=All`, configMap('dry'));
    expect([status, json.metadata?.name, json.metadata?.resourceVersion]).toEqual([201, 'dry', undefined]);
    expect((await test.ask('GET', `${maps}/dry`)).status).toBe(404);
  });
});

describe('update', () => {
  it('is refused with a stale resourceVersion, and done without one', async () => {
    const first = (await test.ask('POST', maps, configMap('a', { n: '1' }))).json;
    const second = await test.ask('PUT', `${maps}/a`, { ...first, data: { n: '2' } });
    expect([second.status, second.json.data]).toEqual([200, { n: '2' }]);
    const stale = await test.ask('PUT', `${maps}/a`, { ...first, data: { n: '3' } });
    expect([stale.status, stale.json.reason]).toEqual([409, 'Conflict']);
    expect(stale.json.message).toBe(
      'Operation cannot be fulfilled on configmaps "a": the object has been modified; please apply your changes to the latest version and try again',
    );
    expect((await test.ask('PUT', `${maps}/a`, configMap('a', { n: '4' }))).json.data).toEqual({ n: '4' });
  });

  it('of a Lease needs a resourceVersion', async () => {
    const leases = '/apis/coordination.k8s.io/v1/namespaces/default/leases';
    const lease = { apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', metadata: { name: 'l' }, spec: {} };
    expect((await test.ask('PUT', `${leases}/l`, lease)).status).toBe(201);
    const refused = await test.ask('PUT', `${leases}/l`, lease);
    expect([refused.status, refused.json.message]).toEqual([
      422,
      'leases.coordination.k8s.io "l" is invalid: metadata.resourceVersion: Invalid value: 0: must be specified for an update',
    ]);
    const { json } = await test.ask('GET', `${leases}/l`);
    expect((await test.ask('PUT', `${leases}/l`, { ...json, spec: { holderIdentity: 'x' } })).status).toBe(200);
  });

  it('with a uid applies only to the object with this uid', async () => {
    const { json } = await test.ask('POST', maps, configMap('a'));
    const other = configMap('a', {}, { uid: 'x' });
    const put = await test.ask('PUT', `${maps}/a`, other);
    expect([put.status, put.json.message]).toEqual([
      409,
      `Operation cannot be fulfilled on configmaps "a": Precondition failed: UID in precondition: x, UID in object meta: ${json.metadata?.uid}`,
    ]);
    const headers = { 'content-type': 'application/merge-patch+json' };
    const patched = await test.ask('PATCH', `${maps}/a`, { metadata: { uid: 'x' } }, { headers });
    expect([patched.status, patched.json.message]).toEqual([
      422,
      'ConfigMap "a" is invalid: metadata.uid: Invalid value: "x": field is immutable',
    ]);
    const applying = { headers: { 'content-type': 'application/apply-patch+yaml' } };
    const applied = await test.ask(
      'PATCH',
      `${maps}/none?fieldManager=me`,
      configMap('none', {}, { uid: 'x' }),
      applying,
    );
    expect([applied.status, applied.json.message]).toEqual([
      409,
      'Operation cannot be fulfilled on configmaps "none": uid mismatch: the provided object specified uid x, and no existing object was found',
    ]);
    const endpoints = '/api/v1/namespaces/default/endpoints/none';
    expect((await test.ask('PUT', endpoints, { metadata: { name: 'none', uid: 'x' } })).status).toBe(409);
  });

  it('creates a missing Service, but not a missing ConfigMap', async () => {
    const service = { apiVersion: 'v1', kind: 'Service', metadata: { name: 's' }, spec: { ports: [{ port: 80 }] } };
    const made = await test.ask('PUT', '/api/v1/namespaces/default/services/s', service);
    expect([made.status, made.json.spec?.clusterIP]).toEqual([201, expect.stringMatching(/^10\./)]);
    expect((await test.ask('PUT', `${maps}/none`, configMap('none'))).status).toBe(404);
  });

  it('that changes nothing keeps the resourceVersion', async () => {
    const first = (await test.ask('POST', maps, configMap('a', { n: '1' }))).json;
    const again = (await test.ask('PUT', `${maps}/a`, first)).json;
    expect(again.metadata?.resourceVersion).toBe(first.metadata?.resourceVersion);
  });

  it('keeps fields that only the server sets', async () => {
    const first = (await test.ask('POST', maps, configMap('a'))).json;
    const body = configMap('a', { x: 'y' }, { creationTimestamp: null });
    const { json } = await test.ask('PUT', `${maps}/a`, body);
    expect(json.metadata).toMatchObject({
      uid: first.metadata?.uid,
      creationTimestamp: first.metadata?.creationTimestamp,
    });
  });

  it('applies all of many concurrent patches', async () => {
    await test.ask('POST', maps, configMap('a'));
    const patch = (i: number): Promise<{ readonly status: number }> =>
      test.ask(
        'PATCH',
        `${maps}/a`,
        { data: { [`k${i}`]: 'v' } },
        { headers: { 'content-type': 'application/merge-patch+json' } },
      );
    const statuses = await Promise.all(Array.from({ length: 12 }, (_, i) => patch(i)));
    expect(statuses.every(({ status }) => status === 200)).toBe(true);
    expect(Object.keys((await test.ask('GET', `${maps}/a`)).json.data ?? {})).toHaveLength(12);
  });
});

describe('patch', () => {
  const patches: readonly [string, unknown, object][] = [
    ['application/json-patch+json', [{ op: 'add', path: '/data/b', value: '2' }], { a: '1', b: '2' }],
    ['application/merge-patch+json', { data: { a: null, b: '2' } }, { b: '2' }],
    ['application/strategic-merge-patch+json', { data: { b: '2' } }, { a: '1', b: '2' }],
    [
      'application/apply-patch+yaml',
      'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: m}\ndata: {b: "2"}\n',
      { a: '1', b: '2' },
    ],
  ];
  it.each(patches)('%s', async (type, body, data) => {
    await test.ask('POST', maps, configMap('m', { a: '1' }));
    const path = `${maps}/m?fieldManager=me&force=${type.includes('apply')}`.replace('&force=false', '');
    const { status, json } = await test.ask('PATCH', path, body, { headers: { 'content-type': type } });
    expect([status, json.data]).toEqual([200, data]);
  });

  it('by apply creates a missing object and records field managers', async () => {
    const headers = { 'content-type': 'application/apply-patch+yaml' };
    const body = 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: new}\ndata: {a: "1"}\n';
    const { status, json } = await test.ask('PATCH', `${maps}/new?fieldManager=me`, body, { headers });
    expect(status).toBe(201);
    expect(json.metadata?.managedFields?.[0 as never]).toMatchObject({ manager: 'me', operation: 'Apply' });
    const other = body.replace('"1"', '"2"');
    const conflict = await test.ask('PATCH', `${maps}/new?fieldManager=you`, other, { headers });
    expect([conflict.status, conflict.json.reason]).toEqual([409, 'Conflict']);
    expect(conflict.json.message).toContain('conflict with "me": .data.a');
  });

  it('of an unknown type is refused', async () => {
    const { status, json } = await test.ask('PATCH', `${maps}/m`, '{}', { headers: { 'content-type': 'text/plain' } });
    expect([status, json.reason]).toEqual([415, 'UnsupportedMediaType']);
  });
});

describe('delete', () => {
  it('returns a Status, and the object is gone', async () => {
    const { json } = await test.ask('POST', maps, configMap('a'));
    const deleted = await test.ask('DELETE', `${maps}/a`);
    expect(deleted.json).toMatchObject({
      kind: 'Status',
      status: 'Success',
      details: { name: 'a', kind: 'configmaps', uid: json.metadata?.uid },
    });
    expect((await test.ask('DELETE', `${maps}/a`)).json).toMatchObject({
      reason: 'NotFound',
      message: 'configmaps "a" not found',
    });
  });

  it('of a service account returns the deleted object', async () => {
    const accounts = '/api/v1/namespaces/default/serviceaccounts';
    await test.ask('POST', accounts, { metadata: { name: 'a' } });
    expect((await test.ask('DELETE', `${accounts}/a`)).json).toMatchObject({
      kind: 'ServiceAccount',
      metadata: { name: 'a' },
    });
  });

  it('of a collection respects the limit of the list', async () => {
    for (const name of ['a', 'b', 'c']) await test.ask('POST', maps, configMap(name));
    const first = (await test.ask('DELETE', `${maps}?limit=1`)).json;
    expect([first.kind, first.items?.length, first.metadata]).toEqual([
      'ConfigMapList',
      1,
      expect.objectContaining({ continue: expect.any(String), remainingItemCount: 2 }),
    ]);
    expect((await test.ask('GET', maps)).json.items).toHaveLength(2);
    await test.ask('DELETE', maps);
    expect((await test.ask('GET', maps)).json.items).toHaveLength(0);
  });

  it('waits for the last finalizer', async () => {
    await test.ask('POST', maps, configMap('a', {}, { finalizers: ['example.com/hold'] }));
    const marked = await test.ask('DELETE', `${maps}/a`);
    expect(marked.json.metadata).toMatchObject({
      deletionTimestamp: '2026-01-01T00:00:00Z',
      deletionGracePeriodSeconds: 0,
    });
    const again = await test.ask('DELETE', `${maps}/a`);
    expect(again.json.metadata?.resourceVersion).toBe(marked.json.metadata?.resourceVersion);
    const headers = { 'content-type': 'application/merge-patch+json' };
    await test.ask('PATCH', `${maps}/a`, { metadata: { finalizers: null } }, { headers });
    expect((await test.ask('GET', `${maps}/a`)).status).toBe(404);
  });

  it.each([
    ['Foreground', 'foregroundDeletion'],
    ['Orphan', 'orphan'],
  ])('with propagation %s leaves the object to the garbage collector', async (propagationPolicy, finalizer) => {
    await test.ask('POST', maps, configMap('a'));
    const { json } = await test.ask('DELETE', `${maps}/a`, {
      kind: 'DeleteOptions',
      apiVersion: 'v1',
      propagationPolicy,
    });
    expect(json.metadata?.finalizers).toEqual([finalizer]);
  });

  it('refuses other objects as options', async () => {
    await test.ask('POST', maps, configMap('a'));
    const { json } = await test.ask('DELETE', `${maps}/a`, configMap('a'));
    expect([json.code, json.message]).toEqual([400, 'no kind "ConfigMap" is registered for version "v1"']);
    expect((await test.ask('GET', `${maps}/a`)).status).toBe(200);
  });

  it('respects its preconditions', async () => {
    await test.ask('POST', maps, configMap('a'));
    const { status, json } = await test.ask('DELETE', `${maps}/a`, { preconditions: { uid: 'other' } });
    expect([status, json.reason]).toEqual([409, 'Conflict']);
    expect(json.message).toContain('the UID in the precondition (other) does not match the UID in record');
  });

  it('gives a running pod its grace period, and removes it when the kubelet confirms its end', async () => {
    await addServiceAccount(test);
    await test.ask('POST', pods, pod('p'));
    const binding = {
      apiVersion: 'v1',
      kind: 'Binding',
      metadata: { name: 'p' },
      target: { kind: 'Node', name: 'n1' },
    };
    await test.ask('POST', `${pods}/p/binding`, binding);
    const marked = await test.ask('DELETE', `${pods}/p`);
    expect(marked.json.metadata).toMatchObject({
      deletionTimestamp: '2026-01-01T00:00:30Z',
      deletionGracePeriodSeconds: 30,
    });
    await test.ask('DELETE', `${pods}/p`, { gracePeriodSeconds: 0 });
    expect((await test.ask('GET', `${pods}/p`)).status).toBe(404);
  });

  it('of a collection deletes the matching objects', async () => {
    for (const name of ['a', 'b', 'c'])
      await test.ask('POST', maps, configMap(name, {}, { labels: { in: String(name < 'c') } }));
    const { json } = await test.ask('DELETE', `${maps}?labelSelector=in%3Dtrue`);
    expect(json.kind).toBe('ConfigMapList');
    const left = (await test.ask('GET', maps)).json.items as unknown as { metadata: { name: string } }[];
    expect(left.map(({ metadata }) => metadata.name)).toEqual(['c']);
  });
});

describe('a namespace', () => {
  it('accepts no new objects while it is being deleted, and is removed when it is empty', async () => {
    const made = await test.ask('POST', '/api/v1/namespaces', { metadata: { name: 'foo' } });
    expect(made.json).toMatchObject({ spec: { finalizers: ['kubernetes'] }, status: { phase: 'Active' } });
    const marked = await test.ask('DELETE', '/api/v1/namespaces/foo');
    expect(marked.json.status).toEqual({ phase: 'Terminating' });
    const refused = await test.ask('POST', '/api/v1/namespaces/foo/configmaps', configMap('a'));
    expect(refused.json).toMatchObject({
      code: 403,
      message:
        'configmaps "a" is forbidden: unable to create new content in namespace foo because it is being terminated',
      details: {
        causes: [
          { reason: 'NamespaceTerminating', message: 'namespace foo is being terminated', field: 'metadata.namespace' },
        ],
      },
    });
    const finalized = await test.ask('PUT', '/api/v1/namespaces/foo/finalize', {
      metadata: { name: 'foo' },
      spec: { finalizers: [] },
    });
    expect(finalized.status).toBe(200);
    expect((await test.ask('GET', '/api/v1/namespaces/foo')).status).toBe(404);
  });

  it('of the system cannot be deleted', async () => {
    const { json } = await test.ask('DELETE', '/api/v1/namespaces/kube-system');
    expect(json.message).toBe('namespaces "kube-system" is forbidden: this namespace may not be deleted');
  });
});

describe('status and generation', () => {
  it('starts with an empty status, which a JSON patch can extend', async () => {
    const claims = '/apis/resource.k8s.io/v1/namespaces/default/resourceclaims';
    const spec = { devices: { requests: [{ name: 'a', exactly: { deviceClassName: 'c.example.com' } }] } };
    const status = { reservedFor: [{ resource: 'pods', name: 'p', uid: 'u' }] };
    const created = await test.ask('POST', claims, { metadata: { name: 'c' }, spec, status });
    expect(created.json.status).toEqual({});
    const patch = [{ op: 'add', path: '/status/allocation', value: {} }];
    const headers = { 'content-type': 'application/json-patch+json' };
    expect((await test.ask('PATCH', `${claims}/c/status`, patch, { headers })).json).toMatchObject({
      status: { allocation: {} },
    });
  });

  const deployments = '/apis/apps/v1/namespaces/default/deployments';
  const deployment = (replicas: number, status?: object): object => ({
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'd' },
    spec: {
      replicas,
      selector: { matchLabels: { a: 'b' } },
      template: { metadata: { labels: { a: 'b' } }, spec: { containers: [{ name: 'c', image: 'i' }] } },
    },
    ...(status && { status }),
  });

  it('are separate: /status changes only the status, other updates all but the status', async () => {
    const made = await test.ask('POST', deployments, deployment(1, { replicas: 9 }));
    expect([made.json.metadata?.generation, made.json.status]).toEqual([1, {}]);
    const written = await test.ask('PUT', `${deployments}/d/status`, deployment(7, { replicas: 3 }));
    expect([written.json.spec?.replicas, written.json.status?.replicas, written.json.metadata?.generation]).toEqual([
      1, 3, 1,
    ]);
    const scaled = await test.ask('PUT', `${deployments}/d`, deployment(2));
    expect([scaled.json.spec?.replicas, scaled.json.status?.replicas, scaled.json.metadata?.generation]).toEqual([
      2, 3, 2,
    ]);
  });

  it('allow reads and writes through /scale', async () => {
    await test.ask('POST', deployments, deployment(1));
    const { json } = await test.ask('GET', `${deployments}/d/scale`);
    expect(json).toMatchObject({
      kind: 'Scale',
      apiVersion: 'autoscaling/v1',
      spec: { replicas: 1 },
      status: { selector: 'a=b' },
    });
    const accept = 'application/json;as=Table;v=v1;g=meta.k8s.io';
    const table = (await test.ask('GET', `${deployments}/d/scale`, undefined, { headers: { accept } })).json;
    expect(table).toMatchObject({ kind: 'Table', rows: [{ cells: ['d', 1, 0, '0s'] }] });
    await test.ask('PUT', `${deployments}/d/scale`, { metadata: { name: 'd' }, spec: { replicas: 4 } });
    const headers = { 'content-type': 'application/merge-patch+json' };
    const patched = await test.ask('PATCH', `${deployments}/d/scale`, { spec: { replicas: 5 } }, { headers });
    expect(patched.json.spec?.replicas).toBe(5);
    expect((await test.ask('GET', `${deployments}/d`)).json).toMatchObject({
      spec: { replicas: 5 },
      metadata: { generation: 3 },
    });
    const other = await test.ask('PUT', `${deployments}/d/scale`, { metadata: { name: 'e' }, spec: { replicas: 1 } });
    expect([other.status, other.json.message]).toEqual([
      400,
      'the name of the object (e) does not match the name on the URL (d)',
    ]);
    const negative = await test.ask('PATCH', `${deployments}/d/scale`, { spec: { replicas: -1 } }, { headers });
    expect([negative.status, negative.json.reason]).toEqual([422, 'Invalid']);
  });
});

describe('events', () => {
  it('are the same objects in both groups, and expire', async () => {
    const event = {
      apiVersion: 'v1',
      kind: 'Event',
      metadata: { name: 'e' },
      involvedObject: { kind: 'Pod', name: 'p', namespace: 'default' },
      reason: 'Because',
      message: 'said',
      type: 'Normal',
    };
    expect((await test.ask('POST', '/api/v1/namespaces/default/events', event)).status).toBe(201);
    const other = await test.ask('GET', '/apis/events.k8s.io/v1/namespaces/default/events/e');
    expect(other.json).toMatchObject({ apiVersion: 'events.k8s.io/v1', note: 'said', regarding: { name: 'p' } });
    await test.time.advance(2 * 3600 * 1000);
    expect((await test.ask('GET', '/api/v1/namespaces/default/events/e')).status).toBe(404);
  });
});

describe('metadata is as free as upstream', () => {
  const admission = '/apis/admissionregistration.k8s.io/v1';
  const budgets = '/apis/policy/v1/namespaces/default/poddisruptionbudgets';
  const finalizers = ['cleanup.example.com'];

  it.each<[string, object]>([
    [`${admission}/validatingwebhookconfigurations`, {}],
    [`${admission}/mutatingwebhookconfigurations`, {}],
    [`${admission}/validatingadmissionpolicybindings`, { spec: { policyName: 'p', validationActions: ['Deny'] } }],
    ['/apis/coordination.k8s.io/v1/namespaces/default/leases', {}],
    ['/apis/node.k8s.io/v1/runtimeclasses', { handler: 'runc' }],
    ['/api/v1/namespaces/default/events', { involvedObject: {} }],
    [budgets, {}],
  ])('%s take finalizers without a slash', async (path, body) => {
    expect((await test.ask('POST', path, { ...body, metadata: { name: 'a', finalizers } })).status).toBe(201);
  });

  it('but most kinds do not', async () => {
    expect((await test.ask('POST', maps, { metadata: { name: 'a', finalizers } })).status).toBe(422);
  });

  it('a disruption budget may have any name that fits in a path', async () => {
    expect((await test.ask('POST', budgets, { metadata: { name: 'system:Web_1' } })).status).toBe(201);
  });
});

it('stores an owner once if a write repeats it', async () => {
  const owner = { apiVersion: 'v1', kind: 'Pod', name: 'a', uid: '1', controller: true };
  const other = { ...owner, uid: '2', controller: false };
  const map = configMap('a', {}, { ownerReferences: [owner, other, owner] });
  expect((await test.ask('POST', maps, map)).json.metadata?.ownerReferences).toEqual([owner, other]);
  expect((await test.ask('PUT', `${maps}/a`, map)).json.metadata?.ownerReferences).toEqual([owner, other]);
});
