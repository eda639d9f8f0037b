import { CodedError, fromUtf8, hasCode, messageOf, utf8 } from '@trireme/base';
import type { Logger } from '@trireme/ports';
import { hasLog, LogDamagedError, openLog, type Repair, type WriteAheadLog } from '../log/index.ts';
import { createKeySpace, type GoneVersion, type KeySpace, StateDamagedError } from '../mvcc/index.ts';
import { type Configuration, type Entry, emptyConfiguration, type RaftSeed } from '../raft/index.ts';
import type { MemberDeps, MemberOptions } from './options.ts';
import { encodeAddresses, type ReplicaMeta } from './replica/index.ts';
import {
  type BuiltSpace,
  type Checkpoints,
  createDamage,
  type Damage,
  isUnreadable,
  openCheckpoints,
  openRepairHistory,
  type RepairHistory,
  type StateMeta,
  type StatePlace,
} from './storage/index.ts';

/** The state that a member starts with: from its disk, or empty for a new member. */
export interface StartState {
  readonly log: WriteAheadLog;
  readonly checkpoints: Checkpoints;
  readonly meta: StateMeta;
  readonly space: KeySpace;
  /** Compacted versions that are still stored. */
  readonly leftover: readonly GoneVersion[];
  /** The stored state is unreadable: the position in the log is known, but the key space for it is lost. */
  readonly isLost: boolean;
  readonly damage: Damage;
  readonly repairs: RepairHistory;
  readonly seed: RaftSeed;
  /** The part of the log that was lost and must be repaired. */
  readonly repair: Repair | undefined;
  /** Grows with every start, and tells the requests of this process from those of earlier ones. */
  readonly incarnation: number;
}

const incarnationFile = 'incarnation';
const firstTerm = 1;

export async function startUp(deps: MemberDeps, options: MemberOptions): Promise<StartState> {
  const { disk, time, logger } = deps;
  const incarnation = await nextIncarnation(deps);
  const level = await deps.level();
  const damage = createDamage(logger.with({ member: String(deps.id) }));
  const { valueCacheBytes: cacheBytes, repairFromPeers } = options;
  let hasLostPlace = false;
  const { checkpoints, stored } = await openCheckpoints(level, time, {
    damaged: damage.report,
    damagedHistory: damage.reportHistory,
    openFresh: deps.freshLevel,
    mayLose(error) {
      if (!repairFromPeers || !canRepair(deps, emptyConfiguration)) return false;
      logLostState(logger, error);
      hasLostPlace = true;
      return true;
    },
  });
  if (stored && !(await hasLog(disk)))
    throw new LogDamagedError('log', 0, 'the state is there, but all segments are missing or empty');
  const empty = { space: createKeySpace({ stored: checkpoints.reader(), cacheBytes }), gone: [], isLost: false };
  const mayRepair = repairFromPeers && canRepair(deps, stored?.meta.replica.config ?? emptyConfiguration);
  const build = (place: StatePlace): Promise<BuiltSpace> => checkpoints.build(place, { cacheBytes });
  const built = stored ? await buildOrLose(stored, build, mayRepair ? logger : undefined) : undefined;
  const { space, gone: leftover, isLost } = built ?? { ...empty, isLost: stored !== undefined || hasLostPlace };
  const meta = stored?.meta ?? emptyMeta(options.clusterId, space);
  const { index, term, config } = meta.replica;
  const repairs = await openRepairHistory({ disk, clock: time, logger });
  const state = { checkpoints, meta, space, leftover, isLost, damage, repairs, incarnation };
  const { segmentBytes } = options;
  const { log, contents, repair } = await openLog(
    { disk, time, logger },
    { segmentBytes, applied: { index, term }, repair: mayRepair },
  );
  // No member leads in the first term; its entries are the bootstrap entries. If they are missing, the first start crashed
  // before it wrote them.
  const { term: lastTerm } = contents.hardState;
  const isNew = index === 0 && contents.entries.length === 0 && lastTerm <= firstTerm && !repair;
  if (!isNew || options.join) {
    const last = contents.entries.at(-1)?.index ?? contents.mark.index;
    const commit = Math.max(index, Math.min(contents.hardState.commit, last));
    const hardState = { ...contents.hardState, commit };
    const { mark, entries } = contents;
    return { ...state, log, repair, seed: { hardState, config, mark, entries, applied: index, repair } };
  }
  // Every member of a new cluster starts with the same entries. Each entry adds one voter.
  const entries = bootstrapEntries(deps);
  const hardState = { term: firstTerm, vote: 0, commit: entries.length };
  await log.append({ hardState, entries });
  const seed: RaftSeed = { hardState, config, mark: { index: 0, term: 0 }, entries, applied: 0 };
  return { ...state, log, repair, seed };
}

function logLostState(logger: Logger, error: unknown): void {
  const message = 'the stored state is damaged; taking it from the other members';
  logger.log('error', message, { error: messageOf(error) });
}

/** Returns undefined if the stored state is damaged and a logger is given; without one, throws. */
async function buildOrLose(
  stored: StatePlace,
  build: (place: StatePlace) => Promise<BuiltSpace>,
  logger: Logger | undefined,
): Promise<(BuiltSpace & { readonly isLost: false }) | undefined> {
  try {
    return { ...(await build(stored)), isLost: false };
  } catch (error) {
    if (!logger || !(error instanceof StateDamagedError || isUnreadable(error))) throw error;
    logLostState(logger, error);
    return undefined;
  }
}

/** The other members must be a majority by themselves, or they could not elect a leader that repairs this one. */
function canRepair({ id, peers }: MemberDeps, config: Configuration): boolean {
  const voters = config.voters.length > 0 ? config.voters : peers.map((peer) => Number(peer.id));
  const others = voters.filter((voter) => voter !== Number(id)).length;
  return others >= (voters.length >> 1) + 1;
}

async function nextIncarnation({ disk }: MemberDeps): Promise<number> {
  let last = 0;
  try {
    last = Number(fromUtf8(await disk.readFile(incarnationFile)));
  } catch (error) {
    if (!hasCode(error, 'not-found')) throw error;
  }
  await disk.writeFileAtomic(incarnationFile, utf8(`${last + 1}`));
  return last + 1;
}

export function emptyMeta(clusterId: bigint, space: KeySpace): StateMeta {
  const replica: ReplicaMeta = {
    clusterId,
    index: 0,
    term: 0,
    config: emptyConfiguration,
    addresses: [],
    sessions: [],
  };
  return { replica, space: space.meta() };
}

function bootstrapEntries({ peers, id }: MemberDeps): readonly Entry[] {
  if (!peers.some((peer) => peer.id === id))
    throw new CodedError(
      'bad-peers',
      `start member ${id}: it is not among the cluster's members. Add it to the list, or join a running cluster.`,
    );
  const ordered = [...peers].sort((a, b) => (a.id < b.id ? -1 : 1));
  return ordered.map((peer, position): Entry => {
    const address = { id: Number(peer.id), name: peer.name ?? '', peerUrls: [peer.url], clientUrls: [] };
    const change = { changes: [{ type: 'add-voter', id: address.id }], transition: 'auto' } as const;
    return { index: position + 1, term: firstTerm, kind: 'config', change, data: encodeAddresses([address]) };
  });
}
