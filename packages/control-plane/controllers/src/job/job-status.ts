import { getCondition, timeText } from '@trireme/api-machinery';
import { isPodActive } from '@trireme/rules/pods';
import type { JobCondition, JobStatus } from '@trireme/schema/types/batch/v1';
import type { Pod } from '@trireme/schema/types/core/v1';
import { judgeFailure } from './failure-policy.ts';
import { formatIndexSet } from './index-set.ts';
import type { JobFacts } from './job-facts.ts';
import { indexOf, isFailed, isIndexed, isSucceeded, isTracked } from './job-pods.ts';
import type { PodChanges } from './manage-pods.ts';
import type { Verdict } from './verdict.ts';

/** Sets a condition. One that was never set needs no entry with the status False. */
export function withCondition(
  status: JobStatus,
  condition: Pick<JobCondition, 'type' | 'status' | 'reason' | 'message'>,
  nowMs: number,
): JobStatus {
  const { conditions = [] } = status;
  const old = getCondition(conditions, condition.type);
  const { status: state, reason, message } = condition;
  const isSame = old ? old.status === state && old.reason === reason && old.message === message : state === 'False';
  if (isSame) return status;
  const now = timeText(nowMs);
  const next = { ...condition, lastProbeTime: now, lastTransitionTime: now };
  return { ...status, conditions: [...conditions.filter(({ type }) => type !== condition.type), next] };
}

/** The finished pods whose finalizer is no longer needed once the status lists them. */
export function podsToCount(facts: JobFacts, verdict: Verdict | undefined): readonly Pod[] {
  const { job, pods, waitingByIndex } = facts;
  const waiting = new Set([...waitingByIndex.values()].map(({ metadata }) => metadata.uid));
  return pods.filter((pod) => {
    if (!isTracked(pod)) return false;
    if (job.metadata.deletionTimestamp || isSucceeded(pod)) return true;
    // After the verdict, running pods are deleted. Each counts as failed once the view shows its deletion.
    if (verdict) return !isPodActive(pod);
    return isFailed(pod, job) && !waiting.has(pod.metadata.uid);
  });
}

/**
 * The status before the finalizers are removed: it lists the pods, so that each is counted once, even if the controller
 * stops in between.
 */
export function statusWithPods(
  facts: JobFacts,
  { active, ready, terminating }: PodChanges,
  counted: readonly Pod[],
  verdict: Verdict | undefined,
): JobStatus {
  const { job, status, succeededIndexes, failedIndexes } = facts;
  const { succeeded = [], failed = [] } = status.uncountedTerminatedPods ?? {};
  const uidOf = ({ metadata }: Pod): string => metadata.uid ?? '';
  const isFailure = (pod: Pod): boolean => {
    if (isSucceeded(pod) || (isIndexed(job) && indexOf(pod, job) === undefined)) return false;
    // Pods that a successful job no longer needs have not failed.
    if (verdict?.type === 'SuccessCriteriaMet' && pod.metadata.deletionTimestamp) return false;
    if (!isFailed(pod, job) && verdict?.type !== 'FailureTarget') return false;
    return judgeFailure(job.spec.podFailurePolicy, pod).action !== 'Ignore';
  };
  const uncountedTerminatedPods = {
    // The indexes of an indexed job count its successes.
    succeeded: isIndexed(job) ? [] : [...new Set([...succeeded, ...counted.filter(isSucceeded).map(uidOf)])],
    failed: [...new Set([...failed, ...counted.filter(isFailure).map(uidOf)])],
  };
  return {
    ...status,
    active,
    ready,
    terminating,
    uncountedTerminatedPods,
    ...(isIndexed(job) && { succeeded: succeededIndexes.size, completedIndexes: formatIndexSet(succeededIndexes) }),
    ...(failedIndexes && { failedIndexes: formatIndexSet(failedIndexes) }),
  };
}
