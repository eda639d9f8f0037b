import type { JsonObject } from '@trireme/base';
import { formatYaml } from '@trireme/schema/yaml';
import { apiVersionOf, type Kind } from './kinds.ts';

const name = 'hello';
const labels = { app: name };
const containersFor = (script: string) => [
  { name, image: 'busybox', imagePullPolicy: 'IfNotPresent', command: ['sh', '-c', script] },
];
const workload = {
  selector: { matchLabels: labels },
  template: { metadata: { labels }, spec: { containers: containersFor('while true; do date; sleep 5; done') } },
};
const job = { spec: { template: { spec: { restartPolicy: 'Never', containers: containersFor('date') } } } };
const path = { path: '/', pathType: 'Prefix', backend: { service: { name, port: { number: 80 } } } };
const route = { hostnames: ['hello.example'], rules: [{ backendRefs: [{ name, port: 80 }] }] };

const bodies = new Map<string, JsonObject>([
  ['statefulsets.apps', { spec: { serviceName: name, ...workload } }],
  ['daemonsets.apps', { spec: workload }],
  ['jobs.batch', job],
  ['cronjobs.batch', { spec: { schedule: '0 * * * *', jobTemplate: job } }],
  ['services', { spec: { selector: labels, ports: [{ port: 80, targetPort: 8080 }] } }],
  ['ingresses.networking.k8s.io', { spec: { rules: [{ host: 'hello.example', http: { paths: [path] } }] } }],
  ['httproutes.gateway.networking.k8s.io', { spec: { parentRefs: [{ name }], ...route } }],
  // Without a selector, it would close all pods of the namespace.
  [
    'networkpolicies.networking.k8s.io',
    { spec: { podSelector: workload.selector, ingress: [{ ports: [{ port: 8080 }] }] } },
  ],
  ['configmaps', { data: { key: 'value' } }],
  ['secrets', { stringData: { key: 'value' } }],
  ['persistentvolumeclaims', { spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } } }],
  ['namespaces', {}],
  ['serviceaccounts', {}],
]);

/** The text that the editor starts with: an example of the open list's kind, or else its head with a request to complete it. */
export function exampleOf(kind: Kind | undefined): string {
  const metadata = { name };
  if (!kind || ['pods', 'deployments.apps', 'nodes', 'events'].includes(kind.key))
    return formatYaml({ apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec: { replicas: 2, ...workload } });
  const body = bodies.get(kind.key);
  const text = formatYaml({ apiVersion: apiVersionOf(kind), kind: kind.kind, metadata, ...body });
  return body ? text : `${text}# Add its fields. To list them: kubectl explain ${kind.key}\n`;
}
