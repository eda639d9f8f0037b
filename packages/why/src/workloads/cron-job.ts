import { newestFirst, nextScheduleTime, parseSchedule, parseTime, timeText } from '@trireme/api-machinery';
import { jobs } from '@trireme/schema/resources';
import type { CronJob } from '@trireme/schema/types/batch/v1';
import { lastWarning } from '../events.ts';
import { type Finding, failing, ok, waiting } from '../finding.ts';
import type { Inquiry } from '../inquiry.ts';
import { collect, type Reading } from '../reads.ts';
import { present } from '../wording.ts';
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
  const causes = yield* collect((yield* ownedBy(cronJob, jobs)).toSorted(newestFirst).slice(0, 1), inquiry.follow);
  if (inquiry.nowMs < dueMs + patienceMs) {
    if (causes.length === 0) return ok(cronJob, 'Scheduled', `runs next at ${due}`);
    return waiting(cronJob, 'LastRunIncomplete', 'has not completed its latest run', { causes });
  }
  if (spec.concurrencyPolicy === 'Forbid' && status?.active?.length) {
    return waiting(cronJob, 'RunBlocked', `has not started its run of ${due}, since it forbids two runs at a time`, {
      causes,
      next: 'Wait for the Job or delete it. With activeDeadlineSeconds, a Job cannot block later runs for ever.',
    });
  }
  return (
    (yield* lastRefusal(cronJob, inquiry)) ??
    failing(cronJob, 'RunMissed', `has missed its run of ${due}`, {
      details: present((yield* lastWarning(cronJob))?.message),
      next: 'Check that the controllers of the cluster run, and that startingDeadlineSeconds is not too short.',
    })
  );
}

/** The time of the first run that has not started. */
function dueTime({ metadata, spec, status }: CronJob): number | undefined {
  const schedule = parseSchedule(spec.schedule);
  const lastMs = parseTime(status?.lastScheduleTime ?? metadata.creationTimestamp) ?? 0;
  return 'error' in schedule ? undefined : nextScheduleTime(schedule, lastMs, spec.timeZone ?? 'UTC');
}
