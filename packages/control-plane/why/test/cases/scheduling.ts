import { deployment, job, onSsd, pod, running, selector, workload } from '../objects.ts';

import type { Case } from './case.ts';

const apart = {
  requiredDuringSchedulingIgnoredDuringExecution: [{ labelSelector: selector, topologyKey: 'kubernetes.io/hostname' }],
};

export const schedulingCases: Readonly<Record<string, Case>> = {
  'too little cpu': {
    objects: [pod({ resources: { requests: { cpu: '9' } } })],
    chain: 'Unschedulable',
    says: 'Insufficient cpu: needs 9, 7.9 of 8 free',
  },
  taint: {
    objects: [pod({}, { nodeSelector: { 'kubernetes.io/hostname': 'node-2' } })],
    chain: 'Unschedulable',
    says: 'Next: Add a toleration',
  },
  'node selector': { objects: [pod({}, onSsd)], chain: 'Unschedulable', says: 'lacks the label disk=ssd' },
  'host port': {
    objects: [deployment(running({ ports: [{ containerPort: 81, hostPort: 81 }] }), { replicas: 2 })],
    chain: 'PodsUnavailable > PodsUnavailable > Unschedulable',
    says: 'port 81 is used by the pod host-port/web-',
  },
  'anti affinity': {
    objects: [workload('ReplicaSet', running({}, { affinity: { podAntiAffinity: apart } }), { replicas: 2 })],
    chain: 'PodsUnavailable > Unschedulable',
    says: 'node-1  InterPodAffinity',
  },
  'no gpu': {
    objects: [pod({ resources: { limits: { 'nvidia.com/gpu': '1' } } })],
    chain: 'Unschedulable',
    says: 'nvidia.com/gpu: needs 1, 0 of 0 free',
  },
  'rollout against its own pods': {
    objects: [deployment(running({}, { affinity: { podAntiAffinity: apart } }))],
    later: [deployment(running({ image: 'web:2' }, { affinity: { podAntiAffinity: apart } }))],
    chain: 'RolloutBlocked',
    says: 'anti-affinity',
  },
  'spread over a tainted node': {
    objects: [
      deployment(
        running(
          {},
          {
            topologySpreadConstraints: [
              {
                maxSkew: 1,
                topologyKey: 'kubernetes.io/hostname',
                whenUnsatisfiable: 'DoNotSchedule',
                labelSelector: selector,
              },
            ],
          },
        ),
        { replicas: 2 },
      ),
    ],
    chain: 'PodsUnavailable > PodsUnavailable > Unschedulable > SpreadOverTaints',
    says: 'tolerates no node in node-2',
  },
  'daemons beside a taint': {
    objects: [workload('DaemonSet')],
    chain: 'NodesSkipped',
    says: 'node-2  TaintToleration  has the taint gpu=true:NoSchedule',
    state: 'ok',
  },
  'rollout without a free place': {
    objects: [deployment(running({ ports: [{ containerPort: 80, hostPort: 8099 }] }))],
    later: [deployment(running({ image: 'web:2', ports: [{ containerPort: 80, hostPort: 8099 }] }))],
    chain: 'RolloutBlocked',
    says: 'maxUnavailable',
  },
  'rollout that fits nowhere': {
    objects: [deployment()],
    later: [deployment(running({}, onSsd))],
    chain: 'RollingOut > PodsUnavailable > Unschedulable',
    says: 'lacks the label disk=ssd',
  },
  'missing node in a template': {
    objects: [deployment(running({}, { nodeName: 'node1' }))],
    chain: 'PodsUnavailable > PodsUnavailable > NodeLost > NotFound',
    says: 'similar names: node-1',
  },
  'failed pod of a missing node': {
    objects: [job('web', { template: { spec: running({}, { nodeName: 'gone', restartPolicy: 'Never' }) } })],
    chain: 'JobFailed > NotFound',
    says: 'node/gone does not exist',
  },
  'scheduling gate': {
    objects: [pod({}, { schedulingGates: [{ name: 'queue' }] })],
    chain: 'SchedulingGated',
    says: 'queue',
    state: 'waiting',
  },
  'unknown scheduler': { objects: [pod({}, { schedulerName: 'other' })], chain: 'NoScheduler', says: '"other"' },
};
