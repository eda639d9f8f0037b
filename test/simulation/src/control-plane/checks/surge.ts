import type { Simulation } from '@trireme/cluster/node';
import { type appsv1, deployments, pods, replicasets } from '@trireme/cluster/resources';
import { isPodActive } from '@trireme/rules/pods';
import { controlledBy, ownerOf } from './controlled.ts';

type Scaled = appsv1.Deployment | appsv1.ReplicaSet;

/** A Deployment never grows its sets beyond its replicas and its surge, and a set never grows beyond its replicas. */
export function checkSurge({ eachChange, eachRequest, state }: Simulation): void {
  // A controller cannot know whether a write without an answer took effect, or still will. Each excuses one pod, or one set.
  const unanswered = { pods: 0, replicasets: 0 };
  eachRequest('within-surge', ({ verb, resource, subresource, status }) => {
    if (subresource || (status > 0 && status < 500)) return;
    if (resource === 'pods' && verb === 'create') unanswered.pods += 1;
    if (resource === 'replicasets' && verb !== 'list' && verb !== 'watch') unanswered.replicasets += 1;
  });
  const versions: Scaled[] = [];
  /** A controller may still act on each version since its observed generation. */
  const mostReplicas = ({ metadata, status }: Scaled): number => {
    const since = status?.observedGeneration ?? 0;
    const seen = versions.filter(
      ({ metadata: { uid, generation = 0 } }) => uid === metadata.uid && generation >= since,
    );
    return Math.max(...seen.map(({ spec }) => spec.replicas ?? 0));
  };
  eachChange('within-surge', deployments, ({ object }) => versions.push(object));
  eachChange('within-surge', replicasets, ({ type, object: set, old }) => {
    versions.push(set);
    const owner = ownerOf(state, deployments, set);
    if (!owner || type === 'deleted' || (set.spec.replicas ?? 0) <= (old?.spec.replicas ?? 0)) return;
    const total = controlledBy(state, replicasets, owner).reduce((sum, { spec }) => sum + (spec.replicas ?? 0), 0);
    const limit =
      mostReplicas(owner) * (1 + unanswered.replicasets) + Number(owner.spec.strategy?.rollingUpdate?.maxSurge ?? 0);
    if (total > limit)
      throw new Error(`the sets of ${owner.metadata.name} ask for ${total} pods; the limit is ${limit}`);
  });

  eachChange('within-surge', pods, ({ type, object }) => {
    const set = type === 'created' && ownerOf(state, replicasets, object);
    if (!set) return;
    const count = controlledBy(state, pods, set).filter(isPodActive).length;
    const limit = mostReplicas(set) + unanswered.pods;
    if (count > limit) throw new Error(`ReplicaSet ${set.metadata.name} has ${count} pods; the limit is ${limit}`);
  });
}
