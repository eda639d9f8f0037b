import assert from 'node:assert/strict';
import { eventually } from '@trireme/programs';
import { request } from './request.ts';

/** A Deployment and a Service on port 80 that answer `/` with `page`. They name no namespace. */
export function webServer(name: string, page: string): readonly object[] {
  const labels = { app: name };
  const container = {
    name: 'web',
    image: 'trireme.local/busybox',
    command: ['sh', '-c', 'mkdir /www; printf %s "$PAGE" >/www/index.html; exec httpd -f -p 8080 -h /www'],
    env: [{ name: 'PAGE', value: page }],
    readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 1 },
  };
  const template = { metadata: { labels }, spec: { terminationGracePeriodSeconds: 0, containers: [container] } };
  return [
    {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { name },
      spec: { selector: { matchLabels: labels }, template },
    },
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name },
      spec: { selector: labels, ports: [{ port: 80, targetPort: 8080 }] },
    },
  ];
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

export async function untilServed(page: string, ...target: Parameters<typeof request>): Promise<void> {
  await eventually(`get ${target[1]}`, 0, async () => {
    const { status, body } = await request(...target);
    assert.deepEqual({ status, body }, { status: 200, body: page });
    return true;
  });
}
