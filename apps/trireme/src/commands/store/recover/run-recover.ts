import { createSystemTime } from '@trireme/adapter-system';
import { withCommandName } from '@trireme/adapter-terminal';
import { hasNothingToDo, recoverCluster, recoverServer, recoverStoreMember, recoveryText } from '@trireme/backup';
import { CodedError } from '@trireme/base';
import { withStoppedCluster } from '@trireme/dev-cluster';
import { readStoreRecord } from '@trireme/etcd-server';
import { readMemberRecord } from '@trireme/membership/node';
import type { RecoveryPlan } from '@trireme/store';
import type { RecoverOptions } from './command-options.ts';

export async function runRecover({ dataDir, cluster, member, forceNewCluster }: RecoverOptions): Promise<void> {
  const mode = { dryRun: !forceNewCluster };
  const report = (what: string, plan: RecoveryPlan, next: string): void => {
    console.log(recoveryText(what, plan, mode));
    if (!mode.dryRun) console.log(withCommandName(next));
    else if (!hasNothingToDo(plan)) console.log('Nothing was changed. Say --force-new-cluster to do it.');
  };
  if (cluster !== undefined && member !== undefined) {
    const change = { clusterName: cluster, command: 'store recover', onWait: (text: string) => console.error(text) };
    const { plan, memberName, kept } = await withStoppedCluster(change, () =>
      recoverCluster(createSystemTime(), cluster, member, mode),
    );
    return report(
      `member ${memberName} of ${cluster}`,
      plan,
      `The old data of the other members is kept beside their directories as *${kept}.\n` +
        `Now start the cluster: ./trireme up --name ${cluster}. The other members join again.`,
    );
  }
  if (dataDir === undefined || cluster !== undefined)
    throw new CodedError('bad-flag', 'recover a member: give --data-dir, or --cluster with --member.');
  const server = readMemberRecord(dataDir);
  // The record of `store serve` has the same file name, one directory further down.
  if (server?.clusterName)
    return report(
      `the member ${server.name} in ${dataDir}`,
      await recoverServer(dataDir, server, mode),
      'Start it as before: ./trireme server. Other servers then join on empty directories, with the first line of ./trireme token.',
    );
  const record = readStoreRecord(dataDir);
  if (!record)
    throw new CodedError(
      'no-member',
      `recover ${dataDir}: it contains no member. Give the data directory of a member.`,
    );
  report(
    `the member ${record.name} in ${dataDir}`,
    await recoverStoreMember(dataDir, record, mode),
    `Start it as before: ./trireme store serve --name ${record.name} --data-dir ${dataDir} ...\n` +
      'Then add others, on empty directories: etcdctl member add NAME --peer-urls URL, and start each with --initial-cluster-state existing.',
  );
}
