import { withCommandName } from '@trireme/adapter-terminal';
import { type RecoverOptions, recoverStore } from '@trireme/backup';
import { CodedError } from '@trireme/base';
import { readMemberRecord } from '@trireme/membership/node';
import type { Target } from '@trireme/target';
import type { ClusterOptions } from '../../options/index.ts';

export { forceNewCluster } from '@trireme/backup';

export async function runRecover(options: RecoverOptions & ClusterOptions): Promise<void> {
  console.log(withCommandName(await recoverStore(placeOf(options), options)));
}

function placeOf(options: RecoverOptions & ClusterOptions): Target | string {
  const { cluster, member, dataDir } = options;
  if (cluster !== undefined && member !== undefined) {
    const target = options.target({ name: cluster, nameFlag: '--cluster', dataDir: undefined });
    if (target.keeper) return target;
    throw new CodedError(
      'no-cluster',
      `recover member ${member}: ${cluster} is not a cluster of up. On the server to keep, run: ./trireme recover`,
    );
  }
  if (dataDir === undefined || cluster !== undefined)
    throw new CodedError('bad-flag', 'recover a member: give --data-dir, or --cluster with --member.');
  // The record of `store serve` has the same file name, one directory further down.
  return readMemberRecord(dataDir)?.clusterName ? options.target() : dataDir;
}
