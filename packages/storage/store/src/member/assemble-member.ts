import { createDeferred } from '@trireme/base';
import { membersOf } from '../raft/index.ts';
import { createTokens } from './auth/index.ts';
import type { Core } from './core.ts';
import {
  createLogRepair,
  createMissingLeader,
  HashCheck,
  Scrub,
  StateHealth,
  StateRepair,
  stopWhenSplit,
} from './integrity/index.ts';
import { createLeaseExpiry } from './leases/index.ts';
import {
  createAttributePublisher,
  createMembershipChanges,
  createOwnRemoval,
  createPeerAddresses,
} from './membership/index.ts';
import { type MemberDeps, ticksOf } from './options.ts';
import { createHeartbeatTimes, createLeaderCalls } from './peers/index.ts';
import { createReadBarrier, createWatches } from './reads/index.ts';
import {
  createLeaderHandover,
  createRequestForwarding,
  createTimeMarks,
  Proposals,
  startDriver,
} from './replication/index.ts';
import { startTicker } from './runtime/index.ts';
import type { StartState } from './start-up.ts';
import { Checkpointer, createStorageQueue, Sweeper } from './storage/index.ts';
import { createStateInstaller, StateTransfer } from './transfer/index.ts';

/** The parts of a member that its calls use. */
export type MemberParts = ReturnType<typeof createRequestParts> & ReturnType<typeof createStateParts>;

/**
 * Creates the parts of a member, each after the parts that it depends on, and starts them. Resolves when all entries are applied
 * that were known to be committed at the start.
 */
export async function assembleMember(deps: MemberDeps, core: Core, start: StartState): Promise<MemberParts> {
  const { commit } = start.seed.hardState;
  const replayed = awaitReplay(core, commit);
  const requests = createRequestParts(deps, core, start);
  const state = createStateParts(deps, core, start, requests);
  const { proposals, barrier, calls, leases, membership, addresses, logRepair, missingLeader, hashCheck } = requests;
  const { health, transfer, handover, stateRepair, scrub } = state;
  const { measures, random, calm } = deps;
  const heartbeats =
    measures && createHeartbeatTimes(core.time, (id, ms) => measures.heartbeatAnswered(BigInt(id), ms));
  startDriver(core, { proposals, reads: barrier, snapshots: transfer, heartbeats });
  core.lifecycle.stopping.on(core.leadership.resign);
  stopWhenSplit(core);
  core.peers.open();
  addresses.update();
  health.update();
  const { tickMs } = ticksOf(core.options);
  const isAlone = (): boolean => core.leadership.isLeader && membersOf(core.raft.status().config).length === 1;
  // Members that start together must not tick in step, or they would all stand for election at once.
  startTicker(core, { tickMs, firstMs: random.float() * tickMs, calm, isAlone }, [
    core.raft,
    proposals,
    barrier,
    calls,
    leases,
    membership,
    transfer,
    scrub,
    createTimeMarks(core, proposals),
    addresses,
    createAttributePublisher(core, calls),
    createOwnRemoval(core),
    logRepair,
    missingLeader,
    hashCheck,
    stateRepair,
    handover,
  ]);
  core.loop.wake();
  if (core.replica.index < commit) await replayed;
  if (core.options.campaignsAtStart) {
    core.raft.campaign();
    core.loop.wake();
  }
  return { ...requests, ...state };
}

/** Resolves when the replica has applied `index`, or cannot get there without a repair. */
function awaitReplay({ replica, applied, lifecycle }: Core, index: number): Promise<void> {
  const replayed = createDeferred<void>();
  const stopListening = applied.on(() => {
    if (replica.index < index && !replica.isHalted) return;
    stopListening();
    replayed.resolve();
  });
  lifecycle.stopping.on(() => replayed.resolve());
  return replayed.promise;
}

/** Requests of clients and members on their way to the leader, and the leader's answers. */
function createRequestParts({ transport, peers }: MemberDeps, core: Core, { repair }: StartState) {
  const { requestTimeoutMs: timeoutMs, heartbeatMs } = core.options;
  const proposals = new Proposals(core, createRequestForwarding(core));
  const barrier = createReadBarrier(core);
  const calls = createLeaderCalls(core, { timeoutMs, resendMs: 10 * heartbeatMs });
  const leases = createLeaseExpiry(core, { proposals, barrier, calls });
  const logRepair = createLogRepair(
    core,
    repair,
    peers.map(({ id }) => Number(id)),
  );
  const missingLeader = createMissingLeader(core, logRepair);
  const membership = createMembershipChanges(core, { calls, logRepair });
  const addresses = createPeerAddresses(core, transport, peers);
  const hashCheck = new HashCheck(core, { proposals, calls });
  // Created before the log is applied again, which brings the tokens back.
  const tokens = createTokens(core, core.options.tokenTtlMs);
  return { proposals, barrier, calls, leases, logRepair, missingLeader, membership, addresses, hashCheck, tokens };
}

/** The stored state: checkpoints, transfers between members, and its repair. */
function createStateParts(
  { random, measures }: MemberDeps,
  core: Core,
  { checkpoints, damage, repairs, leftover }: StartState,
  { proposals, calls }: ReturnType<typeof createRequestParts>,
) {
  const { options, raft, log, replica, time, logger, applied } = core;
  const health = new StateHealth(core, repairs);
  const watches = createWatches(core, health);
  const queue = createStorageQueue();
  const sweeper = new Sweeper({ replica, checkpoints, queue, time, leftover }, options.retentionMs);
  const written = measures && ((ms: number) => measures.checkpointWritten(ms));
  const checkpointer = new Checkpointer(
    { raft, log, replica, checkpoints, sweeper, queue, damage, time, logger, applied, written },
    options,
  );
  const installer = createStateInstaller(
    { raft, replica, checkpoints, checkpointer, sweeper, queue, damage, time, logger },
    options.valueCacheBytes,
  );
  const parts = { checkpoints, checkpointer, sweeper, installer, damage, watches, trust: health };
  const transfer = new StateTransfer(core, parts);
  const scrub = new Scrub({ checkpoints, replica, time, logger, damage, queue, health, transfer, random }, options);
  const handover = createLeaderHandover(core, checkpointer);
  const stateRepair = new StateRepair(core, { health, damage, transfer, proposals, calls, handover });
  return { health, watches, checkpointer, transfer, scrub, handover, stateRepair };
}
