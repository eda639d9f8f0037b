import { boundedSeconds, getCondition, parseTime } from '@trireme/api-machinery';
import { containerStatusesOf } from '@trireme/rules/pods';
import type { SuccessPolicy } from '@trireme/schema/types/batch/v1';
import { judgeFailure } from './failure-policy.ts';
import { parseIndexSet } from './index-set.ts';
import type { JobFacts } from './job-facts.ts';
import { isFailed, isIndexed } from './job-pods.ts';

/** Why a job ends. Its remaining pods are deleted before it counts as finished. */
export interface Verdict {
  readonly type: 'SuccessCriteriaMet' | 'FailureTarget';
  readonly reason: string;
  readonly message: string;
}

const failure = (reason: string, message: string): Verdict => ({ type: 'FailureTarget', reason, message });

/** Decides whether the job ends before all of its completions are reached. */
export function verdictOf(facts: JobFacts, nowMs: number): Verdict | undefined {
  const { job, pods, failed } = facts;
  const { backoffLimit = 6, podFailurePolicy } = job.spec;
  for (const type of ['SuccessCriteriaMet', 'FailureTarget'] as const) {
    const decided = getCondition(job.status?.conditions, type);
    if (decided?.status === 'True') return { type, reason: decided.reason ?? '', message: decided.message ?? '' };
  }
  const messages = pods.filter((pod) => isFailed(pod, job)).map((pod) => judgeFailure(podFailurePolicy, pod).message);
  const message = messages.find((text) => text !== undefined);
  if (message) return failure('PodFailurePolicy', message);
  if (failed > backoffLimit || restartsTooOften(facts, backoffLimit)) {
    return failure('BackoffLimitExceeded', 'Job has reached the specified backoff limit');
  }
  if (deadlineMs(facts) <= nowMs) return failure('DeadlineExceeded', 'Job was active longer than specified deadline');
  return isIndexed(job) ? indexVerdict(facts) : undefined;
}

/** The time at which the job ends although it is not done; Infinity if it has no deadline. */
export function deadlineMs({ job: { spec }, status }: JobFacts): number {
  const startMs = parseTime(status.startTime);
  if (spec.activeDeadlineSeconds === undefined || startMs === undefined || spec.suspend)
    return Number.POSITIVE_INFINITY;
  return startMs + boundedSeconds(spec.activeDeadlineSeconds) * 1000;
}

/** With the restart policy OnFailure, the kubelet restarts containers, so the restarts count instead of the pods. */
function restartsTooOften({ job, pods }: JobFacts, limit: number): boolean {
  if (job.spec.template.spec?.restartPolicy !== 'OnFailure') return false;
  const restarts = pods
    .filter(({ status }) => status?.phase === 'Running' || status?.phase === 'Pending')
    .flatMap(containerStatusesOf)
    .reduce((sum, { restartCount }) => sum + restartCount, 0);
  return limit === 0 ? restarts > 0 : restarts >= limit;
}

function indexVerdict({ job, succeededIndexes, failedIndexes }: JobFacts): Verdict | undefined {
  const { completions = 0, maxFailedIndexes, successPolicy } = job.spec;
  const failed = failedIndexes?.size ?? 0;
  if (maxFailedIndexes !== undefined && failed > maxFailedIndexes) {
    const message = 'Job has exceeded the specified maximal number of failed indexes';
    return failure('MaxFailedIndexesExceeded', message);
  }
  if (failed > 0 && failed + succeededIndexes.size >= completions)
    return failure('FailedIndexes', 'Job has failed indexes');
  const rule = matchingRule(successPolicy, succeededIndexes, completions);
  if (rule < 0) return undefined;
  return { type: 'SuccessCriteriaMet', reason: 'SuccessPolicy', message: `Matched rules at index ${rule}` };
}

function matchingRule(policy: SuccessPolicy | undefined, done: ReadonlySet<number>, completions: number): number {
  if (done.size === 0) return -1;
  return (policy?.rules ?? []).findIndex(({ succeededIndexes, succeededCount }) => {
    if (succeededIndexes === undefined) return succeededCount !== undefined && done.size >= succeededCount;
    const required = parseIndexSet(succeededIndexes, completions);
    const reached = [...required].filter((index) => done.has(index)).length;
    return required.size > 0 && reached >= Math.min(succeededCount ?? required.size, required.size);
  });
}
