import { afterAll, beforeAll, describe, it } from 'vitest';
import { shell, webServer } from './manifests.ts';
import { clusterName, mustKubectl, startTrireme } from './run.ts';
import { inNamespace } from './space.ts';

const space = inNamespace('why');
const script = (text: string, more: object = {}) => shell('', { command: ['sh', '-c', text], ...more });

/** Failures whose evidence comes from a real runtime and kernel: the pod's name, its container, and the answer. */
const failures: readonly (readonly [string, object, RegExp])[] = [
  [
    'image',
    shell('', { image: '127.0.0.1:9/shop/web:1' }),
    /cannot get the image .*Next: Check the name of the registry/s,
  ],
  ['command', shell('', { command: ['serve'] }), /the image busybox:1.36 has no program "serve"/],
  ['crash', script('echo no database; exit 3'), /exited with code 3.*log: no database/s],
  [
    'memory',
    script('sleep 1; exec tail /dev/zero', { resources: { limits: { memory: '24Mi' } } }),
    /ran out of memory .* limit of 24Mi/,
  ],
  [
    'volume',
    script('cat /dev/zero > /data/file', { volumeMounts: [{ name: 'data', mountPath: '/data' }] }),
    /has no space left to write/,
  ],
  [
    'readiness',
    webServer('', { readinessProbe: { httpGet: { path: '/health', port: 8080 }, periodSeconds: 1 } }),
    /fails the readiness probe.*GET \/health on port 8080.*404/s,
  ],
  [
    'mount',
    shell('sleep 3600', { volumeMounts: [{ name: 'data', mountPath: '/bin' }] }),
    /mounts the volume "data" over \/bin/,
  ],
  [
    'loopback',
    script('exec httpd -f -p 127.0.0.1:8080', { readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 1 } }),
    /listens on port 8080 only at 127.0.0.1/,
  ],
  [
    'port',
    webServer('', { readinessProbe: { tcpSocket: { port: 81 }, periodSeconds: 1 } }),
    /does not listen on port 81\/TCP\n.*it listens on: 8080\/TCP/,
  ],
  [
    'liveness',
    shell('sleep 3600', { livenessProbe: { tcpSocket: { port: 81 }, periodSeconds: 1, failureThreshold: 1 } }),
    /fails the liveness probe.*refused/s,
  ],
];

describe.skipIf(process.env.E2E_SKIP)('why on real containers', () => {
  beforeAll(async () => {
    const volumes = [{ name: 'data', emptyDir: { medium: 'Memory', sizeLimit: '1Mi' } }];
    await mustKubectl(['create', 'namespace', space.namespace]);
    await space.until('create', 'serviceaccount/default');
    await space.apply(
      ...failures.map(([name, container]) => ({
        apiVersion: 'v1',
        kind: 'Pod',
        metadata: { name },
        spec: { containers: [container], volumes, terminationGracePeriodSeconds: 1 },
      })),
    );
  });
  afterAll(() => mustKubectl(['delete', 'namespace', space.namespace, '--wait=false']));

  it.concurrent.for(failures)('names the cause: %s', async ([name, , answer], { onTestFinished, task }) => {
    const watch = startTrireme(['why', `pod/${name}`, '-n', space.namespace, '--watch', '--name', clusterName]);
    onTestFinished(async () => {
      const { stdout } = await watch.stop();
      if (task.result?.state === 'fail' || process.env.TRIREME_VERBOSE) console.log(stdout);
    });
    await watch.printed(answer);
  });
});
