import { getCondition } from '@trireme/api-machinery';
import type { Simulation } from '@trireme/cluster/node';
import { poddisruptionbudgets, pods } from '@trireme/cluster/resources';
import { isPodReady } from '@trireme/rules/pods';

/**
 * Evictions leave as many pods as the budget of a seed asks for. A pod that fails for another reason still counts, because the budget
 * may learn of that too late.
 */
export function checkBudgets({ eachChange, state }: Simulation): void {
  const serving = new Set<string | undefined>();
  eachChange('budgets-kept', pods, ({ object: pod, old }) => {
    const { name, uid, deletionTimestamp } = pod.metadata;
    if (isPodReady(pod) && !deletionTimestamp) serving.add(uid);
    const isEvicted = getCondition(pod.status?.conditions, 'DisruptionTarget')?.reason === 'EvictionByEvictionAPI';
    if (!isEvicted || !deletionTimestamp || !old || old.metadata.deletionTimestamp || !isPodReady(old)) return;
    serving.delete(uid);
    const needed = Number(state.list(poddisruptionbudgets)[0]?.spec.minAvailable ?? 0);
    if (serving.size < needed)
      throw new Error(`the eviction of ${name} leaves ${serving.size} pods; the budget needs ${needed}`);
  });
}
