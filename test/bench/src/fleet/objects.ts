/** Has a block for each of 32,768 nodes. */
export const podRange = '10.128.0.0/9';
export const replicas = 50;
const image = 'example/app:1';

export const addressOf = (node: number, host: number): string => `10.${128 + (node >> 8)}.${node & 255}.${host}`;
export const microTime = (): string => new Date().toISOString().replace('Z', '000Z');
const time = (): string => new Date().toISOString().replace(/\.\d+/, '');

export const readyConditions = () => [
  { type: 'Ready', status: 'True', lastHeartbeatTime: time(), lastTransitionTime: time() },
];

export function nodeOf(name: string, index: number): object {
  const room = { cpu: '16', memory: '64Gi', pods: '110' };
  return {
    ...{ apiVersion: 'v1', kind: 'Node' },
    metadata: { name, labels: { 'kubernetes.io/hostname': name, 'kubernetes.io/os': 'linux' } },
    spec: { podCIDR: `${addressOf(index, 0)}/24` },
    status: { capacity: room, allocatable: room, conditions: readyConditions() },
  };
}

export const leaseOf = (name: string): object => ({
  ...{ apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', metadata: { name } },
  spec: { holderIdentity: name, leaseDurationSeconds: 40, renewTime: microTime() },
});

export function runningStatus(ip: string): object {
  const startTime = time();
  const state = { running: { startedAt: startTime } };
  return {
    ...{ phase: 'Running', podIP: ip, podIPs: [{ ip }], startTime },
    conditions: ['Ready', 'ContainersReady'].map((type) => ({ type, status: 'True', lastTransitionTime: startTime })),
    containerStatuses: [{ name: 'app', image, imageID: '', ready: true, started: true, restartCount: 0, state }],
  };
}

export function appOf(index: number, pods: number): { readonly service: object; readonly deployment: object } {
  const labels = { app: String(index) };
  const metadata = { name: `app-${index}`, labels };
  const containers = [{ name: 'app', image, resources: { requests: { cpu: '100m', memory: '128Mi' } } }];
  return {
    service: { apiVersion: 'v1', kind: 'Service', metadata, spec: { selector: labels, ports: [{ port: 80 }] } },
    deployment: {
      ...{ apiVersion: 'apps/v1', kind: 'Deployment', metadata },
      spec: {
        replicas: pods,
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: { containers } },
      },
    },
  };
}

const rbac = 'rbac.authorization.k8s.io';

/** One connection stands for a node's kubelet and its proxy, and only a proxy may watch EndpointSlices. */
export const proxyBinding = {
  ...{ apiVersion: `${rbac}/v1`, kind: 'ClusterRoleBinding', metadata: { name: 'fleet' } },
  roleRef: { apiGroup: rbac, kind: 'ClusterRole', name: 'system:node-proxier' },
  subjects: [{ apiGroup: rbac, kind: 'Group', name: 'system:nodes' }],
};
