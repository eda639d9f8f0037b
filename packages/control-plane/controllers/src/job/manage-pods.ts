import { isPodReady } from '@trireme/rules/pods';
import { jobs } from '@trireme/schema/resources';
import type { Job } from '@trireme/schema/types/batch/v1';
import type { Container, Pod } from '@trireme/schema/types/core/v1';
import type { Action } from '../controller.ts';
import { rankForDeletion } from '../workload/deletion-rank.ts';
import { createPod, deletePod, podFromTemplate } from '../workload/pods.ts';
import { type FailureStreak, indexBackoffMs, jobBackoffMs } from './backoff.ts';
import { failureAnnotations, indexesOf, type JobFacts } from './job-facts.ts';
import {
  indexAnnotation,
  indexOf,
  isIndexed,
  isTerminating,
  isTracked,
  replacesOnlyFailed,
  trackingFinalizer,
  untrack,
} from './job-pods.ts';

/** Limits the pods that one plan creates or deletes. */
const maxPodChanges = 500;
const maxPrefixLength = 58;

export interface PodChanges {
  readonly actions: readonly Action[];
  /** The numbers of pods after the actions. */
  readonly active: number;
  readonly ready: number;
  readonly terminating: number;
  readonly requeueAfterMs?: number | undefined;
}

/** Deletes and creates pods until as many run as the job wants now. */
export function managePods(facts: JobFacts, streak: FailureStreak, nowMs: number): PodChanges {
  const { job, active } = facts;
  const wanted = wantedActive(facts);
  const surplus = surplusPods(facts, Math.max(active.length - wanted, 0)).slice(0, maxPodChanges);
  if (surplus.length > 0) return deletePods(facts, surplus, true);
  const ending = replacesOnlyFailed(job) ? facts.terminating : 0;
  const missing = Math.min(wanted - active.length - ending, maxPodChanges);
  return missing > 0 ? createPods(facts, missing, streak, nowMs) : unchanged(facts);
}

export function unchanged({ active, terminating }: JobFacts): PodChanges {
  return { actions: [], active: active.length, ready: active.filter(isPodReady).length, terminating };
}

/** `isForgotten`: the pods do not count as failures of the job. */
export function deletePods(facts: JobFacts, pods: readonly Pod[], isForgotten: boolean): PodChanges {
  const { active, ready, terminating } = unchanged(facts);
  return {
    actions: pods.flatMap((pod) => [
      ...(isForgotten && isTracked(pod) ? [untrack(pod)] : []),
      deletePod(facts.job, pod),
    ]),
    active: active - pods.length,
    ready: ready - pods.filter(isPodReady).length,
    terminating: terminating + pods.length,
  };
}

function wantedActive({ job: { spec }, succeeded, active }: JobFacts): number {
  const { completions, parallelism = 1, suspend } = spec;
  if (suspend) return 0;
  // Without completions, the first success ends the job: its other pods finish, but none is added.
  if (completions === undefined) return succeeded > 0 ? active.length : parallelism;
  return Math.max(Math.min(completions - succeeded, parallelism), 0);
}

/** At least `least` pods to delete: first those whose index is invalid or has another pod. */
function surplusPods({ job, active }: JobFacts, least: number): readonly Pod[] {
  const ranked = rankForDeletion(
    active.map((pod) => ({ pod, neighbours: 0 })),
    0,
  );
  if (!isIndexed(job)) return ranked.slice(0, least);
  const kept = new Set<number>();
  const isRedundant = (pod: Pod): boolean => {
    const index = indexOf(pod, job);
    if (index === undefined || kept.has(index)) return true;
    kept.add(index);
    return false;
  };
  // The most useful pod of an index stays, so it is looked at first.
  const redundant = ranked.toReversed().filter(isRedundant);
  const others = ranked.filter((pod) => !redundant.includes(pod));
  return [...redundant, ...others.slice(0, Math.max(least - redundant.length, 0))];
}

function createPods(facts: JobFacts, missing: number, streak: FailureStreak, nowMs: number): PodChanges {
  const { job } = facts;
  const wait = (ms: number): PodChanges => ({ ...unchanged(facts), requeueAfterMs: ms });
  if (job.spec.backoffLimitPerIndex === undefined) {
    const waitMs = jobBackoffMs(streak, nowMs);
    if (waitMs > 0) return wait(waitMs);
  }
  // One object for all pods, so that the first refusal stops the others.
  if (!isIndexed(job)) return created(facts, new Array<Pod>(missing).fill(newPod(job)));
  const pending = pendingIndexes(facts, missing).map((index) => ({
    index,
    waitMs: indexBackoffMs(facts, index, nowMs),
  }));
  const due = pending.filter(({ waitMs }) => waitMs === 0);
  if (due.length === 0 && pending.length > 0) return wait(Math.min(...pending.map(({ waitMs }) => waitMs)));
  return created(
    facts,
    due.map(({ index }) => newIndexedPod(facts, index)),
  );
}

function created(facts: JobFacts, pods: readonly Pod[]): PodChanges {
  const counts = unchanged(facts);
  return { ...counts, actions: pods.map((pod) => createPod(facts.job, pod)), active: counts.active + pods.length };
}

function pendingIndexes(facts: JobFacts, count: number): readonly number[] {
  const { job, pods, active, succeededIndexes, failedIndexes = [] } = facts;
  const ending = replacesOnlyFailed(job) ? pods.filter(isTerminating) : [];
  const settled = new Set([...succeededIndexes, ...failedIndexes, ...indexesOf([...active, ...ending], job)]);
  const pending: number[] = [];
  for (let index = 0; index < (job.spec.completions ?? 0) && pending.length < count; index++) {
    if (!settled.has(index)) pending.push(index);
  }
  return pending;
}

function newPod(job: Job): Pod {
  const pod = podFromTemplate({ ref: jobs }, job, job.spec.template);
  const finalizers = [...new Set([...(pod.metadata.finalizers ?? []), trackingFinalizer])];
  return { ...pod, metadata: { ...pod.metadata, finalizers } };
}

function newIndexedPod({ job, waitingByIndex }: JobFacts, index: number): Pod {
  const { metadata, spec, ...pod } = newPod(job);
  const own = { [indexAnnotation]: `${index}` };
  const failures =
    job.spec.backoffLimitPerIndex === undefined ? {} : failureAnnotations(job, waitingByIndex.get(index));
  const end = `-${index}-`;
  return {
    ...pod,
    metadata: {
      ...metadata,
      generateName: `${job.metadata.name.slice(0, maxPrefixLength - end.length)}${end}`,
      labels: { ...metadata.labels, ...own },
      annotations: { ...metadata.annotations, ...own, ...failures },
    },
    spec: {
      ...spec,
      hostname: `${job.metadata.name}-${index}`,
      containers: spec.containers.map(withIndexVariable),
      ...(spec.initContainers && { initContainers: spec.initContainers.map(withIndexVariable) }),
    },
  };
}

function withIndexVariable(container: Container): Container {
  const name = 'JOB_COMPLETION_INDEX';
  const { env = [] } = container;
  if (env.some((variable) => variable.name === name)) return container;
  const valueFrom = { fieldRef: { fieldPath: `metadata.labels['${indexAnnotation}']` } };
  return { ...container, env: [...env, { name, valueFrom }] };
}
