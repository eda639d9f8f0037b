import { formatLabelSelector, selectorOf } from '@trireme/api-machinery';
import { counted } from '@trireme/base';
import { poddisruptionbudgets } from '@trireme/schema/resources';
import type { PodDisruptionBudget } from '@trireme/schema/types/policy/v1';
import { type Finding, failing, ok, waiting } from '../finding.ts';
import { statusSigns } from '../general/status-signs.ts';
import type { Inquiry } from '../inquiry.ts';
import { nearLabels } from '../near-labels.ts';
import { followPods } from '../pod/pod-status.ts';
import { list, type Reading } from '../reads.ts';
import { kubectlOn, present, titleOf } from '../wording.ts';
import { selectedPods, unobserved } from '../workloads/owned.ts';

export function* explainBudget(budget: PodDisruptionBudget, inquiry: Inquiry): Reading<Finding> {
  const { namespace, name } = budget.metadata;
  const { disruptionsAllowed = 0, desiredHealthy = 0, currentHealthy = 0, expectedPods = 0 } = budget.status ?? {};
  const stale = unobserved(budget, budget.status?.observedGeneration);
  if (stale) return stale;
  const selected = yield* selectedPods(budget);
  const command = kubectlOn(budget, 'edit');
  if (selected.length === 0 && expectedPods === 0) {
    return waiting(
      budget,
      'SelectorMatchesNothing',
      `protects nothing: no pod has ${formatLabelSelector(budget.spec?.selector)}`,
      {
        details: yield* nearLabels(budget.spec?.selector?.matchLabels ?? {}, namespace),
        next: 'Correct spec.selector.',
        command,
      },
    );
  }
  const rival = (yield* list(poddisruptionbudgets, { namespace }))?.find(
    (other) =>
      other.metadata.name !== name &&
      selected.some((pod) => selectorOf(other.spec?.selector).matches(pod.metadata.labels)),
  );
  if (rival) {
    return failing(
      budget,
      'BudgetsOverlap',
      `shares pods with ${titleOf(rival)}, and a pod with two budgets cannot be evicted`,
      {
        next: 'Delete one of the budgets, or narrow its selector.',
      },
    );
  }
  if (disruptionsAllowed > 0)
    return ok(budget, 'DisruptionsAllowed', `allows ${counted(disruptionsAllowed, 'eviction')}`);
  const causes = desiredHealthy < expectedPods ? yield* followPods(selected, inquiry) : [];
  const message = `allows no eviction: it needs ${counted(desiredHealthy, 'healthy pod')} and has ${currentHealthy}`;
  return (desiredHealthy < expectedPods ? waiting : failing)(budget, 'BudgetExhausted', message, {
    details: present(statusSigns(budget).find(({ state }) => state === 'failing')?.evidence),
    causes,
    next: 'Add replicas, or relax minAvailable or maxUnavailable. Until then, no node with these pods can be drained.',
    command,
  });
}
