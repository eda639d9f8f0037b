import { selectorOf } from '@trireme/api-machinery';
import { getOwn } from '@trireme/base';
import { poddisruptionbudgets } from '@trireme/schema/resources';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { PodDisruptionBudget } from '@trireme/schema/types/policy/v1';
import type { NodeInfo } from '../../framework/node-info.ts';
import type { Candidate, Refusal, Trial } from '../../framework/plugin.ts';
import type { Snapshot } from '../../framework/snapshot.ts';

interface SplitPods {
  /** Their eviction would exceed a budget, if all pods before them were evicted too. */
  readonly violating: readonly Pod[];
  readonly allowed: readonly Pod[];
}

interface Search {
  readonly budgets: readonly PodDisruptionBudget[];
  readonly found: Candidate | Refusal;
}

/** Finds the victims on a node. Equal pods share the result until the node or a budget changes. */
export function createVictimSearch(pod: Pod, { objects, indexes }: Snapshot): (trial: Trial) => Candidate | Refusal {
  const budgets = objects.list(poddisruptionbudgets);
  let searches: WeakMap<NodeInfo, Search> | undefined;
  return (trial) => {
    if (trial.key === undefined) return findVictims(pod, trial, budgets);
    // The trials of one pod have one key.
    searches ??= indexes.get(trial.key, `victims below ${priorityOf(pod)}`, () => new WeakMap<NodeInfo, Search>());
    const last = searches.get(trial.node);
    if (last?.budgets === budgets) return last.found;
    const found = findVictims(pod, trial, budgets);
    searches.set(trial.node, { budgets, found });
    return found;
  };
}

/**
 * Removes all pods of lower priority, and then returns as many as fit beside the new pod: first those that a budget protects,
 * and the more important before the less important ones.
 */
function findVictims(pod: Pod, trial: Trial, budgets: readonly PodDisruptionBudget[]): Candidate | Refusal {
  const lower = trial.node.pods.filter((other) => priorityOf(other) < priorityOf(pod)).sort(compareImportance);
  if (lower.length === 0) {
    return { reasons: ['No preemption victims found for incoming pod'], unresolvable: true };
  }
  let current = lower.reduce((rest, other) => rest.without(other), trial);
  const refusal = current.refusal();
  if (refusal) return refusal;
  const mustLeave = (other: Pod): boolean => {
    const fuller = current.with(other);
    if (fuller.refusal()) return true;
    current = fuller;
    return false;
  };
  const { violating, allowed } = splitByBudgets(lower, budgets);
  const protectedVictims = violating.filter(mustLeave);
  const victims = [...protectedVictims, ...allowed.filter(mustLeave)].sort(compareImportance);
  return { node: trial.node.name, victims, violations: protectedVictims.length };
}

export function priorityOf({ spec }: Pod): number {
  return spec.priority ?? 0;
}

/** A pod that has not started counts as started now. */
export function startOf({ status }: Pod): number {
  return status?.startTime ? Date.parse(status.startTime) : Number.POSITIVE_INFINITY;
}

/** Pods of higher priority first, and among equals those that run longer. */
function compareImportance(a: Pod, b: Pod): number {
  const difference = priorityOf(b) - priorityOf(a);
  return difference || (startOf(a) === startOf(b) ? 0 : startOf(a) - startOf(b));
}

/** Keeps the order of the pods. */
function splitByBudgets(pods: readonly Pod[], budgets: readonly PodDisruptionBudget[]): SplitPods {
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
