import { isAbsolute } from 'node:path';
import { shell } from './manifests.ts';

const script = `
const { readFileSync: read } = require("fs");
const answer = (_, response) => response.end(read("/pages/index.html"));
require("http").createServer(answer).listen(8080);
require("https").createServer({ cert: read("/tls/tls.crt"), key: read("/tls/tls.key") }, answer).listen(8443);`;

/**
 * A pod that serves index.html of a ConfigMap at port 8080, and with the certificate of a Secret at port 8443. Busybox has no TLS
 * server, so the pod mounts the Node.js of the tests and its libraries.
 */
export function tlsServerPod(secretName: string, configMapName: string): Readonly<Record<string, unknown>> {
  const { sharedObjects } = process.report.getReport() as { readonly sharedObjects: readonly string[] };
  const libraries = sharedObjects.filter((path) => isAbsolute(path) && !path.endsWith('.node'));
  const sources = [
    ['/tls', { secret: { secretName } }],
    ['/pages', { configMap: { name: configMapName } }],
    ['/bin/node', { hostPath: { path: process.execPath } }],
    ...libraries.map((path) => [path, { hostPath: { path } }] as const),
  ] as const;
  const volumeMounts = sources.map(([mountPath], index) => ({ name: `v${index}`, mountPath, readOnly: true }));
  const readinessProbe = { tcpSocket: { port: 8443 }, periodSeconds: 1 };
  return {
    volumes: sources.map(([, source], index) => ({ name: `v${index}`, ...source })),
    containers: [shell(`node -e '${script}'`, { volumeMounts, readinessProbe })],
  };
}
