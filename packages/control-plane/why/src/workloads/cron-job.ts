import {
  boundedSeconds,
  newestFirst,
  nextScheduleTime,
  parseSchedule,
  parseTime,
  timeText,
} from '@trireme/api-machinery';
import { jobs } from '@trireme/schema/resources';
import type { CronJob } from '@trireme/schema/types/batch/v1';
import { lastWarning, lastWriteMs, occurredSince } from '../events.ts';
import { type Finding, failing, ok, waiting } from '../finding.ts';
import type { Inquiry } from '../inquiry.ts';
import { collect, type Reading } from '../reads.ts';
import { kubectl, present } from '../wording.ts';
import { suspended } from './job.ts';
import { ownedBy } from './owned.ts';
import { lastRefusal } from './refused-creation.ts';

/** A run counts as missed this long after its time. */
const patienceMs = 10_000;

export function* explainCronJob(cronJob: CronJob, inquiry: Inquiry): Reading<Finding> {
  const { spec, status } = cronJob;
  if (spec.suspend) return suspended(cronJob);
  const dueMs = dueTime(cronJob);
  if (dueMs === undefined) {
    return failing(cronJob, 'NeverDue', `never runs: no date matches its schedule "${spec.schedule}"`, {
      next: 'Correct spec.schedule.',
    });
  }
  const due = timeText(dueMs);
  const latest = (yield* ownedBy(cronJob, jobs)).toSorted(newestFirst).slice(0, 1);
  const causes = yield* collect(latest, inquiry.follow);
  const active = status?.active?.length ?? 0;
  const details = present(
    `its schedule: "${spec.schedule}" in ${spec.timeZone ?? 'UTC, since it sets no timeZone'}`,
    active > 1 && `${active} runs overlap, because concurrencyPolicy is Allow`,
    active > 0 &&
      spec.concurrencyPolicy === 'Replace' &&
      `concurrencyPolicy is Replace, so the next run ends this one; the last success: ${status?.lastSuccessfulTime ?? 'never'}`,
    causes.length > 0 &&
      latest.some((job) => lastWriteMs(job) < lastWriteMs(cronJob)) &&
      'its latest Job is older than its last change, and keeps the earlier template until you delete that Job',
  );
  if (inquiry.nowMs < dueMs + patienceMs) {
    if (causes.length === 0) return ok(cronJob, 'Scheduled', `runs next at ${due}`, { details });
    return waiting(cronJob, 'LastRunIncomplete', 'has not completed its latest run', { causes, details });
  }
  if (spec.concurrencyPolicy === 'Forbid' && status?.active?.length) {
    return waiting(cronJob, 'RunBlocked', `has not started its run of ${due}, since it forbids two runs at a time`, {
      causes,
      details,
      next: 'Wait for the Job or delete it. With activeDeadlineSeconds, a Job cannot block later runs for ever.',
    });
  }
  return (yield* lastRefusal(cronJob, inquiry)) ?? (yield* missedRun(cronJob, dueMs, inquiry));
}

function* missedRun(cronJob: CronJob, dueMs: number, { nowMs }: Inquiry): Reading<Finding> {
  const isOverdue = (ms: number | undefined): boolean => ms !== undefined && ms + patienceMs <= nowMs;
  const message = `has missed its ${isOverdue(runAfter(cronJob, dueMs)) ? 'runs since' : 'run of'} ${timeText(dueMs)}`;
  const { startingDeadlineSeconds: deadline } = cronJob.spec;
  // The controller skips runs whose deadline has passed, and starts any other.
  const nextMs =
    deadline === undefined
      ? undefined
      : runAfter(cronJob, Math.max(dueMs - 1, nowMs - boundedSeconds(deadline) * 1000));
  if (nextMs !== undefined && !isOverdue(nextMs)) {
    return failing(cronJob, 'RunMissed', message, {
      details: [`startingDeadlineSeconds is ${deadline}; the next run is at ${timeText(nextMs)}`],
      next: 'Raise startingDeadlineSeconds if late runs are wanted, or start one now.',
      command: kubectl(
        cronJob,
        'create job',
        `${cronJob.metadata.name}-late`,
        `--from=cronjob/${cronJob.metadata.name}`,
      ),
    });
  }
  const warning = yield* lastWarning(cronJob);
  return failing(cronJob, 'RunMissed', message, {
    details: present(warning && occurredSince(warning, timeText(dueMs)) && warning.message),
    next: 'Check that the controllers of the cluster run.',
  });
}

/** The time of the first run that has not started. */
function dueTime(cronJob: CronJob): number | undefined {
  return runAfter(cronJob, parseTime(cronJob.status?.lastScheduleTime ?? cronJob.metadata.creationTimestamp) ?? 0);
}

function runAfter({ spec }: CronJob, afterMs: number): number | undefined {
  const schedule = parseSchedule(spec.schedule);
  return 'error' in schedule ? undefined : nextScheduleTime(schedule, afterMs, spec.timeZone ?? 'UTC');
}
