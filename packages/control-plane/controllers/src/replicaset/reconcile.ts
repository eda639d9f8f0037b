import { selectorOf, withAnnotations } from '@trireme/api-machinery';
import { fencingAnnotation } from '@trireme/rules/nodes';
import { deployments, replicasets } from '@trireme/schema/resources';
import type { ReplicaSet } from '@trireme/schema/types/apps/v1';
import type { Controller } from '../controller.ts';
import { ownerOf, wantsFailover } from '../failover/wants-failover.ts';
import { createReplicaController } from '../replicas/reconcile.ts';

/** Keeps as many pods as each ReplicaSet asks for. */
export function createReplicaSetController(): Controller {
  const controller = createReplicaController<ReplicaSet>('replicaset', {
    ref: replicasets,
    selectorOf: ({ spec }) => selectorOf(spec.selector),
    withStatus: (set, status) => ({ ...set, status }),
    preparePod(pod, set, view) {
      const deployment = ownerOf(deployments, set, view);
      return deployment && wantsFailover(deployment) ? withAnnotations(pod, { [fencingAnnotation]: 'always' }) : pod;
    },
  });
  return { ...controller, reads: [...controller.reads, deployments] };
}
