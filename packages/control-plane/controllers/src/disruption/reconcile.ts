import {
  goLabelSelector,
  objectKey,
  parseTime,
  selectorOf,
  semanticEqual,
  setCondition,
  splitObjectKey,
  timeText,
} from '@trireme/api-machinery';
import { getOwn } from '@trireme/base';
import { disruptionAllowedCondition, isPodReady, withAllowedDisruptions } from '@trireme/rules/pods';
import {
  deployments,
  poddisruptionbudgets,
  pods,
  replicasets,
  replicationcontrollers,
  statefulsets,
} from '@trireme/schema/resources';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { Condition } from '@trireme/schema/types/meta/v1';
import type { PodDisruptionBudget, PodDisruptionBudgetStatus } from '@trireme/schema/types/policy/v1';
import { eventAction, updateStatusAction } from '../actions.ts';
import { type Action, type Controller, nothing, type Plan, type View, watchOf, watchSelf } from '../controller.ts';
import { selectedPods } from '../lookups.ts';
import { askScales } from './ask-scales.ts';
import { customOwners, type ExpectedPods, expectedPodsOf, type Scales } from './expected-pods.ts';

/** An evicted pod that is not marked for deletion after this time counts as available again. */
const deletionTimeoutMs = 120_000;
/** Custom resources are not watched, so their replicas are read again after this time. */
const scaleRefreshMs = 30_000;

/** Counts the pods of each PodDisruptionBudget and writes to its status how many may be evicted. */
export function createDisruptionController(): Controller {
  return {
    name: 'disruption',
    reads: [poddisruptionbudgets, pods, deployments, replicasets, replicationcontrollers, statefulsets],
    watches: [
      watchSelf(poddisruptionbudgets),
      watchOf(pods, (pod, view, old) => [
        ...new Set([...budgetKeys(pod, view), ...(old ? budgetKeys(old, view) : [])]),
      ]),
    ],
    reconcile: reconcileBudget,
  };
}

function selects({ spec }: PodDisruptionBudget, pod: Pod): boolean {
  return selectorOf(spec.selector).matches(pod.metadata.labels);
}

function budgetKeys(pod: Pod, view: View): readonly string[] {
  const { namespace } = pod.metadata;
  const budgets = view.list(poddisruptionbudgets, namespace).filter((budget) => selects(budget, pod));
  return budgets.map(objectKey);
}

function reconcileBudget(key: string, view: View, nowMs: number): Plan {
  const { name, namespace } = splitObjectKey(key);
  const budget = view.get(poddisruptionbudgets, name, namespace);
  if (!budget) return nothing;
  const selected = selectedPods(view, namespace, selectorOf(budget.spec.selector));
  const decide = (scales: Scales): Plan =>
    planStatus(budget, selected, expectedPodsOf(budget, selected, view, scales), nowMs);
  const owners = customOwners(budget, selected);
  if (owners.length === 0) return decide(new Map());
  return {
    actions: [askScales(owners, namespace ?? '', (scales) => decide(scales).actions)],
    requeueAfterMs: scaleRefreshMs,
  };
}

function planStatus(
  budget: PodDisruptionBudget,
  selected: readonly Pod[],
  counted: ReturnType<typeof expectedPodsOf>,
  nowMs: number,
): Plan {
  if ('error' in counted) return { actions: refuseAll(budget, counted.error, nowMs) };
  const evicted = evictedPods(budget, selected, nowMs);
  const status = statusOf(budget, selected, counted, evicted, nowMs);
  const firstTimeoutMs = Math.min(...Object.values(evicted).map((at) => (parseTime(at) ?? 0) + deletionTimeoutMs));
  const events = eventsOf(budget, selected, counted);
  return {
    // Events are recorded only when the status changes, not in every reconcile.
    actions: semanticEqual(status, budget.status)
      ? []
      : [...events, updateStatusAction(poddisruptionbudgets, { ...budget, status })],
    requeueAfterMs: Number.isFinite(firstTimeoutMs) ? Math.max(firstTimeoutMs - nowMs, 0) + 1 : undefined,
  };
}

/** The evicted pods that the view shows without a deletion mark, with the time of their eviction. */
function evictedPods(
  { status }: PodDisruptionBudget,
  selected: readonly Pod[],
  nowMs: number,
): Readonly<Record<string, string>> {
  const waiting = selected.flatMap(({ metadata }) => {
    const at = getOwn(status?.disruptedPods, metadata.name);
    const isWaiting = at && !metadata.deletionTimestamp && (parseTime(at) ?? 0) + deletionTimeoutMs >= nowMs;
    return isWaiting ? [[metadata.name, at] as const] : [];
  });
  return Object.fromEntries(waiting);
}

function statusOf(
  budget: PodDisruptionBudget,
  selected: readonly Pod[],
  { expected, desiredHealthy }: ExpectedPods,
  evicted: Readonly<Record<string, string>>,
  nowMs: number,
): PodDisruptionBudgetStatus {
  const isHealthy = (pod: Pod): boolean =>
    isPodReady(pod) && !pod.metadata.deletionTimestamp && !Object.hasOwn(evicted, pod.metadata.name);
  const currentHealthy = selected.filter(isHealthy).length;
  // A budget without pods allows nothing, so that it protects its first pods before their first count.
  const disruptionsAllowed = expected > 0 ? Math.max(currentHealthy - desiredHealthy, 0) : 0;
  const counts = {
    conditions: budget.status?.conditions,
    currentHealthy,
    desiredHealthy,
    expectedPods: expected,
    ...(Object.keys(evicted).length > 0 && { disruptedPods: evicted }),
    observedGeneration: budget.metadata.generation,
  };
  return withAllowedDisruptions(counts, disruptionsAllowed, timeText(nowMs));
}

function eventsOf(
  budget: PodDisruptionBudget,
  selected: readonly Pod[],
  { hasUnmanaged }: ExpectedPods,
): readonly Action[] {
  const none = selected.length === 0 ? [eventAction(budget, 'Normal', 'NoPods', 'No matching pods found')] : [];
  if (!hasUnmanaged) return none;
  const selector = goLabelSelector(budget.spec.selector ?? {});
  const message = `Pods selected by this PodDisruptionBudget (selector: ${selector}) were found to be unmanaged. As a result, the status of the PDB cannot be calculated correctly, which may result in undefined behavior. To account for these pods please set ".spec.minAvailable" field of the PDB to an integer value.`;
  return [...none, eventAction(budget, 'Warning', 'UnmanagedPods', message)];
}

/** Forbids all evictions, because the number of expected pods is unknown. */
function refuseAll(budget: PodDisruptionBudget, reason: string, nowMs: number): readonly Action[] {
  const { status = {} } = budget;
  const condition: Omit<Condition, 'lastTransitionTime'> = {
    type: disruptionAllowedCondition,
    status: 'False',
    reason: 'SyncFailed',
    message: reason,
    observedGeneration: status.observedGeneration,
  };
  const conditions = setCondition(status.conditions, condition as Condition, timeText(nowMs));
  const refused = { ...status, disruptionsAllowed: 0, conditions };
  if (semanticEqual(refused, status)) return [];
  const message = `Failed to calculate the number of expected pods: ${reason}`;
  return [
    eventAction(budget, 'Warning', 'CalculateExpectedPodCountFailed', message),
    updateStatusAction(poddisruptionbudgets, { ...budget, status: refused }),
  ];
}
