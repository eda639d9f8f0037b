import { setCondition } from '@trireme/api-machinery';
import type { Condition } from '@trireme/schema/types/meta/v1';
import type { PodDisruptionBudgetStatus } from '@trireme/schema/types/policy/v1';

/** The condition that tells whether a PodDisruptionBudget allows evictions. */
export const disruptionAllowedCondition = 'DisruptionAllowed';

/** Sets how many pods may be evicted, and the condition that reports it. */
export function withAllowedDisruptions(
  status: PodDisruptionBudgetStatus,
  disruptionsAllowed: number,
  nowIso: string,
): PodDisruptionBudgetStatus {
  const isAllowed = disruptionsAllowed > 0;
  const condition: Omit<Condition, 'lastTransitionTime'> = {
    type: disruptionAllowedCondition,
    status: isAllowed ? 'True' : 'False',
    reason: isAllowed ? 'SufficientPods' : 'InsufficientPods',
    message: '',
    observedGeneration: status.observedGeneration,
  };
  const conditions = setCondition(status.conditions, condition as Condition, nowIso);
  return { ...status, disruptionsAllowed, conditions };
}
