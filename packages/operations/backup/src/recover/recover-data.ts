import { existsSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { timeInName } from '@trireme/adapter-system';
import { CodedError } from '@trireme/base';
import { homeOf, requireSpec } from '@trireme/dev-cluster';
import { memberDirectory, type StoreRecord, withMemberData, writeStoreRecord } from '@trireme/etcd-server';
import type { MemberRecord } from '@trireme/membership';
import { clearNextStart, readMemberRecord, readSecrets, writeMemberRecord } from '@trireme/membership/node';
import type { Clock } from '@trireme/ports';
import { type RecoveryPlan, recoverMember } from '@trireme/store';

interface Mode {
  /** Only returns the plan. */
  readonly dryRun: boolean;
}

/** Makes a stopped `server` the only member of its cluster. */
export async function recoverServer(directory: string, record: MemberRecord, mode: Mode): Promise<RecoveryPlan> {
  requireOwnStore(record);
  const plan = await recoverIn(directory, record.id, mode);
  if (mode.dryRun) return plan;
  writeMemberRecord(directory, { ...record, peers: record.peers.filter(({ id }) => id === record.id) });
  clearNextStart(directory);
  return plan;
}

/** The same for a member of `store serve`. */
export async function recoverStoreMember(dataDir: string, record: StoreRecord, mode: Mode): Promise<RecoveryPlan> {
  const plan = await recoverIn(memberDirectory(dataDir), record.id, mode);
  if (!mode.dryRun) writeStoreRecord(dataDir, { ...record, peers: record.peers.filter(({ id }) => id === record.id) });
  return plan;
}

/**
 * The same for a member of a stopped cluster of `up`. The directories of the others get the suffix `kept`, so these join again as
 * new members, without votes from before.
 */
export async function recoverCluster(
  clock: Pick<Clock, 'now'>,
  clusterName: string,
  ordinal: number,
  mode: Mode,
): Promise<{ readonly plan: RecoveryPlan; readonly memberName: string; readonly kept: string }> {
  const home = homeOf(clusterName);
  const directory = home.memberDirectory(ordinal);
  const record = readMemberRecord(directory);
  if (!record || !readSecrets(join(directory, 'pki')))
    throw new CodedError(
      'no-member',
      `recover member ${ordinal} of ${clusterName}: its data is not in ${directory}. Choose another.`,
    );
  const plan = await recoverServer(directory, record, mode);
  const kept = `.lost-${timeInName(clock.now())}`;
  const others = requireSpec(clusterName).members.filter((other) => other.ordinal !== ordinal);
  for (const other of others.map((each) => home.memberDirectory(each.ordinal)))
    if (!mode.dryRun && existsSync(other)) renameSync(other, `${other}${kept}`);
  return { plan, memberName: record.name, kept };
}

function recoverIn(directory: string, id: string, mode: Mode): Promise<RecoveryPlan> {
  return withMemberData({ log: join(directory, 'log'), state: join(directory, 'state') }, (deps) =>
    recoverMember({ ...deps, id: BigInt(id) }, mode),
  );
}

export function hasNothingToDo({ removed, isLogLost }: RecoveryPlan): boolean {
  return removed.length === 0 && !isLogLost;
}

/** What a recovery keeps and loses. `what` names the member. */
export function recoveryText(what: string, plan: RecoveryPlan, { dryRun }: Mode): string {
  if (hasNothingToDo(plan)) return `Nothing to do: ${what} is the only one of its cluster already.`;
  const others = plan.removed.map(
    (id) => plan.addresses.find((each) => BigInt(each.id) === id)?.name || id.toString(16),
  );
  const kept = plan.isLogLost
    ? [
        `  Kept: its state, up to entry ${plan.lastIndex}.`,
        '  Lost: its log, and so every later write. Prefer a member that has its log, or a newer snapshot.',
      ]
    : [
        `  Kept: everything in its log, up to entry ${plan.lastIndex}. Of the last ${plan.uncertainEntries} of it, it has not heard whether`,
        '    they were acknowledged; they are kept, since they may have been.',
        '  Lost: what the others acknowledged and this one never received. Choose the member with the highest entry.',
      ];
  const text = [`${dryRun ? 'This would recover' : 'Recovered'} ${what}:`, ...kept];
  if (others.length > 0)
    text.push(`  Given up: the members ${others.join(', ')}. They must never start again with their data: delete it.`);
  return text.join('\n');
}

export function requireOwnStore(record: MemberRecord | undefined): void {
  if (record?.usesEtcd)
    throw new CodedError(
      'uses-etcd',
      'recover: this cluster keeps its data in an etcd. Restore that with etcdctl snapshot restore, then restart the servers',
    );
}
