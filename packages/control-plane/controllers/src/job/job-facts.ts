import { isPodActive } from '@trireme/rules/pods';
import type { Job, JobStatus } from '@trireme/schema/types/batch/v1';
import type { Pod } from '@trireme/schema/types/core/v1';
import { judgeFailure } from './failure-policy.ts';
import { parseIndexSet } from './index-set.ts';
import { finishedMs, indexOf, isFailed, isIndexed, isSucceeded, isTerminating, isTracked } from './job-pods.ts';

/** The state of a job: its status, with everything that its pods show beyond it. */
export interface JobFacts {
  readonly job: Job;
  /** The stored status, with the pods counted that lost their finalizer since it was written. */
  readonly status: JobStatus;
  readonly pods: readonly Pod[];
  readonly active: readonly Pod[];
  readonly terminating: number;
  readonly succeeded: number;
  readonly failed: number;
  readonly succeededIndexes: ReadonlySet<number>;
  /** Undefined if the job has no limit for each index. */
  readonly failedIndexes: ReadonlySet<number> | undefined;
  /** Failed pods that keep their finalizer until their index has a new pod, which takes over their count of failures. */
  readonly waitingByIndex: ReadonlyMap<number, Pod>;
}

export function factsOf(job: Job, pods: readonly Pod[]): JobFacts {
  const status = withCounted(job.status ?? {}, pods);
  const { succeeded: doneUids = [], failed: failedUids = [] } = status.uncountedTerminatedPods ?? {};
  const tracked = pods.filter((pod) => isTracked(pod) && (!isIndexed(job) || indexOf(pod, job) !== undefined));
  const uncounted = (uids: readonly string[]) => (pod: Pod) => !uids.includes(pod.metadata.uid ?? '');
  const newSucceeded = tracked.filter(isSucceeded).filter(uncounted(doneUids));
  const newFailed = tracked.filter((pod) => isFailed(pod, job)).filter(uncounted(failedUids));
  const counting = newFailed.filter((pod) => judgeFailure(job.spec.podFailurePolicy, pod).action !== 'Ignore');
  const active = pods.filter(isPodActive);
  const succeededIndexes = isIndexed(job) ? succeededOf(job, tracked) : new Set<number>();
  const failedIndexes = job.spec.backoffLimitPerIndex === undefined ? undefined : failedOf(job, tracked);
  return {
    job,
    status,
    pods,
    active,
    terminating: pods.filter(isTerminating).length,
    succeeded: isIndexed(job) ? succeededIndexes.size : (status.succeeded ?? 0) + newSucceeded.length + doneUids.length,
    failed: (status.failed ?? 0) + counting.length + failedUids.length,
    succeededIndexes,
    failedIndexes,
    waitingByIndex: failedIndexes
      ? waitingOf(job, tracked, new Set([...succeededIndexes, ...failedIndexes, ...indexesOf(active, job)]))
      : new Map(),
  };
}

/** Moves pods that have lost their finalizer from the uncounted ones to the counters. */
export function withCounted(status: JobStatus, pods: readonly Pod[]): JobStatus {
  const tracked = new Set(pods.filter(isTracked).map(({ metadata }) => metadata.uid));
  const { succeeded = [], failed = [] } = status.uncountedTerminatedPods ?? {};
  const [keptSucceeded, keptFailed] = [succeeded, failed].map((uids) => uids.filter((uid) => tracked.has(uid)));
  const counted = [succeeded.length - (keptSucceeded?.length ?? 0), failed.length - (keptFailed?.length ?? 0)] as const;
  if (counted[0] + counted[1] === 0) return status;
  return {
    ...status,
    succeeded: (status.succeeded ?? 0) + counted[0],
    failed: (status.failed ?? 0) + counted[1],
    uncountedTerminatedPods: { succeeded: keptSucceeded, failed: keptFailed },
  };
}

export function indexesOf(pods: readonly Pod[], job: Job): readonly number[] {
  return pods.map((pod) => indexOf(pod, job)).filter((index) => index !== undefined);
}

function succeededOf(job: Job, tracked: readonly Pod[]): ReadonlySet<number> {
  const before = parseIndexSet(job.status?.completedIndexes, job.spec.completions ?? 0);
  return new Set([...before, ...indexesOf(tracked.filter(isSucceeded), job)]);
}

const failuresAnnotation = 'batch.kubernetes.io/job-index-failure-count';
const ignoredAnnotation = 'batch.kubernetes.io/job-index-ignored-failure-count';

const countOf = ({ metadata }: Pod, name: string): number => Number(metadata.annotations?.[name] ?? 0) || 0;

/** All failures of the index before this pod, ignored ones included. */
export const failuresBefore = (pod: Pod): number => countOf(pod, failuresAnnotation) + countOf(pod, ignoredAnnotation);

/** The annotations of the next pod of an index, after the failure of `replaced`. */
export function failureAnnotations({ spec }: Job, replaced: Pod | undefined): Readonly<Record<string, string>> {
  if (!replaced) return { [failuresAnnotation]: '0' };
  const isIgnored = judgeFailure(spec.podFailurePolicy, replaced).action === 'Ignore';
  const failures = countOf(replaced, failuresAnnotation) + (isIgnored ? 0 : 1);
  const ignored = countOf(replaced, ignoredAnnotation) + (isIgnored ? 1 : 0);
  return { [failuresAnnotation]: `${failures}`, ...(ignored > 0 && { [ignoredAnnotation]: `${ignored}` }) };
}

function failedOf(job: Job, tracked: readonly Pod[]): ReadonlySet<number> {
  const { completions = 0, backoffLimitPerIndex = 0, podFailurePolicy } = job.spec;
  const isFinal = (pod: Pod): boolean => {
    if (!isFailed(pod, job)) return false;
    const { action } = judgeFailure(podFailurePolicy, pod);
    return action === 'FailIndex' || (action !== 'Ignore' && countOf(pod, failuresAnnotation) >= backoffLimitPerIndex);
  };
  return new Set([
    ...parseIndexSet(job.status?.failedIndexes, completions),
    ...indexesOf(tracked.filter(isFinal), job),
  ]);
}

/** The latest failed pod of each index that needs a new pod. */
function waitingOf(job: Job, tracked: readonly Pod[], settled: ReadonlySet<number>): ReadonlyMap<number, Pod> {
  const waiting = new Map<number, Pod>();
  for (const pod of tracked.filter((one) => isFailed(one, job))) {
    const index = indexOf(pod, job);
    if (index === undefined || settled.has(index)) continue;
    const other = waiting.get(index);
    const isLater = !other || (failuresBefore(other) <= failuresBefore(pod) && finishedMs(other) <= finishedMs(pod));
    if (isLater) waiting.set(index, pod);
  }
  return waiting;
}
