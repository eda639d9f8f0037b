import { deployment, object, running, workload } from '../objects.ts';

import type { Case } from './case.ts';

const autoscaler = object('autoscaling/v2', 'HorizontalPodAutoscaler', {
  spec: { scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' }, maxReplicas: 1 },
});

export const autoscalingCases: Readonly<Record<string, Case>> = {
  'autoscaler without target': {
    objects: [autoscaler],
    chain: 'CannotScale > NotFound',
    says: 'deployment/web does not exist',
  },
  'autoscaler with the wrong kind': {
    objects: [workload('StatefulSet'), autoscaler],
    chain: 'CannotScale > NotFound',
    says: 'Correct the kind in spec.scaleTargetRef if you mean the StatefulSet',
  },
  'autoscaler without requests': { objects: [deployment(), autoscaler], chain: 'RequestMissing', says: 'requests.cpu' },
  'autoscaler at its maximum': {
    objects: [deployment(running({ image: 'busy', resources: { requests: { cpu: '100m' } } })), autoscaler],
    chain: 'AtMaximum',
    says: 'maxReplicas',
    state: 'waiting',
  },
};
