import { CodedError } from '@trireme/base';
import { type Change, withClusterLock } from './cluster-lock.ts';
import { type Home, homeOf, requireSpec } from './home.ts';
import { processStatuses } from './process-statuses.ts';

/** Throws 'cluster-runs' unless the cluster is stopped. Changing the data of a running cluster would damage it. */
export function requireStopped(home: Home, clusterName: string): void {
  if (!processStatuses(home).some(({ state }) => state === 'running')) return;
  throw new CodedError(
    'cluster-runs',
    `change the data of ${clusterName}: the cluster is running. Stop it first: ./trireme down --name ${clusterName}`,
  );
}

/** Runs `work` on the data of a stopped cluster. `up` cannot start the cluster in the meantime. */
export async function withStoppedCluster<T>(change: Change, work: () => Promise<T>): Promise<T> {
  requireSpec(change.clusterName);
  return withClusterLock(change, async () => {
    requireStopped(homeOf(change.clusterName), change.clusterName);
    return work();
  });
}
