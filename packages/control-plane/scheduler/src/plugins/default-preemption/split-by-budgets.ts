import { selectorOf } from '@trireme/api-machinery';
import { getOwn } from '@trireme/base';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { PodDisruptionBudget } from '@trireme/schema/types/policy/v1';

export interface SplitPods {
  /** Their eviction would exceed a budget, if all pods before them were evicted too. */
  readonly violating: readonly Pod[];
  readonly allowed: readonly Pod[];
}

/** Keeps the order of the pods. */
export function splitByBudgets(pods: readonly Pod[], budgets: readonly PodDisruptionBudget[]): SplitPods {
  const namespaces = new Set(pods.map(({ metadata }) => metadata.namespace));
  const left = budgets
    .filter(({ metadata }) => namespaces.has(metadata.namespace))
    .map((budget) => ({
      budget,
      selector: selectorOf(budget.spec?.selector),
      disruptions: budget.status?.disruptionsAllowed ?? 0,
    }))
    .filter(({ selector }) => !selector.empty);
  const violating: Pod[] = [];
  const allowed: Pod[] = [];
  for (const pod of pods) {
    const { name, namespace, labels = {} } = pod.metadata;
    let violates = false;
    for (const each of left) {
      const { budget, selector } = each;
      if (budget.metadata.namespace !== namespace || Object.keys(labels).length === 0 || !selector.matches(labels))
        continue;
      // An eviction in progress is counted already.
      if (getOwn(budget.status?.disruptedPods, name ?? '') !== undefined) continue;
      each.disruptions -= 1;
      if (each.disruptions < 0) violates = true;
    }
    (violates ? violating : allowed).push(pod);
  }
  return { violating, allowed };
}
