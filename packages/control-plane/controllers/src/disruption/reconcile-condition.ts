import {
  getCondition,
  isConditionTrue,
  objectKey,
  parseTime,
  setCondition,
  splitObjectKey,
  timeText,
} from '@trireme/api-machinery';
import { isPodTerminal } from '@trireme/rules/pods';
import { pods } from '@trireme/schema/resources';
import type { Pod } from '@trireme/schema/types/core/v1';
import { updateStatusAction } from '../actions.ts';
import { type Controller, nothing, type Plan, type View, watchOf } from '../controller.ts';

const timeoutMs = 120_000;

/**
 * Resets the condition DisruptionTarget of pods that were not deleted after all: an eviction sets it before the deletion,
 * which may fail.
 */
export function createDisruptionConditionController(): Controller {
  return {
    name: 'disruption-condition',
    reads: [pods],
    watches: [watchOf(pods, (pod) => (isMarked(pod) ? [objectKey(pod)] : []))],
    reconcile: reconcileCondition,
  };
}

const isMarked = ({ status }: Pod): boolean => isConditionTrue(status?.conditions, 'DisruptionTarget');

function reconcileCondition(key: string, view: View, nowMs: number): Plan {
  const { name, namespace } = splitObjectKey(key);
  const pod = view.get(pods, name, namespace);
  if (!pod || pod.metadata.deletionTimestamp || isPodTerminal(pod)) return nothing;
  const condition = getCondition(pod.status?.conditions, 'DisruptionTarget');
  // The kubelet may take any time to end a pod.
  if (condition?.status !== 'True' || condition.reason === 'TerminationByKubelet') return nothing;
  const waitMs = (parseTime(condition.lastTransitionTime) ?? 0) + timeoutMs - nowMs;
  if (waitMs > 0) return { actions: [], requeueAfterMs: waitMs };
  const reset = { type: 'DisruptionTarget', status: 'False', observedGeneration: pod.metadata.generation };
  const conditions = setCondition(pod.status?.conditions, reset, timeText(nowMs));
  return { actions: [updateStatusAction(pods, { ...pod, status: { ...pod.status, conditions } })] };
}
