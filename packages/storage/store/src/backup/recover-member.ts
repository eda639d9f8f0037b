import { type Bytes, CodedError } from '@trireme/base';
import type { Disk, Logger, StateLevel, Time } from '@trireme/ports';
import { hasLog, openLog } from '../log/index.ts';
import { defaultOptions } from '../member/options.ts';
import { createMemberRegistry, createReplica, encodeAddresses, type MemberAddress } from '../member/replica/index.ts';
import { emptyMeta } from '../member/start-up.ts';
import { generationBounds, openCheckpoints } from '../member/storage/index.ts';
import { createKeySpace } from '../mvcc/index.ts';
import {
  type ConfigChange,
  type Configuration,
  changeConfiguration,
  type Entry,
  emptyConfiguration,
  isJoint,
  membersOf,
} from '../raft/index.ts';
import { type RevisionRaise, raiseRevision } from './restore-snapshot.ts';

export interface RecoverDeps {
  /** The stopped member. */
  readonly id: bigint;
  /** The option that the member starts with. It counts only if the member has not stored a state yet. */
  readonly clusterId?: bigint | undefined;
  readonly disk: Disk;
  readonly level: StateLevel;
  readonly time: Time;
  readonly logger: Logger;
}

export interface RecoveryPlan {
  /** All entries up to here are kept. */
  readonly lastIndex: number;
  /** Kept entries that this member does not know to be committed. They may have been acknowledged. */
  readonly uncertainEntries: number;
  /** The members that are removed. Empty if the member is alone already. */
  readonly removed: readonly bigint[];
  /** Their names and addresses, as far as this member knows them. */
  readonly addresses: readonly MemberAddress[];
  /** Only the state is left, so all writes after its last checkpoint are lost. */
  readonly isLogLost: boolean;
}

/**
 * Makes a member the only one of its cluster, after the majority was lost for ever: removes the others in its log, as
 * if all had agreed. Writes that only the others had acknowledged are lost. The others stop as soon as they reach
 * this member. Until then a majority of them would go on as a second cluster.
 *
 * This equals etcd's --force-new-cluster, except for entries at the end of the log that are not known to be committed.
 * etcd drops them. Here they are kept: an acknowledged write may be among them, and an unacknowledged write may take
 * effect.
 *
 * A member that is alone already and has its log stays as it is, and keeps its revision.
 */
export async function recoverMember(
  deps: RecoverDeps,
  options: RevisionRaise & { readonly dryRun?: boolean } = {},
): Promise<RecoveryPlan> {
  const { checkpoints, stored } = await openCheckpoints(deps.level, deps.time);
  const applied = { index: stored?.meta.replica.index ?? 0, term: stored?.meta.replica.term ?? 0 };
  const id = Number(deps.id);
  const isLogLost = !(await hasLog(deps.disk));
  // Opening a lost log would create an empty one, with which the member could start as if it had lost nothing.
  const { entries, hardState, mark } = isLogLost
    ? { entries: [], hardState: { term: 0, commit: 0 }, mark: applied }
    : await withLog(deps, applied, async ({ contents }) => contents);
  const last = entries.at(-1) ?? mark;
  if (last.index === 0 && !stored) throw noState();
  const unapplied = entries.filter(({ index }) => index > applied.index);
  const config = configAtEnd(stored?.meta.replica.config, unapplied);
  const removed = othersIn(config, id);
  const addresses = addressesOf(removed, stored?.meta.replica.addresses, unapplied);
  const term = Math.max(hardState.term, last.term) + 1;
  const added = changesToOne(config, id).map(
    (change, i): Entry => ({
      index: last.index + 1 + i,
      term,
      kind: 'config',
      change,
      data: givenUp(change, addresses),
    }),
  );
  const uncertainEntries = Math.max(0, last.index - Math.max(hardState.commit, applied.index));
  const plan = { lastIndex: last.index, uncertainEntries, removed, addresses, isLogLost };
  if (options.dryRun || (added.length === 0 && !isLogLost)) return plan;

  // One checkpoint removes the others and raises the revision, so a crash leaves both or neither. It replaces the log, so members
  // that join receive this state, and do not compute their own from the entries.
  const space = stored ? (await checkpoints.build(stored, {})).space : createKeySpace({ stored: checkpoints.reader() });
  const before = stored?.meta ?? emptyMeta(deps.clusterId ?? defaultOptions.clusterId, space);
  const replica = createReplica(before.replica, space);
  for (const entry of [...unapplied, ...added]) replica.apply(entry);
  // An interrupted checkpoint leaves newer versions, which a raised revision would bring to life.
  await deps.level.clear(
    generationBounds(checkpoints.generation, { revision: checkpoints.revision, sub: 2 ** 32 - 1 }),
  );
  await checkpoints.write(space, {
    ...before,
    replica: replica.meta(configAtEnd(config, added)),
    space: { ...space.meta(), ...raiseRevision(space, options) },
  });
  // The votes of a lost log would make the new one look damaged.
  if (isLogLost) await deps.disk.remove('log');
  const end = { index: replica.index, term: replica.term };
  await withLog(deps, end, ({ log }) =>
    log.append({ hardState: { term, vote: id, commit: end.index }, mark: end, entries: [] }),
  );
  return plan;
}

/** The revision of a stopped member's last checkpoint. Undefined if it has none. */
export async function storedRevision({
  level,
  time,
}: Pick<RecoverDeps, 'level' | 'time'>): Promise<number | undefined> {
  return (await openCheckpoints(level, time)).stored?.meta.space.revision;
}

async function withLog<T>(
  deps: RecoverDeps,
  applied: { readonly index: number; readonly term: number },
  use: (opened: Awaited<ReturnType<typeof openLog>>) => Promise<T>,
): Promise<T> {
  const opened = await openLog(deps, { applied });
  return use(opened).finally(() => opened.log.close());
}

function configAtEnd(config: Configuration | undefined, entries: readonly Entry[]): Configuration {
  let current = config ?? emptyConfiguration;
  for (const entry of entries) {
    if (entry.kind !== 'config') continue;
    const next = changeConfiguration(current, entry.change);
    // A refused change has no effect, as when it is applied.
    if ('config' in next) current = next.config;
  }
  return current;
}

function addressesOf(
  ids: readonly bigint[],
  stored: readonly MemberAddress[] | undefined,
  entries: readonly Entry[],
): readonly MemberAddress[] {
  const registry = createMemberRegistry({ addresses: stored ?? [] });
  for (const entry of entries) if (entry.kind === 'config') registry.apply(entry.change, entry.data);
  return ids.flatMap((id) => registry.members.get(Number(id)) ?? []);
}

/** The data of an entry: marks the members that it removes. */
function givenUp({ changes }: ConfigChange, addresses: readonly MemberAddress[]): Bytes {
  const removed = addresses.filter((address) => changes.some(({ type, id }) => type === 'remove' && id === address.id));
  return encodeAddresses(removed.map((address) => ({ ...address, isGivenUp: true })));
}

function changesToOne(config: Configuration, id: number): readonly ConfigChange[] {
  const changes: ConfigChange[] = [];
  let current = config;
  const make = (change: ConfigChange): void => {
    const next = changeConfiguration(current, change);
    if ('refusal' in next) throw new CodedError('refused', `recover the member: ${next.refusal}`);
    changes.push(change);
    current = next.config;
  };
  if (isJoint(current)) make({ changes: [], transition: 'auto' });
  if (!current.voters.includes(id)) make({ changes: [{ type: 'add-voter', id }], transition: 'auto' });
  for (const other of membersOf(current)) {
    if (other !== id) make({ changes: [{ type: 'remove', id: other }], transition: 'auto' });
  }
  return changes;
}

function othersIn(config: Configuration, id: number): readonly bigint[] {
  return membersOf(config)
    .filter((each) => each !== id)
    .map(BigInt);
}

function noState(): CodedError {
  return new CodedError(
    'no-state',
    'recover the member: its data directory has no log and no state. Give the directory of a member that has run.',
  );
}
