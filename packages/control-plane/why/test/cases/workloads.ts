import { cronJob, deployment, job, type Manifest, object, onSsd, running, service, workload } from '../objects.ts';

import type { Case } from './case.ts';

const quota = (hard: object): Manifest => object('v1', 'ResourceQuota', { spec: { hard } });

export const workloadCases: Readonly<Record<string, Case>> = {
  'exceeded quota': {
    objects: [quota({ pods: '0' }), deployment(), service()],
    chain: 'NoEndpoints > PodsUnavailable > CreationRefused > QuotaExceeded',
    says: 'limited: pods=0',
  },
  'quota without requests': {
    objects: [quota({ cpu: '1' })],
    later: [job('web')],
    chain: 'CreationRefused > QuotaNeedsResources',
    says: 'must specify cpu',
  },
  'missing account': {
    objects: [workload('StatefulSet', running({}, { serviceAccountName: 'robot' }))],
    chain: 'CreationRefused > NotFound',
    says: 'kubectl create serviceaccount robot -n missing-account',
  },
  'missing priority': {
    objects: [job('web', { template: { spec: running({}, { restartPolicy: 'Never', priorityClassName: 'high' }) } })],
    chain: 'CreationRefused > NotFound',
    says: 'priorityclass/high',
  },
  'pod security': {
    objects: [
      object(
        'v1',
        'Namespace',
        {},
        { name: 'pod-security', labels: { 'pod-security.kubernetes.io/enforce': 'baseline' } },
      ),
      workload('DaemonSet', running({}, { hostNetwork: true })),
    ],
    chain: 'CreationRefused > PodSecurity',
    says: 'hostNetwork=true',
  },
  'webhook blocks itself': {
    objects: [
      service(),
      object('admissionregistration.k8s.io/v1', 'ValidatingWebhookConfiguration', {
        webhooks: [
          {
            name: 'pods.example.com',
            clientConfig: { service: { namespace: 'webhook-blocks-itself', name: 'web', port: 80 } },
            namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'webhook-blocks-itself' } },
            rules: [{ operations: ['CREATE'], apiGroups: [''], apiVersions: ['v1'], resources: ['pods'] }],
            sideEffects: 'None',
            admissionReviewVersions: ['v1'],
          },
        ],
      }),
    ],
    later: [deployment()],
    chain: 'PodsUnavailable > CreationRefused > NoEndpoints',
    says: 'blocks its own server',
  },
  'default limit above the quota': {
    objects: [
      object('v1', 'LimitRange', { spec: { limits: [{ type: 'Container', default: { cpu: '2' } }] } }),
      object('v1', 'ResourceQuota', { spec: { hard: { 'limits.cpu': '1' } } }),
    ],
    later: [deployment()],
    chain: 'PodsUnavailable > CreationRefused > QuotaExceeded',
    says: 'limits.cpu=2, the default of limitrange/',
  },
  'default limit below the request': {
    objects: [object('v1', 'LimitRange', { spec: { limits: [{ type: 'Container', default: { cpu: '100m' } }] } })],
    later: [deployment(running({ resources: { requests: { cpu: '200m' } } }))],
    chain: 'PodsUnavailable > CreationRefused > LimitRangeViolated',
    says: 'limitrange/web gives a default cpu limit of 100m',
  },
  'sidecar of a job': {
    objects: [
      job('web', {
        template: {
          spec: {
            restartPolicy: 'Never',
            containers: [
              { name: 'app', image: 'ends' },
              { name: 'proxy', image: 'web' },
            ],
          },
        },
      }),
    ],
    chain: 'Running > ContainerStillRuns',
    says: '"app" has completed, but "proxy" still runs',
    state: 'waiting',
  },
  'stuck rollout': {
    objects: [deployment()],
    later: [deployment(running({ image: 'typo' }), { progressDeadlineSeconds: 30 })],
    chain: 'ProgressDeadlineExceeded > PodsUnavailable > ImageNotFound',
    says: '1 available',
  },
  'paused rollout': {
    objects: [deployment(running(), { paused: true })],
    chain: 'Paused',
    says: 'kubectl rollout resume deployment/web',
    state: 'waiting',
  },
  'repaired stateful set': {
    objects: [workload('StatefulSet', running({ image: 'typo' }))],
    later: [workload('StatefulSet')],
    chain: 'PodsUnavailable > ImageNotFound',
    says: 'delete them',
  },
  'update on delete': {
    objects: [workload('DaemonSet')],
    later: [workload('DaemonSet', running({ image: 'web:2' }), { updateStrategy: { type: 'OnDelete' } })],
    chain: 'UpdateHeld',
    says: '1 pod with an earlier template',
    state: 'waiting',
  },
  'daemons without nodes': {
    objects: [workload('DaemonSet', running({}, onSsd))],
    chain: 'NoMatchingNodes',
    says: 'disk=ssd',
  },
  'job deadline': { objects: [job('web', { activeDeadlineSeconds: 5 })], chain: 'DeadlineExceeded', says: '5 s' },
  'simulated job': { objects: [job('web')], chain: 'Running', says: 'its node is simulated', state: 'waiting' },
  'suspended job': {
    objects: [job('web', { suspend: true })],
    chain: 'Suspended',
    says: `-p '{"spec":{"suspend":false}}'`,
    state: 'waiting',
  },
  'failing cron job': {
    objects: [cronJob('crashes')],
    chain: 'LastRunIncomplete > JobFailed > Crashed',
    says: 'cannot reach the database',
  },
  'blocked cron job': {
    objects: [cronJob('web', { concurrencyPolicy: 'Forbid' })],
    chain: 'RunBlocked > Running',
    says: 'Next: Wait for the Job',
    state: 'waiting',
  },
  'impossible schedule': {
    objects: [cronJob('web', { schedule: '0 0 30 2 *' })],
    chain: 'NeverDue',
    says: '0 0 30 2 *',
  },
};
