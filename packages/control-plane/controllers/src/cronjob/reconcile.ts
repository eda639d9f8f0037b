import type { Schedule } from '@trireme/api-machinery';
import {
  boundedSeconds,
  equalAsType,
  getCondition,
  isTimeZone,
  newControllerRef,
  nextScheduleTime,
  parseSchedule,
  parseTime,
  splitObjectKey,
  timeText,
  zonedTimeText,
} from '@trireme/api-machinery';
import { apiVersionOf, builtinTypes } from '@trireme/schema';
import { cronjobs, jobs } from '@trireme/schema/resources';
import type { CronJob, CronJobStatus, Job } from '@trireme/schema/types/batch/v1';
import type { ObjectReference } from '@trireme/schema/types/core/v1';
import { after, createAction, eventAction, targetOf, updateStatusAction } from '../actions.ts';
import { type Action, type Controller, type Failure, nothing, type Plan, type View, watchSelf } from '../controller.ts';
import { isJobFinished } from '../job/reconcile.ts';
import { watchOwned } from '../workload/watch-owned.ts';

/** More missed times than this cause a warning. */
const manyTimes = 100;

interface StartTimes {
  /** The latest time that has come since the last job; undefined if none has. */
  readonly dueMs: number | undefined;
  readonly missedMany: boolean;
}

/** Starts a little after the scheduled time, so that clocks that differ slightly agree that it has come. */
const delayMs = 100;

/** Creates a Job at each time of a CronJob's schedule, and deletes old ones. */
export function createCronJobController(): Controller {
  return {
    name: 'cronjob',
    reads: [cronjobs, jobs],
    watches: [watchSelf(cronjobs), watchOwned({ ref: cronjobs }, jobs)],
    reconcile: reconcileCronJob,
  };
}

function reconcileCronJob(key: string, view: View, nowMs: number): Plan {
  const { name, namespace } = splitObjectKey(key);
  const cronJob = view.get(cronjobs, name, namespace);
  if (!cronJob) return nothing;
  const children = view.controlledBy(jobs, cronJob.metadata.uid ?? '');
  const seen = observe(cronJob, children);
  const started = start(cronJob, seen.status, children, nowMs);
  const old = expiredJobs(cronJob, children);
  return {
    actions: [
      ...seen.events,
      ...old.flatMap((job) => deleteJob(cronJob, job)),
      ...started.actions,
      ...after(started.actions, writeStatus(cronJob, started.status)),
    ],
    requeueAfterMs: started.requeueAfterMs,
    onFailure: (failures) => [
      ...failures.flatMap((failure) => failureEvents(cronJob, failure)),
      ...(failures.some(({ action }) => started.actions.includes(action)) ? writeStatus(cronJob, seen.status) : []),
    ],
  };
}

function failureEvents(cronJob: CronJob, { action, message }: Failure): readonly Action[] {
  if (action.type === 'create') return [warn(cronJob, 'FailedCreate', `Error creating job: ${message}`)];
  return action.type === 'delete' ? [warn(cronJob, 'FailedDelete', `Error deleting job: ${message}`)] : [];
}

function writeStatus(cronJob: CronJob, status: CronJobStatus): readonly Action[] {
  if (equalAsType(builtinTypes, 'api.batch.v1.CronJobStatus', status, cronJob.status ?? {})) return [];
  return [updateStatusAction(cronjobs, { ...cronJob, status })];
}

/** Removes finished and missing jobs from the list of active ones. */
function observe(
  cronJob: CronJob,
  children: readonly Job[],
): { readonly status: CronJobStatus; readonly events: readonly Action[] } {
  const { status = {} } = cronJob;
  const events: Action[] = [];
  const active = (status.active ?? []).filter(({ uid, name }) => {
    const job = children.find(({ metadata }) => metadata.uid === uid);
    if (job && !isJobFinished(job)) return true;
    const condition = getCondition(job?.status?.conditions, 'Complete') ? 'Complete' : 'Failed';
    const message = job ? `Saw completed job: ${name}, condition: ${condition}` : `Active job went missing: ${name}`;
    events.push(eventAction(cronJob, 'Normal', job ? 'SawCompletedJob' : 'MissingJob', message));
    return false;
  });
  const successes = children.flatMap(({ status: job }) => (job?.completionTime ? [job.completionTime] : []));
  const last = [...successes, ...(status.lastSuccessfulTime ? [status.lastSuccessfulTime] : [])].sort().at(-1);
  return { status: { ...status, active, ...(last && { lastSuccessfulTime: last }) }, events };
}

interface Start {
  readonly actions: readonly Action[];
  /** The status, unless an action writes it once the new job has a uid. */
  readonly status: CronJobStatus;
  readonly requeueAfterMs?: number | undefined;
}

function start(cronJob: CronJob, status: CronJobStatus, children: readonly Job[], nowMs: number): Start {
  const { metadata, spec } = cronJob;
  const { timeZone = 'UTC', startingDeadlineSeconds: deadline = Number.POSITIVE_INFINITY } = spec;
  const stop = (...event: Parameters<typeof warn> | []): Start => ({
    actions: event.length > 0 ? [warn(...(event as Parameters<typeof warn>))] : [],
    status,
  });
  if (metadata.deletionTimestamp || spec.suspend) return stop();
  if (!isTimeZone(timeZone)) {
    return stop(cronJob, 'UnknownTimeZone', `invalid timeZone: "${timeZone}": unknown time zone ${timeZone}`);
  }
  const schedule = parseSchedule(spec.schedule);
  if ('error' in schedule) {
    return stop(cronJob, 'UnparseableSchedule', `unparseable schedule: "${spec.schedule}" : ${schedule.error}`);
  }
  const nextMs = nextScheduleTime(schedule, nowMs, timeZone);
  const requeueAfterMs = nextMs && nextMs + delayMs - nowMs;
  const { dueMs, missedMany } = startTimesOf(cronJob, schedule, timeZone, nowMs);
  const wait = (...actions: readonly Action[]): Start => ({ actions, status, requeueAfterMs });
  if (dueMs === undefined || parseTime(status.lastScheduleTime) === dueMs) return wait();
  if (dueMs + boundedSeconds(deadline) * 1000 < nowMs) {
    const time = new Date(dueMs).toUTCString().replace('GMT', '+0000');
    return wait(warn(cronJob, 'MissSchedule', `Missed scheduled time to start a job: ${time}`));
  }
  const { active = [] } = status;
  if (spec.concurrencyPolicy === 'Forbid' && active.length > 0) {
    const message = 'Not starting job because prior execution is running and concurrency policy is Forbid';
    return wait(eventAction(cronJob, 'Normal', 'JobAlreadyActive', message));
  }
  const replaced = spec.concurrencyPolicy === 'Replace' ? active.map(({ uid }) => uid) : [];
  const kept = {
    ...status,
    active: active.filter(({ uid }) => !replaced.includes(uid)),
    lastScheduleTime: timeText(dueMs),
  };
  const withJob = (job: Job): CronJobStatus => ({ ...kept, active: [...kept.active, referenceTo(job)] });
  const name = `${metadata.name}-${Math.floor(dueMs / 60_000)}`;
  const late = missedMany ? [warn(cronJob, 'TooManyMissedTimes', tooManyMissed)] : [];
  const deletions = children
    .filter((job) => replaced.includes(job.metadata.uid))
    .flatMap((job) => deleteJob(cronJob, job));
  // The status may not have been written after an earlier creation.
  const existing = children.find((job) => job.metadata.name === name);
  if (existing) return { actions: [...late, ...deletions], status: withJob(existing), requeueAfterMs };
  const creation = createAction(jobs, newJob(cronJob, name, zonedTimeText(dueMs, timeZone)), {
    onDone: (created) => [
      eventAction(cronJob, 'Normal', 'SuccessfulCreate', `Created job ${name}`),
      ...writeStatus(cronJob, withJob(created as Job)),
    ],
  });
  return {
    actions: [...late, ...deletions, ...after(deletions, [creation])],
    status: cronJob.status ?? {},
    requeueAfterMs,
  };
}

const tooManyMissed = 'too many missed start times. Set or decrease .spec.startingDeadlineSeconds or check clock skew';

function warn(cronJob: CronJob, reason: string, message: string): Action {
  return eventAction(cronJob, 'Warning', reason, message);
}

function referenceTo({ metadata }: Job): ObjectReference {
  const { name, namespace, uid, resourceVersion } = metadata;
  return { apiVersion: apiVersionOf(jobs), kind: jobs.kind, name, namespace, uid, resourceVersion };
}

function newJob(cronJob: CronJob, name: string, scheduledTime: string): Job {
  const { metadata, spec } = cronJob.spec.jobTemplate;
  return {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: {
      name,
      namespace: cronJob.metadata.namespace,
      labels: metadata?.labels,
      annotations: { ...metadata?.annotations, 'batch.kubernetes.io/cronjob-scheduled-timestamp': scheduledTime },
      ownerReferences: [newControllerRef(cronJob, cronjobs)],
    },
    spec: spec ?? { template: {} },
  };
}

function deleteJob(cronJob: CronJob, job: Job): readonly Action[] {
  const message = `Deleted job ${job.metadata.name}`;
  return [
    {
      type: 'delete',
      ref: jobs,
      target: targetOf(job),
      propagationPolicy: 'Background',
      onDone: () => [eventAction(cronJob, 'Normal', 'SuccessfulDelete', message)],
    },
  ];
}

/** The oldest finished jobs beyond the limits of the history. */
function expiredJobs({ spec }: CronJob, children: readonly Job[]): readonly Job[] {
  const finished = (type: string): readonly Job[] =>
    children
      .filter((job) => !job.metadata.deletionTimestamp && getCondition(job.status?.conditions, type)?.status === 'True')
      .toSorted((a, b) => ((a.status?.startTime ?? '') < (b.status?.startTime ?? '') ? -1 : 1));
  const beyond = (list: readonly Job[], limit: number | undefined): readonly Job[] =>
    limit === undefined ? [] : list.slice(0, Math.max(list.length - limit, 0));
  return [
    ...beyond(finished('Complete'), spec.successfulJobsHistoryLimit),
    ...beyond(finished('Failed'), spec.failedJobsHistoryLimit),
  ];
}

/** Finds the latest time of the schedule up to now. Jobs for all earlier ones are skipped. */
function startTimesOf(cronJob: CronJob, schedule: Schedule, zone: string, nowMs: number): StartTimes {
  const { metadata, spec, status } = cronJob;
  const lastMs = parseTime(status?.lastScheduleTime ?? metadata.creationTimestamp) ?? nowMs;
  const { startingDeadlineSeconds: deadline } = spec;
  const earliestMs = deadline === undefined ? lastMs : Math.max(lastMs, nowMs - boundedSeconds(deadline) * 1000);
  const next = (afterMs: number): number => nextScheduleTime(schedule, afterMs, zone) ?? Number.POSITIVE_INFINITY;
  const firstMs = next(earliestMs);
  if (firstMs > nowMs) return { dueMs: undefined, missedMany: false };
  const secondMs = next(firstMs);
  if (secondMs > nowMs) return { dueMs: firstMs, missedMany: false };
  // Skips most of a long absence, with the distance between the first times as an estimate.
  const stepMs = secondMs - firstMs;
  const count = Math.floor((nowMs - firstMs) / stepMs) + 1;
  let dueMs: number | undefined;
  for (let timeMs = next(firstMs + (count - 2) * stepMs); timeMs <= nowMs; timeMs = next(timeMs)) dueMs = timeMs;
  return { dueMs, missedMany: count > manyTimes };
}
