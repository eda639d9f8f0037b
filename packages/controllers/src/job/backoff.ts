import { backoffMs } from '@trireme/base';
import { failuresBefore, type JobFacts } from './job-facts.ts';
import { finishedMs, isFailed, isSucceeded, isTracked } from './job-pods.ts';

const limits = { initialMs: 10_000, maxMs: 600_000 };

function remainingMs(failures: number, lastFailureMs: number, nowMs: number): number {
  if (failures === 0) return 0;
  return Math.max(lastFailureMs + backoffMs(failures, limits) - nowMs, 0);
}

/**
 * How long to wait before the job gets further pods: 10 s after a failure, and twice as long after each further one in a
 * row. The pods of the job still exist, so the failures need no memory.
 */
export function jobBackoffMs({ job, pods }: JobFacts, nowMs: number): number {
  const lastSuccessMs = Math.max(0, ...pods.filter(isSucceeded).map(finishedMs));
  const failures = pods
    // Pods that the controller has deleted itself have lost their finalizer, and are no failures.
    .filter((pod) => isFailed(pod, job) && (isTracked(pod) || !pod.metadata.deletionTimestamp))
    .map(finishedMs)
    .filter((endMs) => endMs > lastSuccessMs);
  return remainingMs(failures.length, Math.max(0, ...failures), nowMs);
}

/** The same for one index of a job that limits the failures of each index. */
export function indexBackoffMs({ waitingByIndex }: JobFacts, index: number, nowMs: number): number {
  const pod = waitingByIndex.get(index);
  return pod ? remainingMs(failuresBefore(pod) + 1, finishedMs(pod), nowMs) : 0;
}
