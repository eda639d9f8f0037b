import assert from 'node:assert/strict';
import { eventually } from '@trireme/programs';
import { request } from './request.ts';

/** A Deployment of one container, and a Service that sends port 80 to its port 8080. They name no namespace. */
export function serverOf(name: string, container: object, pod: object = {}): readonly object[] {
  const [metadata, labels] = [{ name }, { app: name }];
  const containers = [{ name, readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 1 }, ...container }];
  const template = { metadata: { labels }, spec: { terminationGracePeriodSeconds: 0, containers, ...pod } };
  return [
    { apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec: { selector: { matchLabels: labels }, template } },
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata,
      spec: { selector: labels, ports: [{ port: 80, targetPort: 8080 }] },
    },
  ];
}

/** A server that answers `/` with `page`. */
export function webServer(name: string, page: string): readonly object[] {
  return serverOf(name, {
    image: 'trireme.local/busybox',
    command: ['sh', '-c', 'mkdir /www; printf %s "$PAGE" >/www/index.html; exec httpd -f -p 8080 -h /www'],
    env: [{ name: 'PAGE', value: page }],
  });
}

/** An Ingress that sends all paths of `host` to the Service `name`. */
export function ingressOf(name: string, host: string, more: { annotations?: object; tls?: readonly object[] } = {}) {
  const paths = [{ path: '/', pathType: 'Prefix', backend: { service: { name, port: { number: 80 } } } }];
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'Ingress',
    metadata: { name, annotations: more.annotations },
    spec: { tls: more.tls, rules: [{ host, http: { paths } }] },
  };
}

/** A Gateway with the Secret `gateway`, and a route that sends all paths of `hostname` to the Service `name`. */
export function gatewayOf(name: string, hostname: string, annotations: object = {}): readonly object[] {
  const apiVersion = 'gateway.networking.k8s.io/v1';
  const listeners = [
    { name: 'http', port: 80, protocol: 'HTTP' },
    { name: 'https', port: 443, protocol: 'HTTPS', hostname, tls: { certificateRefs: [{ name: 'gateway' }] } },
  ];
  const route = { parentRefs: [{ name }], hostnames: [hostname], rules: [{ backendRefs: [{ name, port: 80 }] }] };
  return [
    { apiVersion, kind: 'Gateway', metadata: { name, annotations }, spec: { gatewayClassName: 'trireme', listeners } },
    { apiVersion, kind: 'HTTPRoute', metadata: { name }, spec: route },
  ];
}

export async function untilServed(page: string, ...target: Parameters<typeof request>): Promise<void> {
  await eventually(`get ${target[1]}`, async () => {
    const { status, body } = await request(...target);
    assert.deepEqual({ status, body }, { status: 200, body: page });
    return true;
  });
}
