import { invariant } from '@trireme/base';
import type { Kv } from '@trireme/ports';
import { writeSnapshot } from '../backup/write-snapshot.ts';
import {
  createAlarmApi,
  createKeyApi,
  createKvStatus,
  createLeadershipApi,
  createLeaseApi,
  createMembershipApi,
  createQuota,
  createWrites,
  memberStatus,
  type Quota,
} from './api/index.ts';
import { assembleMember, type MemberParts } from './assemble-member.ts';
import { createAuthApi } from './auth/index.ts';
import { type Core, createCore } from './core.ts';
import type { Member } from './member.ts';
import { defaultOptions, type MemberDeps, type MemberOptions } from './options.ts';
import { hashInSlices } from './reads/index.ts';
import { type StartState, startUp } from './start-up.ts';
import { type StoredCopy, toStoredCopy } from './storage/index.ts';

/**
 * Starts a member: reads its disk, applies its log, and takes part in consensus. Resolves when the local state is restored;
 * `status()` tells whether there is a leader.
 */
export async function createMember(deps: MemberDeps): Promise<Member> {
  const options: MemberOptions = { ...defaultOptions, ...deps.options };
  invariant(deps.id > 0n && deps.id < 2n ** 53n, `a member id is positive and below 2^53, got ${deps.id}`);
  const start = await startUp(deps, options);
  const core = createCore(deps, options, start);
  const parts = await assembleMember(deps, core, start);
  return createFace(deps, core, parts, start);
}

function createFace(deps: MemberDeps, core: Core, parts: MemberParts, { damage, checkpoints }: StartState): Member {
  const { time, random, createSha256, transport } = deps;
  const { lifecycle, leadership, replica, log } = core;
  const { barrier, calls, health, checkpointer, transfer, scrub, proposals, tokens } = parts;
  const openCopy = async (): Promise<StoredCopy> => {
    health.checkServing();
    return toStoredCopy(await checkpointer.copy());
  };
  const quota = createQuota(core, { barrier, proposals, shortage: deps.shortage });
  const kv = createKv(deps, core, parts, quota);
  return {
    id: deps.id,
    kv,
    auth: createAuthApi(core, { barrier, calls, health, proposals, tokens, kv, random, quota }),
    status: () => memberStatus(core, parts),
    standing() {
      const { leader, config } = core.raft.status();
      return { leaderId: BigInt(leader), isLearner: config.learners.includes(core.id) };
    },
    isLeader: () => leadership.isLeader,
    onLeadership: (listener) => leadership.changed.on(listener),
    ...createMembershipApi(core, { barrier, calls, random }),
    ...createLeadershipApi(core),
    ...createAlarmApi(core, parts),
    async hash(revision) {
      lifecycle.checkRunning();
      return hashInSlices({ time, replica }, revision);
    },
    openCopy,
    snapshot: async (options) => writeSnapshot({ clock: time, createSha256 }, await openCopy(), options),
    raiseFormat: () => checkpointer.raiseFormat(),
    defragment: () => checkpointer.defragment(),
    onDamage: (listener) => damage.onDamage(listener),
    onFailure: lifecycle.onFailure,
    async stop() {
      lifecycle.stop();
      await transport.close();
      await transfer.stop();
      await scrub.stop();
      await checkpointer.stop();
      await log.close();
      await checkpoints.close();
    },
  };
}

function createKv({ random }: MemberDeps, core: Core, parts: MemberParts, quota: Quota): Kv {
  const { barrier, calls, health, proposals, watches } = parts;
  const writes = createWrites({ health, quota, proposals });
  return {
    ...createKeyApi(core, { health, barrier, writes }),
    ...createLeaseApi(core, { health, barrier, writes, calls, random }),
    watch: (request) => watches.open(request),
    status: createKvStatus(core, parts),
  };
}
