import { fromUtf8 } from '@trireme/base';
import {
  type ClusterSnapshot,
  createCluster,
  type SimulatedCluster,
  takeSnapshot,
  whatIf,
} from '@trireme/cluster/node';
import { type HttpTransport, readBody } from '@trireme/ports';
import { nodes, pods, secrets, storageclasses } from '@trireme/schema/resources';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { objectsOf } from '../src/index.ts';

const service = (name: string) =>
  `{ apiVersion: v1, kind: Service, metadata: { name: ${name} }, spec: { type: NodePort, ports: [{ port: 80, nodePort: 30080 }] } }`;
const pod = (name: string, key: string, volumes = '') => `
apiVersion: v1
kind: Pod
metadata: { name: ${name} }
spec:
  volumes: [${volumes}]
  initContainers: [{ name: init, image: init }]
  containers:
    - name: app
      image: app
      readinessProbe: { exec: { command: [check] } }
      env: [{ name: A, valueFrom: { secretKeyRef: { name: login, key: ${key} } } }]
`;
const manifest = `
{ apiVersion: v1, kind: Secret, metadata: { name: login, annotations: { copy: repeated } }, data: { user: dG9wc2VjcmV0, token: dG9wc2VjcmV0 } }
---
${service('first')}
---${pod('fine', 'user')}---${pod('wrong-key', 'absent')}---${pod('stuck', 'user', '{ name: v, hostPath: { path: /absent, type: Directory } }')}---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: { name: guard }
webhooks:
  - name: guard.example.com
    admissionReviewVersions: [v1]
    sideEffects: None
    clientConfig: { service: { namespace: default, name: guard } }
    rules: [{ apiGroups: [''], apiVersions: [v1], operations: [CREATE], resources: [pods] }]
`;

let real: SimulatedCluster;
let snapshot: ClusterSnapshot;

beforeAll(async () => {
  real = await createCluster({
    time: 'virtual',
    seed: 7,
    capacity: { cpus: 3 },
    podCidr: '172.20.0.0/16',
    store: { heartbeatMs: 2000, electionTimeoutMs: 10_000 },
  });
  await real.apply(manifest);
  await real.client.resource(storageclasses).delete({ name: 'standard' });
  await real.sleep(125_000);
  snapshot = JSON.parse(JSON.stringify(await real.snapshot()));
});
afterAll(() => real.stop());

const snapshotThrough = (request: HttpTransport['request']) =>
  real.run(takeSnapshot({ transport: { request }, time: real.time }));
const snapshotWithout = (resource: string) =>
  snapshotThrough((sent) =>
    real.transport.request(
      sent.path.includes(`/${resource}?`) ? { ...sent, headers: { 'impersonate-user': 'nobody' } } : sent,
    ),
  );

it('takes a snapshot by reading, without the values of Secrets', async () => {
  const taken = await snapshotThrough(async (sent) => {
    const answer = await real.transport.request(sent);
    const body = (await readBody(answer.body, 2 ** 24)) ?? new Uint8Array();
    expect(sent.method).toBe('GET');
    expect(fromUtf8(body)).not.toContain('dG9wc2VjcmV0');
    return { ...answer, body };
  });
  expect(objectsOf(taken, secrets).map(({ metadata }) => [metadata.name, metadata.annotations])).toEqual([
    ['login', undefined],
  ]);
});

it('continues pods and nodes as they are, also on three members', async () => {
  await using copy = await createCluster({ from: snapshot, time: 'virtual', members: 3 });
  await copy.sleep(3000);
  const copied = await copy.snapshot();
  const essence = (of: ClusterSnapshot) => ({
    pods: objectsOf(of, pods).map(({ metadata, status }) => [metadata.uid, status]),
    nodes: objectsOf(of, nodes).map(({ metadata, spec, status }) => [metadata.labels, spec, status?.allocatable]),
    classes: objectsOf(of, storageclasses).map(({ metadata }) => [metadata.name, metadata.uid]),
  });
  expect(essence(copied)).toEqual(essence(snapshot));
});

it('needs neither webhooks nor the right to list Secrets, and reports refusals', async () => {
  const apply = [
    service('second'),
    '{ apiVersion: example.com/v1, kind: Absent, metadata: { name: a } }',
    pod('new', 'token', '{ name: v, csi: { driver: disks.example.com } }'),
  ];
  const outcome = await whatIf(await snapshotWithout('secrets'), { apply });
  expect(outcome.pods).toMatchObject([{ workload: 'default/pod/new', effect: 'starts' }]);
  expect(outcome.refused).toEqual([
    { object: 'service/second', reason: expect.stringContaining('port is already allocated') },
    { object: 'absent/a', reason: expect.stringContaining('no such kind') },
  ]);
  expect(outcome.unknowns).toEqual(
    expect.arrayContaining(['Could not be listed: secrets.', 'Webhooks were not called: guard.']),
  );
  expect(outcome.unknowns.join()).not.toContain('without your change');
});

it('refuses to answer without the facts', async () => {
  await expect(snapshotWithout('nodes')).rejects.toThrow(/list the nodes .*forbidden.*Use an account/);
  await expect(whatIf(snapshot, { kill: ['node-9'] })).rejects.toThrow('the cluster has no node "node-9"');
  await expect(createCluster({ from: JSON.parse('{}') })).rejects.toThrow('the value is not a snapshot');
});

it('applies the output of kubectl get, unless its resourceVersion is outdated', async () => {
  const [exported, ...others] = objectsOf(snapshot, pods).map(
    ({ metadata: { managedFields: _, ...metadata }, ...pod }) => ({ ...pod, metadata }),
  );
  const outdated = { ...exported, metadata: { ...exported?.metadata, resourceVersion: '1' } };
  const { refused } = await whatIf(snapshot, {
    apply: [JSON.stringify({ kind: 'List', items: [outdated, ...others] })],
  });
  expect(refused.map(({ object }) => object)).toEqual([`default/pod/${exported?.metadata.name}`]);
});
