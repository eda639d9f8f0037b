import { beforeAll, beforeEach, expect, it } from 'vitest';
import { addServiceAccount, pod, startTestServer, type TestServer } from '../../testing/harness.ts';

const group = '/apis/admissionregistration.k8s.io/v1';
const pods = '/api/v1/namespaces/default/pods';

let test: TestServer;

beforeAll(async () => {
  test = await startTestServer();
  await addServiceAccount(test);
});

beforeEach(async () => {
  await test.ask('DELETE', `${group}/mutatingadmissionpolicybindings`);
  await test.ask('DELETE', `${group}/mutatingadmissionpolicies`);
});

async function enforce(name: string, mutation: object, more: object = {}): Promise<void> {
  const apiVersion = 'admissionregistration.k8s.io/v1';
  const rule = { apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] };
  const spec = {
    matchConstraints: { resourceRules: [rule] },
    reinvocationPolicy: 'Never',
    mutations: [mutation],
    ...more,
  };
  const policy = { apiVersion, kind: 'MutatingAdmissionPolicy', metadata: { name }, spec };
  const binding = {
    apiVersion,
    kind: 'MutatingAdmissionPolicyBinding',
    metadata: { name },
    spec: { policyName: name },
  };
  for (const body of [policy, binding]) {
    const resource = body === policy ? 'mutatingadmissionpolicies' : 'mutatingadmissionpolicybindings';
    const created = await test.ask('POST', `${group}/${resource}`, body);
    expect(created.status, created.text).toBe(201);
  }
}

const apply = (expression: string): object => ({ patchType: 'ApplyConfiguration', applyConfiguration: { expression } });
const patch = (expression: string): object => ({ patchType: 'JSONPatch', jsonPatch: { expression } });

it('merges a configuration into the object', async () => {
  await enforce(
    'sidecar',
    apply(`
    Object{
      metadata: Object.metadata{labels: Object.metadata.labels{mesh: "yes"}},
      spec: Object.spec{initContainers: [
        Object.spec.initContainers{name: "proxy", image: "example/proxy", restartPolicy: "Always"}
      ]}
    }`),
  );
  const { status, json, text } = await test.ask('POST', pods, pod('a', { labels: { app: 'web' } }));
  expect(status, text).toBe(201);
  expect(json.metadata?.labels).toEqual({ app: 'web', mesh: 'yes' });
  // The object has defaults again.
  expect(json.spec?.initContainers).toMatchObject([{ name: 'proxy', terminationMessagePolicy: 'File' }]);
});

it('applies a JSON patch, and shows it to earlier policies', async () => {
  const count =
    '[JSONPatch{op: "add", path: "/metadata/annotations", value: {"seen": string(size(object.metadata.?labels.orValue({})))}}]';
  await enforce('a-count', patch(count), { reinvocationPolicy: 'IfNeeded' });
  await enforce('b-label', patch('[JSONPatch{op: "add", path: "/metadata/labels", value: {"app": "web"}}]'));
  const { json, text } = await test.ask('POST', pods, pod('b'));
  expect(json.metadata?.annotations, text).toEqual({ seen: '1' });
});

it('a JSON patch whose test fails changes nothing', async () => {
  const label = 'JSONPatch{op: "add", path: "/metadata/labels", value: {"app": "web"}}';
  await enforce('only-a', patch(`[JSONPatch{op: "test", path: "/metadata/name", value: "meant"}, ${label}]`));
  expect((await test.ask('POST', pods, pod('meant'))).json.metadata?.labels).toEqual({ app: 'web' });
  const { status, json, text } = await test.ask('POST', pods, pod('other'));
  expect([status, json.metadata?.labels], text).toEqual([201, undefined]);
});

it('refuses to replace atomic values', async () => {
  await enforce(
    'atomic',
    apply('Object{spec: Object.spec{containers: [Object.spec.containers{name: "c", command: ["x"]}]}}'),
  );
  const { status, json } = await test.ask('POST', pods, pod('c'));
  expect(status).toBe(403);
  expect(json.message).toBe(
    "policy 'atomic' with binding 'atomic' denied request: error applying patch: invalid ApplyConfiguration: " +
      'may not mutate atomic arrays, maps or structs: .spec.containers[name="c"].command',
  );
});

it.each([
  ['a configuration', apply('Object{spec: Object.spec{replicas: oldObject.spec.replicas + 1}}')],
  ['a JSON patch', patch('[JSONPatch{op: "replace", path: "/spec/replicas", value: oldObject.spec.replicas + 1}]')],
])('changes a Scale with %s', async (_, mutation) => {
  const sets = '/apis/apps/v1/namespaces/default/replicasets';
  const labels = { app: 'web' };
  const template = { metadata: { labels }, spec: (pod('web') as { spec: object }).spec };
  await test.ask('DELETE', sets);
  await test.ask('POST', sets, {
    metadata: { name: 'web' },
    spec: { replicas: 1, selector: { matchLabels: labels }, template },
  });
  const rule = { apiGroups: ['apps'], apiVersions: ['v1'], operations: ['UPDATE'], resources: ['replicasets/scale'] };
  await enforce('slowly', mutation, { matchConstraints: { resourceRules: [rule] } });
  const { json, text } = await test.ask('PUT', `${sets}/web/scale`, {
    metadata: { name: 'web' },
    spec: { replicas: 9 },
  });
  expect(json.spec, text).toEqual({ replicas: 2 });
});
