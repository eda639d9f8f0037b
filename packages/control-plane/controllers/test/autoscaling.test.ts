import { createCluster, type SimulatedCluster } from '@trireme/cluster/node';
import { deployments, horizontalpodautoscalers } from '@trireme/schema/resources';
import { afterAll, beforeAll, expect, it } from 'vitest';

/** The pods share the load, in CPUs. */
let load = 0.2;
let replicas = 1;
const usage = () => ({ cpuCores: load / replicas });

const workload = (name: string, metrics: string) => `
apiVersion: apps/v1
kind: Deployment
metadata: { name: ${name} }
spec:
  selector: { matchLabels: { app: ${name} } }
  template:
    metadata: { labels: { app: ${name} } }
    spec: { containers: [{ name: web, image: example/web, resources: { requests: { cpu: 500m } } }] }
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: { name: ${name} }
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: ${name} }
  maxReplicas: 8
  metrics: [${metrics}]
`;

let cluster: SimulatedCluster;
beforeAll(async () => {
  cluster = await createCluster({ nodes: 2, time: 'virtual', images: { 'example/web': { usage } } });
});
afterAll(() => cluster.stop());

const settlesAt = (name: string, count: number) =>
  cluster.waitFor(
    `${count} replicas of ${name}`,
    async () => {
      const { status } = await cluster.client.resource(deployments).get({ name, namespace: 'default' });
      if (name === 'web') replicas = Math.max(1, status?.readyReplicas ?? 0);
      return (status?.readyReplicas ?? 0) === count && (status?.replicas ?? 0) === count;
    },
    { timeoutMs: 1_200_000 },
  );

it('follows the load of a workload up and down', async () => {
  const target = '{ type: Utilization, averageUtilization: 50 }';
  await cluster.apply(workload('web', `{ type: Resource, resource: { name: cpu, target: ${target} } }`));
  await settlesAt('web', 1);
  load = 1.4;
  await settlesAt('web', 6);
  const autoscaler = await cluster.client.resource(horizontalpodautoscalers).get({ name: 'web', namespace: 'default' });
  expect(autoscaler.status?.conditions?.find(({ type }) => type === 'ScalingActive')?.status).toBe('True');
  load = 0.4;
  await settlesAt('web', 2);
});

const apiServices = ['v1beta2.custom.metrics.k8s.io', 'v1beta1.external.metrics.k8s.io'].map((name) => {
  const [version, ...group] = name.split('.');
  return `
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata: { name: ${name} }
spec:
  group: ${group.join('.')}
  version: ${version}
  groupPriorityMinimum: 100
  versionPriority: 100
  service: { namespace: default, name: adapter }`;
});

const adapter = `
apiVersion: v1
kind: Service
metadata: { name: adapter }
spec: { type: ExternalName, externalName: adapter.example.com }`;

it('follows custom and external metrics of another API server', async () => {
  const values = new Map([
    ['/apis/custom.metrics.k8s.io/v1beta2/namespaces/default/services/adapter/hits', 60],
    ['/apis/external.metrics.k8s.io/v1beta1/namespaces/default/queue', 40],
  ]);
  cluster.serve({ namespace: 'default', service: 'adapter' }, ({ url }) => {
    const value = values.get(new URL(url).pathname);
    if (value === undefined) return Response.json({ kind: 'APIResourceList', resources: [] });
    return Response.json({ items: [{ timestamp: '2026-01-01T00:00:00Z', value: String(value) }] });
  });
  await cluster.apply([adapter, ...apiServices].join('\n---'));
  const service = 'describedObject: { apiVersion: v1, kind: Service, name: adapter }';
  const target = 'target: { type: AverageValue, averageValue: 10 }';
  const hits = `{ type: Object, object: { metric: { name: hits }, ${service}, ${target} } }`;
  const queue = `{ type: External, external: { metric: { name: queue }, ${target} } }`;
  await cluster.apply(workload('worker', `${hits}, ${queue}`));
  await settlesAt('worker', 6);
  for (const path of values.keys()) if (path.endsWith('hits')) values.set(path, 0);
  await settlesAt('worker', 4);

  const worker = { name: 'worker', namespace: 'default' };
  const setAll = (value: number) => {
    for (const path of values.keys()) values.set(path, value);
  };
  await cluster.client
    .resource(horizontalpodautoscalers)
    .patch(worker, { type: 'merge', body: { spec: { minReplicas: 0 } } });
  setAll(0);
  await settlesAt('worker', 0);
  setAll(20);
  await settlesAt('worker', 2);
  // A workload that its owner scales to zero stays there.
  await cluster.client.resource(deployments).patch(worker, { type: 'merge', body: { spec: { replicas: 0 } } });
  await cluster.sleep(120_000);
  expect((await cluster.client.resource(deployments).get(worker)).spec.replicas).toBe(0);
});
