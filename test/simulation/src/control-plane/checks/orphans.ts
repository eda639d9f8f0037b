import { hasFinalizer } from '@trireme/api-machinery';
import type { Simulation } from '@trireme/cluster/node';
import { deployments, replicasets } from '@trireme/cluster/resources';
import { controlledBy } from './controlled.ts';

/** A deletion with the policy Orphan releases all dependents that existed when it began. Otherwise they would be collected. */
export function checkOrphans({ eachChange, state }: Simulation): void {
  let spared: readonly (string | undefined)[] = [];
  eachChange('orphans-kept', deployments, ({ type, object, old }) => {
    if (!hasFinalizer(object, 'orphan')) return;
    const sets = controlledBy(state, replicasets, object);
    if (old && !hasFinalizer(old, 'orphan')) spared = sets.map(({ metadata }) => metadata.uid);
    const lost = type === 'deleted' && sets.find(({ metadata }) => spared.includes(metadata.uid));
    if (lost) throw new Error(`ReplicaSet ${lost.metadata.name} still belongs to a Deployment that has orphaned it`);
  });
}
