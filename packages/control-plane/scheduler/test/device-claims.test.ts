import { createCluster, exitAfter, formatExplanation, type SimulatedCluster, whatIf } from '@trireme/cluster/node';
import { devicetaintrules, pods, resourceclaims, resourcequotas } from '@trireme/schema/resources';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { ResourceClaim } from '@trireme/schema/types/resource/v1';
import { afterAll, beforeAll, expect, it } from 'vitest';

const apiVersion = 'resource.k8s.io/v1';
const namespace = 'default';
let cluster: SimulatedCluster;

beforeAll(async () => {
  cluster = await createCluster({
    members: 1,
    nodes: 2,
    time: 'virtual',
    images: { short: { program: exitAfter(5000, 0) } },
  });
});
afterAll(() => cluster.stop());

const manifestOf = (objects: readonly object[]) => objects.map((each) => JSON.stringify(each)).join('\n---\n');
const apply = (...objects: readonly object[]) => cluster.apply(manifestOf(objects));
const named = (kind: string, name: string, spec: object) => ({ apiVersion, kind, metadata: { name }, spec });
const wanting = (deviceClassName: string, more: object = {}) => ({
  devices: { requests: [{ name: 'r', exactly: { deviceClassName, ...more } }] },
});

/** A class, a template, and the devices of a driver on node-2. All have the same name. */
const supply = (name: string, devices: readonly object[], classSpec: object = {}) => [
  named('DeviceClass', name, { selectors: [{ cel: { expression: `device.driver == "${name}.io"` } }], ...classSpec }),
  named('ResourceClaimTemplate', name, { spec: wanting(name) }),
  named('ResourceSlice', name, {
    driver: `${name}.io`,
    nodeName: 'node-2',
    pool: { name: 'p', generation: 1, resourceSliceCount: 1 },
    devices: devices.map((device, i) => ({ name: `d${i}`, ...device })),
  }),
];

const pod = (name: string, claim: object | undefined, container: object = {}) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name },
  spec: {
    restartPolicy: 'Never',
    terminationGracePeriodSeconds: 0,
    resourceClaims: claim && [{ name: 'own', ...claim }],
    containers: [{ name: 'c', image: 'long', ...container }],
  },
});

const podsOf = async (prefix: string): Promise<readonly Pod[]> =>
  (await cluster.client.resource(pods).list({ namespace })).items.filter(({ metadata }) =>
    metadata.name.startsWith(prefix),
  );
const claimsOf = async (prefix: string): Promise<readonly ResourceClaim[]> =>
  (await cluster.client.resource(resourceclaims).list({ namespace })).items.filter(({ metadata }) =>
    metadata.name.startsWith(prefix),
  );
const phasesOf = async (prefix: string) =>
  (await podsOf(prefix))
    .map(({ status }) => status?.phase)
    .sort()
    .join();
const untilPhases = (prefix: string, phases: string) =>
  cluster.waitFor(`the phases ${phases}`, async () => (await phasesOf(prefix)) === phases);
const devicesOf = ({ status }: ResourceClaim) =>
  status?.allocation?.devices?.results?.map(({ device }) => device).join();
const why = async (subject: string) => formatExplanation(await cluster.why(subject, namespace));

it('gives each device to one pod at a time, and deletes the claims of pods that have ended', async () => {
  const batch = [1, 2, 3, 4, 5].map((i) =>
    pod(`batch-${i}`, { resourceClaimTemplateName: 'batch' }, { image: 'short' }),
  );
  await apply(...supply('batch', [{}, {}]), ...batch);
  await untilPhases('batch', 'Pending,Pending,Pending,Running,Running');
  expect((await claimsOf('batch')).flatMap((claim) => devicesOf(claim) ?? []).sort()).toEqual(['d0', 'd1']);
  await untilPhases('batch', 'Succeeded,Succeeded,Succeeded,Succeeded,Succeeded');
  expect(new Set((await podsOf('batch')).map(({ spec }) => spec.nodeName))).toEqual(new Set(['node-2']));
  await cluster.waitFor('the deletion of the claims', async () => (await claimsOf('batch')).length === 0);
});

it('shares a claim, explains one that finds no device, and frees the device after the last pod', async () => {
  const sharing = [1, 2, 3].map((i) => pod(`shared-${i}`, { resourceClaimName: 'shared' }));
  await apply(...supply('shared', [{}]), named('ResourceClaim', 'shared', wanting('shared')), ...sharing);
  await untilPhases('shared', 'Running,Running,Running');
  expect((await claimsOf('shared'))[0]?.status?.reservedFor).toHaveLength(3);

  const late = pod('late', { resourceClaimTemplateName: 'shared' });
  const difference = await whatIf(await cluster.snapshot(), { apply: [manifestOf([late])] });
  expect(JSON.stringify(difference)).toContain('cannot allocate all claims');
  await apply(late);
  await cluster.sleep(2000);
  expect(await why('pod/late')).toMatch(/finds no device[\s\S]*0 free.*1 in use by default\/shared/);

  for (const { metadata } of sharing) await cluster.client.resource(pods).delete({ ...metadata, namespace });
  await untilPhases('late', 'Running');
  const [free] = await claimsOf('shared');
  expect([free?.status?.allocation, free?.metadata.finalizers]).toEqual([undefined, undefined]);
});

it.each([
  ['no-class', wanting('gpus'), /deviceclass\/gpus does not exist/i],
  ['no-match', wanting('odd', { selectors: [{ cel: { expression: 'false' } }] }), /1 not matched by its selectors/],
  ['error', wanting('odd', { selectors: [{ cel: { expression: 'device.attributes["a"].b' } }] }), /no such key: b/],
  ['tainted', wanting('odd'), /1 tainted with hot/],
])('explains the claim %s', async (name, spec, expected) => {
  const devices = [{ taints: [{ key: 'hot', effect: 'NoSchedule' }] }];
  await apply(...supply('odd', devices), named('ResourceClaim', name, spec), pod(name, { resourceClaimName: name }));
  await cluster.sleep(2000);
  expect(await why(`pod/${name}`)).toMatch(expected);
});

it('evicts the pod of a tainted device when its toleration ends', async () => {
  const tolerations = [{ key: 'repair', operator: 'Exists', effect: 'NoExecute', tolerationSeconds: 20 }];
  await apply(...supply('worn', [{}]), named('ResourceClaim', 'worn', wanting('worn', { tolerations })));
  await apply(pod('worn', { resourceClaimName: 'worn' }));
  await untilPhases('worn', 'Running');
  const rule = (effect: string) =>
    named('DeviceTaintRule', 'worn', { deviceSelector: { driver: 'worn.io' }, taint: { key: 'repair', effect } });
  const progress = async () =>
    (await cluster.client.resource(devicetaintrules).get({ name: 'worn' })).status?.conditions?.[0];
  await apply(rule('None'));
  await cluster.sleep(30_000);
  expect((await progress())?.message).toContain('1 pod in 1 namespace would be evicted');
  await apply(rule('NoExecute'));
  await cluster.sleep(15_000);
  expect([await phasesOf('worn'), (await progress())?.reason]).toEqual(['Running', 'PodsPendingEviction']);
  await cluster.sleep(10_000);
  expect([await phasesOf('worn'), (await progress())?.reason]).toEqual(['', 'Completed']);
});

it('binds a pod only after its device is ready, and starts again after a failure', async () => {
  const device = { bindingConditions: ['Attached'], bindingFailureConditions: ['Broken'] };
  await apply(...supply('slow', [device]), pod('slow', { resourceClaimTemplateName: 'slow' }));
  const report = async (type: string) => {
    await cluster.sleep(15_000);
    const [claim] = (await claimsOf('slow')) as [ResourceClaim];
    expect([(await podsOf('slow'))[0]?.spec.nodeName, claim.status?.devices]).toEqual([undefined, undefined]);
    expect(await why('pod/slow')).toContain('waits for the conditions Attached of slow.io/p/d0');
    const conditions = [
      { type, status: 'True' as const, reason: type, message: '', lastTransitionTime: '2026-01-01T00:00:00Z' },
    ];
    const status = { ...claim.status, devices: [{ driver: 'slow.io', pool: 'p', device: 'd0', conditions }] };
    await cluster.client.resource(resourceclaims).update({ ...claim, status }, { subresource: 'status' });
  };
  await report('Broken');
  await report('Attached');
  await untilPhases('slow', 'Running');
});

it('serves an extended resource from a class, and counts it once in a quota', async () => {
  const resource = 'example.com/gpu';
  const hard = { [`requests.${resource}`]: '4' };
  await apply(...supply('plain', [{}, {}, {}], { extendedResourceName: resource }), {
    ...named('ResourceQuota', 'gpus', { hard }),
    apiVersion: 'v1',
  });
  await cluster.sleep(1000);
  await apply(...[1, 2].map((i) => pod(`plain-${i}`, undefined, { resources: { limits: { [resource]: '2' } } })));
  await untilPhases('plain', 'Pending,Running');
  expect((await claimsOf('plain')).map(devicesOf)).toEqual(['d0,d1']);
  expect(await why('pod/plain-2')).toMatch(/needs 2 devices.*1 free/);
  await expect(apply(named('ResourceClaim', 'fifth', wanting('plain')))).rejects.toThrow('exceeded quota');
  await cluster.client.resource(pods).delete({ name: 'plain-1', namespace });
  await untilPhases('plain', 'Running');
  await cluster.sleep(10_000);
  const quota = await cluster.client.resource(resourcequotas).get({ name: 'gpus', namespace });
  expect(quota.status?.used).toEqual({ [`requests.${resource}`]: '2' });
});

it('places pods on a server without the API of devices', async () => {
  await using bare = await createCluster({
    members: 1,
    nodes: 1,
    time: 'virtual',
    runtimeConfig: `${apiVersion}=false`,
  });
  await bare.apply(manifestOf([pod('web', undefined)]));
  const nodeOf = async () => (await bare.client.resource(pods).get({ name: 'web', namespace })).spec.nodeName;
  await bare.waitFor('a node for the pod', nodeOf);
  expect(await nodeOf()).toBe('node-1');
});
