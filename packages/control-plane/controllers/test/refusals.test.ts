import { getCondition } from '@trireme/api-machinery';
import type { JsonObject } from '@trireme/base';
import { createCluster } from '@trireme/cluster/node';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import {
  configmaps,
  cronjobs,
  daemonsets,
  deployments,
  jobs,
  namespaces,
  persistentvolumeclaims,
  pods,
  replicasets,
  secrets,
  statefulsets,
} from '@trireme/schema/resources';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';

let cluster: Awaited<ReturnType<typeof createCluster>>;
let count = 0;

beforeAll(async () => {
  cluster = await createCluster({ members: 1, nodes: 2, time: 'virtual' });
});
afterAll(() => cluster[Symbol.asyncDispose]());

const templateOf = (restartPolicy = 'Always', image = 'app:1') => ({
  metadata: { labels: { app: 'app' } },
  spec: { restartPolicy, terminationGracePeriodSeconds: 0, containers: [{ name: 'c', image }] },
});
const app = { selector: { matchLabels: { app: 'app' } }, template: templateOf() };
const task = { template: templateOf('Never') };

/** A new namespace. Its workloads are named 'app'. */
async function createNamespace() {
  const namespace = `test-${++count}`;
  const apply = (apiVersion: string, kind: string, metadata: object, rest: object = {}) =>
    cluster.apply(JSON.stringify({ apiVersion, kind, metadata, ...rest }));
  await apply('v1', 'Namespace', { name: namespace });
  const list = async <T extends ApiObject>(ref: ResourceRef<T>) =>
    (await cluster.client.resource(ref).list({ namespace })).items;
  const settle = () => cluster.sleep(5000);
  return {
    namespace,
    list,
    names: async (ref: ResourceRef<ApiObject>) => (await list(ref)).map(({ metadata }) => metadata.name),
    async add({ group, version, kind }: ResourceRef<ApiObject>, spec?: object, metadata: object = {}) {
      await apply(group ? `${group}/${version}` : version, kind, { name: 'app', namespace, ...metadata }, { spec });
      await settle();
    },
    async change(ref: ResourceRef<ApiObject>, spec: JsonObject) {
      await cluster.client.resource(ref).patch({ name: 'app', namespace }, { type: 'merge', body: { spec } });
      await settle();
    },
    /** Lets a policy deny the operation on objects for which `expression` holds. */
    async deny(operation: string, resource: string, expression = 'true') {
      const name = `deny-${++count}`;
      const resourceRules = [{ apiGroups: ['*'], apiVersions: ['*'], operations: [operation], resources: [resource] }];
      const validations = [{ expression: `request.namespace != '${namespace}' || !(${expression})` }];
      const group = 'admissionregistration.k8s.io/v1';
      await apply(
        group,
        'ValidatingAdmissionPolicy',
        { name },
        { spec: { matchConstraints: { resourceRules }, validations } },
      );
      await apply(
        group,
        'ValidatingAdmissionPolicyBinding',
        { name },
        { spec: { policyName: name, validationActions: ['Deny'] } },
      );
      await cluster.sleep(1000);
    },
  };
}

describe('a Job', () => {
  it('runs its other indexes and ends at its deadline while one pod is refused', async () => {
    const { add, deny, list } = await createNamespace();
    await deny('CREATE', 'pods', "object.spec.hostname == 'app-0'");
    await add(jobs, { ...task, completionMode: 'Indexed', completions: 3, parallelism: 3, activeDeadlineSeconds: 8 });
    expect((await list(jobs))[0]?.status).toMatchObject({ active: 2 });
    await cluster.sleep(8000);
    expect(getCondition((await list(jobs))[0]?.status?.conditions, 'Failed')?.reason).toBe('DeadlineExceeded');
  });

  it('reports its verdict, but does not end, while a pod cannot be deleted', async () => {
    const { add, deny, list } = await createNamespace();
    await deny('DELETE', 'pods');
    await add(jobs, { ...task, activeDeadlineSeconds: 2 });
    expect((await list(jobs))[0]?.status).toMatchObject({ active: 1, conditions: [{ type: 'FailureTarget' }] });
  });

  it('comes to rest if it is suspended while a pod cannot be deleted', async () => {
    const { add, change, deny, list } = await createNamespace();
    await deny('DELETE', 'pods');
    await add(jobs, task);
    await change(jobs, { suspend: true });
    const before = await list(pods);
    await cluster.sleep(10_000);
    expect(await list(pods)).toEqual(before);
    expect((await list(jobs))[0]?.status).toMatchObject({ active: 1, conditions: [{ type: 'Suspended' }] });
  });
});

it('a CronJob starts Jobs while old ones cannot be deleted', async () => {
  const { add, change, deny, names } = await createNamespace();
  await deny('DELETE', 'jobs');
  const jobTemplate = { spec: { ...task, activeDeadlineSeconds: 1 } };
  await add(cronjobs, { schedule: '* * * * *', failedJobsHistoryLimit: 0, jobTemplate });
  await cluster.sleep(120_000);
  await change(cronjobs, { suspend: true });
  expect((await names(jobs)).length).toBeGreaterThanOrEqual(2);
});

describe('a Deployment', () => {
  it('keeps its pods while its new set is refused', async () => {
    const { add, change, deny, list } = await createNamespace();
    await add(deployments, { ...app, replicas: 4 });
    await deny('CREATE', 'replicasets');
    await change(deployments, { template: templateOf('Always', 'app:2') });
    expect((await list(deployments))[0]?.status).toMatchObject({ observedGeneration: 2, availableReplicas: 4 });
  });

  it('reaches its progress deadline while its sets cannot be scaled', async () => {
    const { add, change, deny, list } = await createNamespace();
    await add(deployments, { ...app, progressDeadlineSeconds: 2 });
    await deny('UPDATE', 'replicasets', 'object.spec.replicas == 0');
    await change(deployments, { template: templateOf('Always', 'app:2') });
    await cluster.sleep(5000);
    const { conditions } = (await list(deployments))[0]?.status ?? {};
    expect(getCondition(conditions, 'Progressing')?.reason).toBe('ProgressDeadlineExceeded');
  });
});

it('a ReplicaSet creates its pods if it may not adopt one', async () => {
  const { add, deny, list } = await createNamespace();
  await add(pods, app.template.spec, app.template.metadata);
  await deny('UPDATE', 'pods', "object.metadata.name == 'app'");
  await add(replicasets, app);
  expect((await list(replicasets))[0]?.status).toMatchObject({ availableReplicas: 1 });
});

it('a DaemonSet runs on the other nodes while the pod of one is refused', async () => {
  const { add, deny, list } = await createNamespace();
  const terms = 'object.spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms';
  await deny('CREATE', 'pods', `${terms}[0].matchFields[0].values[0] == 'node-1'`);
  await add(daemonsets, app);
  expect((await list(daemonsets))[0]?.status).toMatchObject({ desiredNumberScheduled: 2, numberAvailable: 1 });
});

describe('a StatefulSet', () => {
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } };
  const parallel = { ...app, replicas: 2, podManagementPolicy: 'Parallel' };
  const stored = { ...parallel, volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }] };

  it('creates its other pods while one is refused, and gives up none of them for an update', async () => {
    const { add, change, deny, list } = await createNamespace();
    await deny('CREATE', 'pods', "object.metadata.name == 'app-0'");
    await add(statefulsets, parallel);
    await change(statefulsets, { template: templateOf('Always', 'app:2') });
    expect(await list(pods)).toMatchObject([
      { metadata: { name: 'app-1' }, spec: { containers: [{ image: 'app:1' }] } },
    ]);
  });

  it('observes the policy Retain only once all claims are safe', async () => {
    const { add, change, deny, list } = await createNamespace();
    await add(statefulsets, { ...stored, persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Delete' } });
    await deny('UPDATE', 'persistentvolumeclaims', "object.metadata.name == 'data-app-0'");
    await change(statefulsets, { replicas: 1, persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Retain' } });
    const owners = (await list(persistentvolumeclaims)).map(({ metadata }) => metadata.ownerReferences?.length ?? 0);
    expect(owners).toEqual([1, 0]);
    expect((await list(statefulsets))[0]?.status).toMatchObject({ observedGeneration: 1, replicas: 1 });
  });
});

it('a namespace loses its other objects while one cannot be deleted, and comes to rest', async () => {
  const { add, deny, names, namespace } = await createNamespace();
  await add(configmaps);
  await add(secrets);
  await deny('DELETE', 'configmaps');
  const client = cluster.client.resource(namespaces);
  await client.delete({ name: namespace });
  await cluster.sleep(5000);
  const before = await client.get({ name: namespace });
  await cluster.sleep(20_000);
  expect(await names(secrets)).toEqual([]);
  expect(getCondition(before.status?.conditions, 'NamespaceDeletionContentFailure')?.status).toBe('True');
  expect(await client.get({ name: namespace })).toEqual(before);
});
