import { registry } from './demo-images.ts';

interface App {
  readonly name: string;
  readonly namespace: string;
  readonly image: string;
  readonly replicas?: number;
  readonly memory?: string;
  readonly hasSidecar?: boolean;
  readonly envFrom?: readonly object[];
}

export function templateOf({ name, image, memory = '512Mi', hasSidecar, envFrom }: Omit<App, 'namespace'>) {
  const main = {
    name,
    image: `${registry}/${image}`,
    ports: [{ containerPort: 8080 }],
    envFrom,
    resources: { requests: { cpu: '100m', memory: '128Mi' }, limits: { cpu: '500m', memory } },
  };
  const sidecar = {
    name: 'proxy',
    image: `${registry}/proxy:1.31`,
    resources: { limits: { cpu: '100m', memory: '64Mi' } },
  };
  return { metadata: { labels: { app: name } }, spec: { containers: hasSidecar ? [main, sidecar] : [main] } };
}

export function workload(kind: 'Deployment' | 'StatefulSet' | 'DaemonSet', app: App) {
  const { name, namespace, replicas } = app;
  const spec = { replicas, selector: { matchLabels: { app: name } }, template: templateOf(app) };
  return { apiVersion: 'apps/v1', kind, metadata: { name, namespace, labels: { app: name, team: namespace } }, spec };
}

export const core = (kind: string, namespace: string | undefined, name: string, rest: object = {}) => ({
  apiVersion: 'v1',
  kind,
  metadata: { name, namespace },
  ...rest,
});

const service = (namespace: string, name: string) =>
  core('Service', namespace, name, { spec: { selector: { app: name }, ports: [{ port: 80, targetPort: 8080 }] } });

export const password = 'correct-horse-battery';
const checkoutEnv = [{ configMapRef: { name: 'checkout-settings' } }, { secretRef: { name: 'database' } }];
const route = (path: string, name: string) => ({
  path,
  pathType: 'Prefix',
  backend: { service: { name, port: { number: 80 } } },
});

/** The cluster at the start of the demo. */
export const firstObjects: readonly object[] = [
  ...['shop', 'payments', 'monitoring'].map((name) => core('Namespace', undefined, name)),
  core('ConfigMap', 'shop', 'checkout-settings', { data: { CURRENCY: 'EUR', FREE_SHIPPING_FROM: '50' } }),
  core('Secret', 'shop', 'database', { stringData: { PASSWORD: password } }),
  workload('Deployment', {
    name: 'storefront',
    namespace: 'shop',
    image: 'storefront:3.1.0',
    replicas: 3,
    hasSidecar: true,
  }),
  workload('Deployment', {
    name: 'checkout',
    namespace: 'shop',
    image: 'checkout:2.4.1',
    replicas: 3,
    envFrom: checkoutEnv,
  }),
  workload('Deployment', { name: 'catalog', namespace: 'shop', image: 'catalog:1.9.3', replicas: 2 }),
  workload('Deployment', { name: 'coupons', namespace: 'shop', image: 'catalog:1.9.3', replicas: 1 }),
  workload('StatefulSet', { name: 'postgres', namespace: 'shop', image: 'postgres:17.2', replicas: 2, memory: '2Gi' }),
  workload('StatefulSet', { name: 'redis', namespace: 'shop', image: 'redis:7.4', replicas: 1, memory: '256Mi' }),
  workload('Deployment', {
    name: 'gateway',
    namespace: 'payments',
    image: 'payments:5.0.2',
    replicas: 3,
    hasSidecar: true,
  }),
  workload('Deployment', { name: 'ledger', namespace: 'payments', image: 'payments:5.0.2', replicas: 2 }),
  workload('StatefulSet', {
    name: 'prometheus',
    namespace: 'monitoring',
    image: 'prometheus:3.1',
    replicas: 1,
    memory: '2Gi',
  }),
  workload('DaemonSet', {
    name: 'node-exporter',
    namespace: 'monitoring',
    image: 'node-exporter:1.8',
    memory: '128Mi',
  }),
  ...['storefront', 'checkout', 'catalog', 'postgres', 'redis'].map((name) => service('shop', name)),
  service('payments', 'gateway'),
  {
    ...core('Ingress', 'shop', 'shop'),
    apiVersion: 'networking.k8s.io/v1',
    spec: {
      rules: [{ host: 'shop.example', http: { paths: [route('/', 'storefront'), route('/checkout', 'checkout')] } }],
    },
  },
  {
    ...core('CronJob', 'payments', 'daily-report'),
    apiVersion: 'batch/v1',
    spec: {
      schedule: '0 */3 * * *',
      jobTemplate: {
        spec: {
          template: {
            spec: { restartPolicy: 'Never', containers: [{ name: 'report', image: `${registry}/report:1.2` }] },
          },
        },
      },
    },
  },
  {
    ...core('ClusterRoleBinding', undefined, 'viewers'),
    apiVersion: 'rbac.authorization.k8s.io/v1',
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'view' },
    subjects: [{ kind: 'User', name: 'viewer' }],
  },
  {
    ...core('RoleBinding', 'default', 'editors'),
    apiVersion: 'rbac.authorization.k8s.io/v1',
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'edit' },
    subjects: [{ kind: 'User', name: 'editor' }],
  },
];

/** Its Secret does not exist. */
export const refunds: readonly object[] = [
  workload('Deployment', {
    name: 'refunds',
    namespace: 'payments',
    image: 'payments:5.0.2',
    replicas: 2,
    envFrom: [{ secretRef: { name: 'bank-api' } }],
  }),
  service('payments', 'refunds'),
];
