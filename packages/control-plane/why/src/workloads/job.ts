import { isConditionTrue, selectorOf } from '@trireme/api-machinery';
import { counted } from '@trireme/base';
import type { ApiObject } from '@trireme/schema';
import { pods } from '@trireme/schema/resources';
import type { CronJob, Job } from '@trireme/schema/types/batch/v1';
import type { Pod } from '@trireme/schema/types/core/v1';
import { asGuess, type Finding, failing, ok, waiting } from '../finding.ts';
import type { Inquiry } from '../inquiry.ts';
import { lostNodeOf } from '../kinds/node.ts';
import { diagnose } from '../pod/diagnose.ts';
import { shownLog } from '../pod/log-lines.ts';
import { simulationNote } from '../pod/pod-container.ts';
import { followPods } from '../pod/pod-status.ts';
import { keptLog, type Reading } from '../reads.ts';
import { kubectlOn, present } from '../wording.ts';
import { ownedBy } from './owned.ts';
import { lastRefusal } from './refused-creation.ts';

const simulatedNext = 'Run the Job on a real node. If it is a hook of a Helm chart, --no-hooks skips it.';

export function* explainJob(job: Job, inquiry: Inquiry): Reading<Finding> {
  const { conditions, active = 0, succeeded = 0, failed = 0 } = job.status ?? {};
  const { suspend, selector, activeDeadlineSeconds, parallelism = 1 } = job.spec;
  if (isConditionTrue(conditions, 'Complete')) return ok(job, 'Completed', 'has completed');
  const failure = conditions?.find(
    ({ type, status }) => (type === 'Failed' || type === 'FailureTarget') && status === 'True',
  );
  if (failure?.reason === 'DeadlineExceeded') {
    return failing(job, failure.reason, `ran longer than its deadline of ${activeDeadlineSeconds} s`, {
      ...(yield* deletedPods(job, inquiry)),
      next: 'Create the Job again with a higher activeDeadlineSeconds.',
    });
  }
  if (suspend && !failure) return suspended(job);
  const owned = yield* ownedBy(job, pods, selector);
  const causes = yield* followPods(owned, inquiry);
  if (failure) {
    const deleted = owned.length === 0 ? yield* deletedPods(job, inquiry) : {};
    return failing(job, 'JobFailed', 'has failed', {
      details: present(failure.message, ...(deleted.details ?? [])),
      // The garbage collector deletes the pods of a missing node, so only the template shows this cause.
      causes: causes.length > 0 ? causes : (deleted.causes ?? (yield* lostNodeOf(job.spec.template))),
      next: 'Create the Job again. With restartPolicy: Never, failed pods stay and show the cause.',
    });
  }
  const details = simulationNote(owned.flatMap(({ status }) => status?.containerStatuses ?? []));
  const refusal = active < parallelism ? yield* lastRefusal(job, inquiry) : undefined;
  return (
    refusal ??
    waiting(
      job,
      'Running',
      `has not ended: ${counted(active, 'pod')} active, ${succeeded} succeeded, ${failed} failed`,
      { causes, details, ...(details.length > 0 && inquiry.isSubject && { next: simulatedNext }) },
    )
  );
}

/** The end of the log of the pods that the Job's controller has deleted, and its causes. The template stands for these pods. */
function* deletedPods(job: Job, inquiry: Inquiry): Reading<Pick<Finding, 'details' | 'causes'>> {
  const { selector = {}, template } = job.spec;
  const log = yield* keptLog(job.metadata.namespace ?? '', selectorOf(selector).toString());
  const [spec] = template.spec?.containers ?? [];
  if (!spec || log.length === 0) return {};
  // It keeps the Job's kind and name, so that the findings are about an object that exists.
  const standIn: ApiObject = { ...job, metadata: { ...job.metadata, labels: template.metadata?.labels } };
  const pod = { ...standIn, spec: template.spec, status: {} } as Pod;
  const status = { name: spec.name, ready: false, restartCount: 0, image: '', imageID: '' };
  const causes = yield* diagnose({ pod, spec, status, isInit: false, title: `container "${spec.name}"` }, log, inquiry);
  return { details: shownLog(log), causes: causes.map(asGuess) };
}

export function suspended(object: Job | CronJob): Finding {
  return waiting(object, 'Suspended', 'is suspended', {
    next: `Resume the ${object.kind}, unless a queue manages it.`,
    command: kubectlOn(object, 'patch', '-p', '{"spec":{"suspend":false}}'),
  });
}
