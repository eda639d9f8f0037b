import { boundedSeconds, getCondition, hasFinalizer, parseTime } from '@trireme/api-machinery';
import { isPodTerminal, sidecarsOf } from '@trireme/rules/pods';
import { pods } from '@trireme/schema/resources';
import type { Job } from '@trireme/schema/types/batch/v1';
import type { Pod } from '@trireme/schema/types/core/v1';
import { unchangedTargetOf } from '../actions.ts';
import type { Action } from '../controller.ts';

/** Keeps a finished pod until the job's status has counted it. */
export const trackingFinalizer = 'batch.kubernetes.io/job-tracking';
export const indexAnnotation = 'batch.kubernetes.io/job-completion-index';

export const isIndexed = ({ spec }: Job): boolean => spec.completionMode === 'Indexed';

export const isTracked = (pod: Pod): boolean => hasFinalizer(pod, trackingFinalizer);

/** The completion index of a pod of an indexed job; undefined if it has none or an invalid one. */
export function indexOf({ metadata }: Pod, { spec }: Job): number | undefined {
  const text = metadata.annotations?.[indexAnnotation] ?? '';
  const index = /^\d+$/.test(text) ? Number(text) : -1;
  return index >= 0 && index < (spec.completions ?? 0) ? index : undefined;
}

/** True if a terminating pod is replaced only once it has failed. */
export function replacesOnlyFailed({ spec }: Job): boolean {
  return spec.podReplacementPolicy === 'Failed' || spec.podFailurePolicy !== undefined;
}

export const isTerminating = (pod: Pod): boolean => pod.metadata.deletionTimestamp !== undefined && !isPodTerminal(pod);

export function isFailed(pod: Pod, job: Job): boolean {
  if (pod.status?.phase === 'Failed') return true;
  return !replacesOnlyFailed(job) && isTerminating(pod);
}

export const isSucceeded = ({ status }: Pod): boolean => status?.phase === 'Succeeded';

/** When the pod ended: by its containers, its readiness, its deletion or, without any of them, its creation. */
export function finishedMs(pod: Pod): number {
  const { status, metadata } = pod;
  const sidecars = new Set(sidecarsOf(pod.spec).map(({ name }) => name));
  const containers = [
    ...(status?.containerStatuses ?? []),
    ...(status?.initContainerStatuses ?? []).filter(({ name }) => sidecars.has(name)),
  ];
  const ends = containers.map(({ state }) => parseTime(state?.terminated?.finishedAt));
  if (ends.length > 0 && ends.every((end) => end !== undefined)) return Math.max(...(ends as number[]));
  const ready = getCondition(status?.conditions, 'Ready');
  const unreadyMs = ready?.status === 'False' ? parseTime(ready.lastTransitionTime) : undefined;
  if (unreadyMs !== undefined) return unreadyMs;
  const deletedMs = parseTime(metadata.deletionTimestamp);
  if (deletedMs !== undefined) return deletedMs - boundedSeconds(metadata.deletionGracePeriodSeconds ?? 0) * 1000;
  return parseTime(metadata.creationTimestamp) ?? 0;
}

/** Guarded by the pod's version, because a merge patch replaces the whole list. */
export function patchFinalizers(pod: Pod, finalizers: readonly string[]): Action {
  const patch = { metadata: { finalizers: finalizers.length > 0 ? finalizers : null } };
  return { type: 'patch', ref: pods, target: unchangedTargetOf(pod), patch };
}

export function untrack(pod: Pod): Action {
  return patchFinalizers(
    pod,
    (pod.metadata.finalizers ?? []).filter((finalizer) => finalizer !== trackingFinalizer),
  );
}
