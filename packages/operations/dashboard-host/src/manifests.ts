import { hash } from 'node:crypto';
import { dashboardImage, dashboardImageRoot } from '@trireme/rules/nodes';
import type { ApiObject } from '@trireme/schema';
import type { Deployment } from '@trireme/schema/types/apps/v1';
import type { Namespace, Secret, Service } from '@trireme/schema/types/core/v1';
import type { Ingress } from '@trireme/schema/types/networking/v1';
import type { OpenIdOptions } from './openid.ts';
import type { ServeOptions } from './serve-dashboard.ts';

export interface ExposeOptions {
  readonly cluster: string;
  /** The host of the Ingress. Absent: no Ingress. */
  readonly host?: string | undefined;
  /** A Secret in the dashboard's namespace. Absent: a self-signed certificate. */
  readonly tlsSecret?: string | undefined;
  readonly openId?: OpenIdOptions | undefined;
}

export const dashboardNamespace = 'trireme-dashboard';
const name = 'dashboard';
const labels = { 'app.kubernetes.io/name': dashboardNamespace };
const metadata = { name, namespace: dashboardNamespace, labels };
const port = 8080;

/** The path of the dashboard at the API server, and so at `kubectl proxy`. */
export const proxyPath = `/api/v1/namespaces/${dashboardNamespace}/services/${name}/proxy/`;

/** The objects that serve the dashboard inside a cluster. They grant no permissions. */
export function dashboardManifests({ cluster, host, tlsSecret, openId }: ExposeOptions): readonly ApiObject[] {
  const listen = { host: '', port };
  const settings: ServeOptions = {
    cluster,
    server: 'https://kubernetes.default.svc',
    caFile: '/cluster/ca.crt',
    listen,
    openId,
  };
  const text = JSON.stringify(settings);
  const namespace: Namespace = {
    apiVersion: 'v1',
    kind: 'Namespace',
    metadata: { name: dashboardNamespace, labels: { ...labels, 'pod-security.kubernetes.io/enforce': 'restricted' } },
  };
  const secret: Secret = { apiVersion: 'v1', kind: 'Secret', metadata, stringData: { 'settings.json': text } };
  const service: Service = {
    apiVersion: 'v1',
    kind: 'Service',
    metadata,
    spec: { selector: labels, ports: [{ port: 80, targetPort: port }] },
  };
  return [
    namespace,
    secret,
    deploymentOf(hash('sha256', text)),
    service,
    ...(host ? [ingressOf(host, tlsSecret)] : []),
  ];
}

/** `settingsHash` starts a new pod when the settings change. */
function deploymentOf(settingsHash: string): Deployment {
  const container = {
    name,
    image: dashboardImage,
    // A new pod gets the present release of its node.
    imagePullPolicy: 'Always',
    args: ['dashboard', 'serve', '/settings/settings.json'],
    env: [
      { name: 'TRIREME_ROOT', value: dashboardImageRoot },
      { name: 'HOME', value: '/' },
    ],
    ports: [{ containerPort: port }],
    readinessProbe: { httpGet: { path: '/session', port }, periodSeconds: 5, timeoutSeconds: 5 },
    // The trial of a drain holds a copy of the cluster.
    resources: { requests: { cpu: '10m', memory: '96Mi' }, limits: { memory: '1Gi' } },
    securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: ['ALL'] } },
    volumeMounts: [
      { name: 'settings', mountPath: '/settings' },
      { name: 'cluster', mountPath: '/cluster' },
    ],
  } as const;
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata,
    spec: {
      selector: { matchLabels: labels },
      template: {
        metadata: { name, labels, annotations: { 'trireme.dev/settings': settingsHash.slice(0, 8) } },
        spec: {
          automountServiceAccountToken: false,
          securityContext: {
            runAsNonRoot: true,
            runAsUser: 65_534,
            runAsGroup: 65_534,
            seccompProfile: { type: 'RuntimeDefault' },
          },
          containers: [container],
          volumes: [
            { name: 'settings', secret: { secretName: name } },
            { name: 'cluster', configMap: { name: 'kube-root-ca.crt' } },
          ],
        },
      },
    },
  };
}

/** Always with TLS, because users send their tokens. */
function ingressOf(host: string, tlsSecret: string | undefined): Ingress {
  const path = { path: '/', pathType: 'Prefix', backend: { service: { name, port: { number: 80 } } } } as const;
  const tls = { hosts: [host], ...(tlsSecret && { secretName: tlsSecret }) };
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'Ingress',
    metadata,
    spec: { tls: [tls], rules: [{ host, http: { paths: [path] } }] },
  };
}
