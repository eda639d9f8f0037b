import { getCondition, StatusError, selectorOf, statusErrors, timeText } from '@trireme/api-machinery';
import { disruptionAllowedCondition, isPodReady, isPodTerminal, withAllowedDisruptions } from '@trireme/rules/pods';
import { poddisruptionbudgets } from '@trireme/schema/resources';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { PodDisruptionBudget } from '@trireme/schema/types/policy/v1';

/** The limit for evictions that the controller has not seen yet. */
const maxDisruptedPods = 2000;

/** The resource in upstream's errors for budgets. */
const budgetResource = { ...poddisruptionbudgets, resource: 'poddisruptionbudget' };

/** True for pods that serve nothing: terminal ones, those that have not started, and those being deleted. */
export function ignoresBudgets(pod: Pod): boolean {
  return isPodTerminal(pod) || pod.status?.phase === 'Pending' || pod.metadata.deletionTimestamp !== undefined;
}

/** The budgets that select the pod. All are from the pod's namespace. */
export function budgetsOf(pod: Pod, budgets: readonly PodDisruptionBudget[]): readonly PodDisruptionBudget[] {
  return budgets.filter(({ spec }) => selectorOf(spec.selector).matches(pod.metadata.labels));
}

/** True if evicting the pod spends no disruption: it is not ready, and the budget does not wait for it. */
export function isFreeToEvict(pod: Pod, { spec, status }: PodDisruptionBudget): boolean {
  if (isPodReady(pod)) return false;
  if (spec.unhealthyPodEvictionPolicy === 'AlwaysAllow') return true;
  const { currentHealthy = 0, desiredHealthy = 0 } = status ?? {};
  return desiredHealthy > 0 && currentHealthy >= desiredHealthy;
}

function refusal(cause: string, retryAfterSeconds?: number): StatusError {
  const message = "Cannot evict pod as it would violate the pod's disruption budget.";
  const { status } = statusErrors.tooManyRequests(message, retryAfterSeconds);
  const causes = [{ reason: 'DisruptionBudget', message: cause }];
  return new StatusError({ ...status, details: { ...status.details, causes } });
}

/** Tells the client to try again, because the budget's status may be outdated. */
export function budgetBusy(name: string): StatusError {
  return refusal(`The disruption budget ${name} is still being processed by the server.`, 10);
}

function whyExhausted({ metadata: { name }, status }: PodDisruptionBudget): string {
  const { currentHealthy = 0, desiredHealthy = 0, conditions } = status ?? {};
  const condition = getCondition(conditions, disruptionAllowedCondition);
  const message = condition?.status === 'False' ? condition.message : '';
  if (message && condition?.reason === 'SyncFailed') {
    return `The disruption budget ${name} does not allow evicting pods currently because it failed sync: ${message}`;
  }
  if (currentHealthy <= desiredHealthy) {
    return `The disruption budget ${name} needs ${desiredHealthy} healthy pods and has ${currentHealthy} currently`;
  }
  const reason = message ? ` (${condition?.reason}): ${message}` : '';
  return `The disruption budget ${name} does not allow evicting pods currently${reason}`;
}

/**
 * Spends one disruption of the budget for the pod. The controller counts the pod as unavailable from then on, although
 * it still sees it. Throws 429 if the budget allows no disruption.
 */
export function spendDisruption(budget: PodDisruptionBudget, podName: string, nowMs: number): PodDisruptionBudget {
  const { metadata, status = {} } = budget;
  const { observedGeneration = 0, disruptionsAllowed = 0, disruptedPods = {} } = status;
  const { name = '', generation = 0 } = metadata;
  if (observedGeneration < generation) throw budgetBusy(name);
  if (disruptionsAllowed < 0) {
    throw statusErrors.forbidden(budgetResource, name, 'pdb disruptions allowed is negative');
  }
  if (Object.keys(disruptedPods).length > maxDisruptedPods) {
    const message = 'DisruptedPods map too big - too many evictions not confirmed by PDB controller';
    throw statusErrors.forbidden(budgetResource, name, message);
  }
  if (disruptionsAllowed === 0) throw refusal(whyExhausted(budget));
  const nowIso = timeText(nowMs);
  const spent = { ...status, disruptedPods: { ...disruptedPods, [podName]: nowIso } };
  const left = disruptionsAllowed - 1;
  return {
    ...budget,
    status: left === 0 ? withAllowedDisruptions(spent, left, nowIso) : { ...spent, disruptionsAllowed: left },
  };
}
