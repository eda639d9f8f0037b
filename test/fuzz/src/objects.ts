import type { JsonObject } from '@trireme/base';

const labels = { app: 'web' };

/** Has each kind of merged field: lists with one key and with two, a set, maps, and values that are replaced as a whole. */
export const deployment: JsonObject = {
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'web', labels, finalizers: ['a', 'b'], creationTimestamp: '2026-01-02T03:04:05Z', generation: 2 },
  spec: {
    replicas: 2,
    selector: { matchLabels: labels },
    strategy: { type: 'RollingUpdate', rollingUpdate: { maxSurge: '25%', maxUnavailable: 1 } },
    template: {
      metadata: { labels },
      spec: {
        containers: [
          {
            name: 'web',
            args: ['-v'],
            env: [{ name: 'A', value: '1' }],
            ports: [{ containerPort: 80, protocol: 'TCP' }],
            resources: { limits: { cpu: '500m' } },
          },
          { name: 'logs', image: 'tail' },
        ],
        securityContext: { supplementalGroups: [1, 2] },
        volumes: [{ name: 'data', emptyDir: {} }],
      },
    },
  },
};
