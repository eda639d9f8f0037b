import { deployments, persistentvolumeclaims, pods } from '@trireme/schema/resources';
import { claim, deployment, pod, running, selector, withClaim } from '../objects.ts';

import type { Case } from './case.ts';

const held = { finalizers: ['example.com/backup'] };

export const deletionCases: Readonly<Record<string, Case>> = {
  'deleted claim in use': {
    objects: [pod({}, withClaim), claim()],
    deleted: persistentvolumeclaims,
    chain: 'InUse',
    says: 'pods still use it: web',
  },
  finalizer: {
    objects: [pod({}, {}, held)],
    deleted: pods,
    chain: 'Finalizer',
    says: 'example.com/backup was set by "cluster-from-code"',
  },
  'held dependents': {
    objects: [
      deployment(running(), { template: { metadata: { labels: selector.matchLabels, ...held }, spec: running() } }),
    ],
    deleted: deployments,
    chain: 'DependentsRemain > DependentsRemain > Finalizer',
    says: 'example.com/backup',
  },
};
