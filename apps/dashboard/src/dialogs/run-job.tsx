import type { CronJob } from '@trireme/schema/types/batch/v1';
import { useState } from 'preact/hooks';
import { write } from '../api/request.ts';
import { countText } from '../model/format.ts';
import { nameSuffix, runNow } from '../model/pod-operations.ts';
import { go, toObject } from '../state/location.ts';
import type { Toast } from '../state/overlays.ts';
import { useLoad } from '../state/use-load.ts';
import { Confirm } from './confirm.tsx';

export function RunJob({ cronJob }: { readonly cronJob: CronJob }) {
  const { namespace = '', name } = cronJob.metadata;
  // The name of a Job has at most 63 characters.
  const [job] = useState(() => `${name.slice(0, 50).replace(/\.$/, '')}-manual-${nameSuffix(Math.random())}`);
  const operation = runNow(cronJob, job);
  const { value, error } = useLoad('dry run', () => write(operation.write, true));
  const active = cronJob.status?.active?.length ?? 0;
  const run = async (): Promise<Toast> => {
    await write(operation.write);
    go(toObject({ kind: 'jobs.batch', namespace, name: job }));
    return { text: `Started ${job}` };
  };
  return (
    <Confirm
      title={`Run ${name} now`}
      verb="Run"
      command={operation.command}
      trial={{ isPassed: Boolean(value), problem: error?.message }}
      run={run}
    >
      <p class="muted">This creates the Job {job}, whatever the schedule and the concurrency policy say.</p>
      {active > 0 && <p class="notice waiting">It already has {countText(active, 'active Job')}.</p>}
    </Confirm>
  );
}
