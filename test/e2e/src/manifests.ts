type Fields = Readonly<Record<string, unknown>>;

/** A container of busybox. Its first process is a shell that ends on SIGTERM, which `sleep` and `httpd` would ignore. */
export function shell(script: string, more: Fields = {}): Fields {
  const command = ['sh', '-c', `trap exit TERM\n${script} & wait`];
  return { name: 'c', image: 'busybox:1.36', command, ...more };
}

export const idle = shell('sleep 3600');

/** A web server on port 8080 that is ready once it listens. The script fills /www, and /www/cgi-bin with `script`s. */
export function webServer(fill: string, more: Fields = {}): Fields {
  const prepare = `mkdir -p /www/cgi-bin\nscript() { printf '#!/bin/sh\\nprintf "Content-Type: text/plain\\\\r\\\\n\\\\r\\\\n"\\n%s\\n' "$2" > /www/cgi-bin/$1; chmod +x /www/cgi-bin/$1; }`;
  return shell(`${prepare}\n${fill}\nhttpd -f -p 8080 -h /www`, {
    ports: [{ name: 'http', containerPort: 8080 }],
    readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 1 },
    ...more,
  });
}

/** A workload whose pods have the label app=NAME. */
export function workload(
  kind: 'DaemonSet' | 'Deployment' | 'StatefulSet',
  name: string,
  pod: Fields,
  spec: Fields = {},
): Fields {
  const labels = { app: name };
  const template = { metadata: { labels }, spec: pod };
  return {
    apiVersion: 'apps/v1',
    kind,
    metadata: { name, labels },
    spec: { selector: { matchLabels: labels }, template, ...spec },
  };
}

/** A Service on port 80 for the web servers with the label app=NAME. */
export function service(name: string, spec: Fields = {}): Fields {
  const labels = { app: name };
  const ports = [{ port: 80, targetPort: 8080 }];
  return { apiVersion: 'v1', kind: 'Service', metadata: { name, labels }, spec: { selector: labels, ports, ...spec } };
}

/** A claim of the default class, or a template of claims. */
export function claim(name: string, spec: Fields = {}): Fields {
  const resources = { requests: { storage: '1Mi' } };
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name },
    spec: { accessModes: ['ReadWriteOnce'], resources, ...spec },
  };
}

/** A Gateway with one HTTP listener, and its HTTPRoute. */
export function gateway(name: string, port: number, rules: readonly Fields[]): readonly Fields[] {
  const common = { apiVersion: 'gateway.networking.k8s.io/v1', metadata: { name } };
  const listeners = [{ name: 'http', port, protocol: 'HTTP' }];
  return [
    { ...common, kind: 'Gateway', spec: { gatewayClassName: 'trireme', listeners } },
    { ...common, kind: 'HTTPRoute', spec: { parentRefs: [{ name }], rules } },
  ];
}
