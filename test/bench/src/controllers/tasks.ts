import type { ApiClient, ResourceClient, WatchEvent } from '@trireme/client';
import type { ApiObject } from '@trireme/schema';
import { configmaps, daemonsets, deployments, namespaces, pods, secrets } from '@trireme/schema/resources';
import { sendAll } from '../run/administrator.ts';

/** Work for the controllers on `count` objects. Only `run` is measured. */
export interface Task {
  /** 'pod', 'object' */
  readonly unit: string;
  prepare?(client: ApiClient, count: number): Promise<void>;
  run(client: ApiClient, count: number): Promise<void>;
  /** Throws if the cluster is not in the state that the controllers have reported. */
  check(client: ApiClient, count: number): Promise<void>;
}

const limitMs = 600_000;
const metadata = { name: 'web', namespace: 'default' };
const labels = { app: 'web' };
const podSpec = { containers: [{ name: 'web', image: 'example.com/web:1' }] };
const workload = { selector: { matchLabels: labels }, template: { metadata: { name: '', labels }, spec: podSpec } };

export const startDeployment: Task = {
  unit: 'pod',
  async run(client, replicas) {
    const resource = client.resource(deployments);
    const created = await resource.create({
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata,
      spec: { ...workload, replicas },
    });
    await watchUntil(resource, created, ({ object }) => object.status?.availableReplicas === replicas);
  },
  check: checkPods,
};

export const startDaemonSet: Task = {
  unit: 'pod',
  async run(client, nodes) {
    const resource = client.resource(daemonsets);
    const created = await resource.create({ apiVersion: 'apps/v1', kind: 'DaemonSet', metadata, spec: workload });
    await watchUntil(resource, created, ({ object }) => object.status?.numberAvailable === nodes);
  },
  check: checkPods,
};

const doomed = 'doomed';

/** The objects are ConfigMaps and Secrets of 1 KiB. */
export const deleteNamespace: Task = {
  unit: 'object',
  async prepare(client, count) {
    await client.resource(namespaces).create({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: doomed } });
    const data = { value: 'a'.repeat(1024) };
    await sendAll(count, (index) => {
      const object = { apiVersion: 'v1', metadata: { name: `object-${index}`, namespace: doomed }, data } as const;
      if (index % 2 === 0) return client.resource(configmaps).create({ ...object, kind: 'ConfigMap' });
      return client.resource(secrets).create({ ...object, kind: 'Secret' });
    });
  },
  async run(client) {
    const resource = client.resource(namespaces);
    const namespace = await resource.get({ name: doomed });
    await resource.delete({ name: doomed });
    await watchUntil(resource, namespace, ({ type }) => type === 'DELETED');
  },
  async check(client) {
    for (const ref of [configmaps, secrets]) {
      const { items } = await client.resource<ApiObject>(ref).list({ namespace: doomed });
      if (items.length > 0) throw new Error(`${items.length} ${ref.resource} have outlived their namespace`);
    }
  },
};

async function checkPods(client: ApiClient, count: number): Promise<void> {
  const { items } = await client.resource(pods).listAll({ namespace: metadata.namespace });
  const running = items.filter(({ status }) => status?.phase === 'Running').length;
  if (items.length !== count || running !== count) {
    throw new Error(`${running} of ${items.length} pods run, and there should be ${count}`);
  }
}

async function watchUntil<T extends ApiObject>(
  resource: ResourceClient<T>,
  { kind, metadata: { name, namespace, resourceVersion } }: T,
  isDone: (event: WatchEvent<T>) => boolean,
): Promise<void> {
  const signal = AbortSignal.timeout(limitMs);
  const events = resource.watch({ namespace, fieldSelector: `metadata.name=${name}`, resourceVersion, signal });
  for await (const event of events) if (isDone(event)) return;
  throw new Error(`wait for ${kind} ${name}: ${signal.aborted ? `not done in ${limitMs} ms` : 'the watch ended'}`);
}
