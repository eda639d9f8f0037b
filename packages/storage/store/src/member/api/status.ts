import type { Kv } from '@trireme/ports';
import type { Core } from '../core.ts';
import type { MissingLeader, StateHealth } from '../integrity/index.ts';
import type { MemberStatus } from '../member.ts';
import type { Watches } from '../reads/index.ts';
import type { Proposals } from '../replication/index.ts';
import type { Checkpointer } from '../storage/index.ts';
import { infoOf } from './membership-api.ts';

export interface StatusDeps {
  readonly proposals: Pick<Proposals, 'size' | 'failed'>;
  readonly watches: Pick<Watches, 'size'>;
  readonly health: Pick<StateHealth, 'isOutOfService' | 'repairedAtMs'>;
  readonly missingLeader: MissingLeader;
  readonly checkpointer: Pick<Checkpointer, 'diskBytes'>;
}

/** The status that clients of the key space see, in etcd's terms. */
export function createKvStatus(
  { raft, replica, lifecycle }: Core,
  { missingLeader, checkpointer }: Pick<StatusDeps, 'missingLeader' | 'checkpointer'>,
): Kv['status'] {
  return async () => {
    lifecycle.checkRunning();
    const { leader, last, applied, config, id } = raft.status();
    const { space } = replica;
    return {
      header: replica.header(),
      leaderId: BigInt(leader),
      raftIndex: last,
      raftAppliedIndex: applied,
      dbSizeBytes: Math.max(checkpointer.diskBytes ?? 0, space.sizeBytes),
      dbSizeInUseBytes: space.sizeBytes,
      compactRevision: space.compactRevision,
      isLearner: config.learners.includes(id),
      waitsFor: missingLeader.reason,
    };
  };
}

export function memberStatus(core: Core, deps: StatusDeps): MemberStatus {
  const { raft, replica, log, options, leadership } = core;
  const { role, term, leader, config, last, committed, applied, repair } = raft.status();
  const { space, registry, alarms } = replica;
  return {
    id: BigInt(core.id),
    role,
    term,
    leaderId: BigInt(leader),
    config,
    members: Array.from(registry.members.values(), (member) => infoOf(member, config)),
    heardIds: leader === core.id ? [...registry.members.keys()].filter((id) => raft.hears(id)).map(BigInt) : undefined,
    lastIndex: last,
    committedIndex: committed,
    appliedIndex: applied,
    revision: space.revision,
    compactRevision: space.compactRevision,
    dataBytes: space.sizeBytes,
    logBytes: log.sizeBytes,
    keyCount: space.keyCount,
    quotaBytes: options.quotaBytes,
    pendingProposals: deps.proposals.size,
    failedProposals: deps.proposals.failed,
    leaderChanges: leadership.leaderChanges,
    watchers: deps.watches.size,
    outOfService: deps.health.isOutOfService,
    repairedAtMs: deps.health.repairedAtMs,
    alarms: alarms.all().map(({ memberId, type }) => ({ memberId, type })),
    repairing: repair !== undefined,
    diskFull: log.isFull,
    waitsFor: deps.missingLeader.reason,
  };
}
