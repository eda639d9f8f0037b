import { CodedError } from '@trireme/base';
import type { Home } from './home.ts';
import { processStatuses } from './process-statuses.ts';

/** Throws 'cluster-runs' unless the cluster is stopped. Changing the data of a running cluster would damage it. */
export function requireStopped(home: Home, clusterName: string): void {
  if (!processStatuses(home).some(({ state }) => state === 'running')) return;
  throw new CodedError(
    'cluster-runs',
    `change the data of ${clusterName}: the cluster is running. Stop it first: ./trireme down --name ${clusterName}`,
  );
}
