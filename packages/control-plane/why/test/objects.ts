import type { Finding, SimulatedCluster } from '@trireme/cluster/node';
import { formatJson } from '@trireme/schema';

type Fields = Readonly<Record<string, unknown>>;
export type Manifest = Fields & { readonly metadata: Fields };

/** Objects are named "web" and have the label app=web, unless `metadata` differs. */
export function object(apiVersion: string, kind: string, fields: Fields = {}, metadata: Fields = {}): Manifest {
  return { apiVersion, kind, metadata: { name: 'web', labels, ...metadata }, ...fields };
}

const labels = { app: 'web' };
export const selector = { matchLabels: labels };

/** The specification of a pod with one container. */
export const running = (container: Fields = {}, spec: Fields = {}): Fields => ({
  containers: [{ name: 'app', image: 'web', ...container }],
  ...spec,
});

export const pod = (container: Fields = {}, spec: Fields = {}, metadata: Fields = {}): Manifest =>
  object('v1', 'Pod', { spec: running(container, spec) }, metadata);

export const workload = (kind: string, podSpec = running(), spec: Fields = {}): Manifest =>
  object('apps/v1', kind, { spec: { selector, template: { metadata: { labels }, spec: podSpec }, ...spec } });

export const deployment = (podSpec = running(), spec: Fields = {}): Manifest => workload('Deployment', podSpec, spec);

export const job = (image: string, spec: Fields = {}): Manifest =>
  object('batch/v1', 'Job', {
    spec: { backoffLimit: 0, template: { spec: running({ image }, { restartPolicy: 'Never' }) }, ...spec },
  });

export const cronJob = (image: string, spec: Fields = {}): Manifest =>
  object('batch/v1', 'CronJob', { spec: { schedule: '@every 40s', jobTemplate: { spec: job(image).spec }, ...spec } });

export const service = (spec: Fields = {}): Manifest =>
  object('v1', 'Service', { spec: { selector: labels, ports: [{ port: 80 }], ...spec } });

export const claim = (spec: Fields = {}): Manifest =>
  object('v1', 'PersistentVolumeClaim', {
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '2Gi' } }, ...spec },
  });

export const ingress = (spec: Fields = {}): Manifest =>
  object('networking.k8s.io/v1', 'Ingress', {
    spec: { defaultBackend: { service: { name: 'web', port: { number: 80 } } }, ...spec },
  });

/** The part of an Ingress's specification that sends one host to a Service. */
export const atHost = (host: string, name = 'web'): Fields => ({
  defaultBackend: undefined,
  rules: [
    {
      host,
      http: { paths: [{ path: '/', pathType: 'Prefix', backend: { service: { name, port: { number: 80 } } } }] },
    },
  ],
});

export const needsPassword = {
  env: [{ name: 'PASSWORD', valueFrom: { secretKeyRef: { name: 'db', key: 'password' } } }],
};

export async function applyIn(
  cluster: SimulatedCluster,
  namespace: string,
  objects: readonly Manifest[],
): Promise<void> {
  const items = objects.map((each) =>
    each.kind === 'Node' || each.kind === 'Namespace' ? each : { ...each, metadata: { ...each.metadata, namespace } },
  );
  await cluster.apply(formatJson({ kind: 'List', items }));
}

/** 'PodsUnavailable > Crashed'. Several causes are joined with '+'. */
export function chainOf({ reason, causes = [] }: Finding): string {
  return causes.length === 0 ? reason : `${reason} > ${causes.map(chainOf).join(' + ')}`;
}

export const withClaim = { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'web' } }] };
export const onSsd = { nodeSelector: { disk: 'ssd' } };

export const policy = (spec: Fields = {}): Manifest =>
  object('networking.k8s.io/v1', 'NetworkPolicy', { spec: { podSelector: {}, ...spec } });

/** The same object under another name, with the label app=NAME. */
export const renamed = (name: string, manifest: Manifest): Manifest =>
  JSON.parse(JSON.stringify(manifest).replace(/"(name|app)":"web"/g, `"$1":"${name}"`));
