import { getCondition, removeCondition, selectorOfLabels, timeText } from '@trireme/api-machinery';
import { isPodActive, isPodAvailable, isPodReady, isPodTerminal } from '@trireme/rules/pods';
import type { ReplicaSetStatus } from '@trireme/schema/types/apps/v1';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { Failure } from '../controller.ts';
import type { ReplicaOwner } from './replica-kind.ts';

/** The status of an owner with these pods. `failures` are the pods that could not be created or deleted. */
export function replicaStatus(
  owner: ReplicaOwner,
  pods: readonly Pod[],
  failures: readonly Failure[],
  nowMs: number,
): ReplicaSetStatus {
  const { minReadySeconds = 0, template } = owner.spec;
  const templateLabels = selectorOfLabels(template?.metadata?.labels);
  const active = pods.filter(isPodActive);
  const conditions = failureConditions(owner.status?.conditions, failures, nowMs);
  return {
    replicas: active.length,
    ...nonZero('fullyLabeledReplicas', active.filter((pod) => templateLabels.matches(pod.metadata.labels)).length),
    ...nonZero('readyReplicas', active.filter(isPodReady).length),
    ...nonZero('availableReplicas', active.filter((pod) => isPodAvailable(pod, minReadySeconds, nowMs)).length),
    terminatingReplicas: pods.filter((pod) => pod.metadata.deletionTimestamp && !isPodTerminal(pod)).length,
    observedGeneration: owner.metadata.generation ?? 0,
    ...(conditions.length > 0 ? { conditions } : {}),
  };
}

function nonZero(name: keyof ReplicaSetStatus, count: number): Partial<ReplicaSetStatus> {
  return count === 0 ? {} : { [name]: count };
}

const failureReasons: Readonly<Record<string, string>> = { create: 'FailedCreate', delete: 'FailedDelete' };

/** The condition keeps its first reason and message until a reconcile has no failure. */
function failureConditions(
  conditions: ReplicaSetStatus['conditions'],
  failures: readonly Failure[],
  nowMs: number,
): NonNullable<ReplicaSetStatus['conditions']> {
  const failure = failures.find(({ action }) => Object.hasOwn(failureReasons, action.type));
  if (!failure) return removeCondition(conditions, 'ReplicaFailure');
  if (getCondition(conditions, 'ReplicaFailure')) return conditions ?? [];
  const { action, message } = failure;
  const reason = failureReasons[action.type];
  const condition = { type: 'ReplicaFailure', status: 'True', reason, message, lastTransitionTime: timeText(nowMs) };
  return [...(conditions ?? []), condition];
}
