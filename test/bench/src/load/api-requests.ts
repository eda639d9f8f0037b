import { type ApiLoopWorkload, benchNamespace } from './api-jobs.ts';
import type { Endpoint } from './connection.ts';
import { createRequestTemplate, type Template } from './template.ts';

/** A request of the Kubernetes API, with the positions of the digits that change from call to call. */
export interface ApiRequest {
  readonly template: Template;
  /** Positions of the object's number, relative to the message. */
  readonly numbersAt: readonly number[];
  /** Positions of a number that grows with each call, so that every write changes something. */
  readonly ticksAt: readonly number[];
}

export type ApiOperation = Exclude<ApiLoopWorkload, `list-${string}`> | 'create-config-map';

const zeros = '00000000';
const tick = `tick-${zeros}`;
export const apiNamePrefix = 'object-';
const name = `${apiNamePrefix}${zeros}`;
const json = 'application/json';

/** What client-go sends with every request. */
export const clientHeaders = { 'user-agent': 'bench', 'accept-encoding': 'gzip' } as const;

export const listHeaders = {
  'list-json': json,
  'list-protobuf': 'application/vnd.kubernetes.protobuf',
  'list-table': `${json};as=Table;v=v1;g=meta.k8s.io`,
  'list-paged': json,
} as const;

/** `prefix` replaces the first letters of the names, so that each measurement has its own objects. */
export function apiRequest(operation: ApiOperation, endpoint: Endpoint, prefix = apiNamePrefix): ApiRequest {
  const own = name.replace(apiNamePrefix, prefix);
  const pods = `/api/v1/namespaces/${benchNamespace}/pods`;
  const request = {
    create: { method: 'POST', path: pods, type: json, body: podOf(own) },
    'create-config-map': {
      method: 'POST',
      path: `/api/v1/namespaces/${benchNamespace}/configmaps`,
      type: json,
      body: { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: own }, data: { text: 'x'.repeat(1000) } },
    },
    get: { method: 'GET', path: `${pods}/${own}`, type: undefined, body: undefined },
    'merge-patch': {
      method: 'PATCH',
      path: `${pods}/${own}`,
      type: 'application/merge-patch+json',
      body: { metadata: { annotations: { tick } } },
    },
    apply: {
      method: 'PATCH',
      path: `${pods}/${own}?fieldManager=bench-apply&force=true`,
      type: 'application/apply-patch+yaml',
      body: podOf(own),
    },
    delete: { method: 'DELETE', path: `${pods}/${own}`, type: undefined, body: undefined },
  }[operation];
  const template = createRequestTemplate({
    ...originOf(endpoint),
    method: request.method,
    path: request.path,
    headers: { accept: json, ...clientHeaders, ...(request.type && { 'content-type': request.type }) },
    body: request.body && Buffer.from(JSON.stringify(request.body)),
  });
  return { template, numbersAt: digitsAfter(template, prefix), ticksAt: digitsAfter(template, 'tick-') };
}

export function originOf({ host, port, tls }: Endpoint): {
  readonly authority: string;
  readonly scheme: 'http' | 'https';
} {
  return { authority: `${host}:${port}`, scheme: tls ? 'https' : 'http' };
}

function digitsAfter({ bytes, messageAt }: Template, mark: string): number[] {
  const found: number[] = [];
  for (let at = bytes.indexOf(mark + zeros); at >= 0; at = bytes.indexOf(mark + zeros, at + 1))
    found.push(at + mark.length - messageAt);
  return found;
}

/** A pod like those of a Deployment. With defaults and managedFields it takes about 7 kB. */
export function podOf(podName: string, ticks = 0): object {
  const probe = (port: number): object => ({ httpGet: { path: '/healthz', port }, periodSeconds: 5 });
  const container = (containerName: string, port: number): object => ({
    name: containerName,
    image: `registry.example/team/${containerName}:v1.4.2`,
    env: ['LOG_LEVEL', 'REGION', 'DATABASE_HOST', 'CACHE_HOST'].map((variable) => ({ name: variable, value: 'main' })),
    ports: [{ name: `http-${port}`, containerPort: port }],
    resources: { requests: { cpu: '100m', memory: '128Mi' }, limits: { memory: '256Mi' } },
    livenessProbe: probe(port),
    readinessProbe: probe(port),
    volumeMounts: [{ name: 'config', mountPath: '/etc/app' }],
  });
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name: podName,
      labels: { app: 'shop', tier: 'backend', 'pod-template-hash': '7d9c5b8f6d' },
      annotations: { tick: `tick-${String(ticks).padStart(zeros.length, '0')}`, 'example.com/owner': 'team-shop' },
    },
    spec: {
      containers: [container('shop', 8080), container('proxy', 8081)],
      volumes: [{ name: 'config', configMap: { name: 'shop-config' } }],
      tolerations: [{ key: 'dedicated', operator: 'Equal', value: 'shop', effect: 'NoSchedule' }],
      automountServiceAccountToken: false,
      schedulerName: 'none',
    },
  };
}
