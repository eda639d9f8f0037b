import { requestJson } from '@trireme/client';
import { sleep, type Time } from '@trireme/ports';
import { upgradePaths } from '@trireme/upgrade-api';
import { finalizeObstacle, withoutNodes } from '../cluster-view.ts';
import type { Outcome } from '../host/drive.ts';
import { timed } from './api-requests.ts';
import type { ObservedCluster } from './driver/observe-cluster.ts';
import { readRecord } from './driver/upgrade-record.ts';

export interface FinalizeOptions {
  readonly dryRun?: boolean;
  /** In milliseconds. */
  readonly timeout: number;
  /** The names of the nodes to leave out. */
  readonly skipNode?: readonly string[];
}

/** Gives the cluster the newest data format of its members, and waits until each has marked its disk. */
export async function finalize(
  time: Time,
  observed: ObservedCluster,
  { dryRun, timeout, skipNode }: FinalizeOptions,
): Promise<Outcome> {
  const refuse = (why: string): Outcome => ({ isSuccess: false, text: `Nothing was changed: ${why}` });
  const view = await observed.observe();
  const api = observed.api();
  if (!api) return refuse('this machine has only a node. Run the command on a server');
  if (view.isFinalized) return { isSuccess: true, text: 'The cluster has the newest format already' };
  const obstacle = finalizeObstacle(withoutNodes(view, skipNode));
  if (obstacle) return refuse(obstacle);
  const version = view.parts[0]?.version;
  const { record } = await readRecord(api);
  if (record && !record.outcome) return refuse('an upgrade has not ended. First run ./trireme upgrade');
  if (dryRun) return { isSuccess: true, text: `Nothing was changed. The cluster can take the format of ${version}` };
  await requestJson(api, timed('POST', upgradePaths.finalize, {}));
  for (const deadlineMs = time.monotonic() + timeout; time.monotonic() < deadlineMs; await sleep(time, 500)) {
    const { isFinalized, parts } = await observed.observe();
    if (isFinalized && !parts.some((part) => part.role === 'member' && part.problem))
      return { isSuccess: true, text: `The cluster has the format of ${version}. Older releases refuse its data` };
  }
  return {
    isSuccess: false,
    text: 'The cluster has the new format, but not every member has confirmed it. See ./trireme status',
  };
}
