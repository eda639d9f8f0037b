import { CodedError, invariant } from '@trireme/base';
import type { Disk, Logger, StateLevel, Time } from '@trireme/ports';
import { type AuthMeta, packAuth } from '../auth/index.ts';
import { openLog } from '../log/index.ts';
import type { MemberAddress } from '../member/replica/index.ts';
import { type Checkpoints, openCheckpoints, type StateMeta } from '../member/storage/index.ts';
import { encodeRecord, type NamedRecord, packLeases } from '../mvcc/index.ts';
import { createConfiguration } from '../raft/index.ts';
import {
  damagedPage,
  type EtcdLease,
  type EtcdVersion,
  etcdBuckets,
  ownBuckets,
  readArchived,
  readVersion,
  SnapshotFileError,
} from '../snapshot-file/index.ts';
import type { OpenedSnapshot } from './open-snapshot.ts';
import { oldestRevision, type PointInTime, resolvePoint } from './point-in-time.ts';

export interface RestoreDeps {
  /** The new member's directory and state database. Both must be empty. */
  readonly disk: Disk;
  readonly level: StateLevel;
  readonly time: Time;
  readonly logger: Logger;
}

/**
 * Lifts the revision above those that clients of the old cluster have seen. The history is then compacted, so that watches from
 * an old revision fail and clients list again. With neither field, revision and history stay.
 */
export interface RevisionRaise {
  /** Added to the revision. */
  readonly bumpRevision?: number | undefined;
  /** In place of `bumpRevision`: the new revision. It is at least one above the old one. */
  readonly raiseTo?: number | undefined;
}

export function raiseRevision(
  space: Pick<StateMeta['space'], 'revision' | 'compactRevision'>,
  { bumpRevision = 0, raiseTo }: RevisionRaise,
): typeof space {
  const revision = raiseTo === undefined ? space.revision + bumpRevision : Math.max(raiseTo, space.revision + 1);
  return { revision, compactRevision: revision > space.revision ? revision : space.compactRevision };
}

export interface RestoreRequest extends RevisionRaise {
  /** All members of the new cluster. Must be the same for each of them. */
  readonly members: readonly { readonly id: bigint; readonly name?: string | undefined; readonly peerUrl: string }[];
  /** The id of the new cluster. Must be the same for each member, and never used before. */
  readonly clusterId: bigint;
  /** Default: the newest state in the snapshot. */
  readonly at?: PointInTime | undefined;
  /** Leaves out users and roles: every client that can connect then reads and writes all keys. Default: restores them. */
  readonly withoutUsers?: boolean | undefined;
}

export interface RestoreReport {
  /** The revision of the snapshot that was restored. */
  readonly restoredRevision: number;
  /** The first revision of the new cluster. */
  readonly revision: number;
  readonly compactRevision: number;
  readonly versions: number;
  readonly leases: number;
  /** Leases that have ended since the restored revision. They expire again after a minute. */
  readonly revivedLeases: number;
}

/**
 * For keys whose lease had ended by the time of the snapshot. They must not stay for ever; an owner that still exists
 * writes them again.
 */
const revivedTtlSeconds = 60;

/** The whole state takes the place of the first entry of the new cluster's log. */
const firstPlace = { index: 1, term: 1 };

/**
 * Creates the data of a new member from a snapshot. Each member of the new cluster is created from the same file with
 * the same request. They then start like members that had stopped together.
 */
export async function restoreSnapshot(
  deps: RestoreDeps,
  snapshot: OpenedSnapshot,
  request: RestoreRequest,
): Promise<RestoreReport> {
  const { members, bumpRevision = 0, withoutUsers = false } = request;
  invariant(
    members.length > 0 && bumpRevision >= 0,
    'restore the snapshot: it needs members, and bumpRevision must not be negative',
  );
  const range = { fromRevision: await oldestRevision(snapshot), toRevision: await newestRevision(snapshot) };
  const restoredRevision = request.at ? resolvePoint(request.at, range, snapshot.facts) : range.toRevision;
  const compacted = Math.min(snapshot.facts.compactRevision, restoredRevision);
  const { revision, compactRevision } = raiseRevision(
    { revision: restoredRevision, compactRevision: compacted },
    request,
  );
  const { checkpoints, stored } = await openCheckpoints(deps.level, deps.time);
  if (stored)
    throw new CodedError(
      'not-empty',
      'restore the snapshot: the data directory contains a state already. Give an empty one.',
    );
  const { log } = await openLog(deps);
  try {
    const { generation, versions, leases } = await storeVersions(
      checkpoints,
      snapshot,
      restoredRevision,
      compactRevision,
    );
    await checkpoints.commit({
      generation,
      meta: newMeta(
        request,
        { revision, compactRevision, leases: packLeases(leases) },
        withoutUsers ? undefined : packAuth(snapshot.facts.auth),
      ),
    });
    await log.append({
      hardState: { term: firstPlace.term, vote: 0, commit: firstPlace.index },
      mark: firstPlace,
      entries: [],
    });
    const revivedLeases = leases.length - snapshot.facts.leases.length;
    return { restoredRevision, revision, compactRevision, versions, leases: leases.length, revivedLeases };
  } finally {
    await log.close();
  }
}

/** The size of a batch in memory. LevelDB uses a few times as much. */
const batchBytes = 1 << 20;

/** Copies the versions into a new generation in batches, because a snapshot may be larger than the memory. */
async function storeVersions(
  checkpoints: Checkpoints,
  snapshot: OpenedSnapshot,
  revision: number,
  compactRevision: number,
): Promise<{ readonly generation: number; readonly versions: number; readonly leases: readonly EtcdLease[] }> {
  const generation = checkpoints.generation + 1;
  // Delete the records of an earlier, failed attempt.
  await checkpoints.clearGeneration(generation);
  const leases = withRevived(snapshot.facts.leases);
  let versions = 0;
  let batch: NamedRecord[] = [];
  let bytes = 0;
  // A member does not start unless each revision after the compaction has a version. These come in order.
  let due = Math.max(compactRevision, 1) + 1;
  for await (const version of versionsAt(snapshot, revision)) {
    if (version.revision === due) due += 1;
    leases.see(version.lease);
    const record = toRecord(version);
    versions += 1;
    bytes += record.record.length;
    batch.push(record);
    if (bytes < batchBytes) continue;
    await checkpoints.put(generation, batch);
    batch = [];
    bytes = 0;
  }
  if (due <= revision)
    throw new SnapshotFileError(
      'damaged',
      `restore the snapshot: it lacks the changes of revision ${due}. The file is damaged; take another copy.`,
    );
  await checkpoints.put(generation, batch);
  return { generation, versions, leases: leases.all };
}

/** Snapshots of etcd do not contain the revision: it is that of the newest version, or of a later compaction. */
async function newestRevision(snapshot: OpenedSnapshot): Promise<number> {
  const { revision, compactRevision } = snapshot.facts;
  if (revision !== undefined) return revision;
  let newest = Math.max(1, compactRevision);
  for await (const version of readVersions(snapshot)) newest = Math.max(newest, version.revision);
  return newest;
}

async function* readVersions(snapshot: OpenedSnapshot): AsyncGenerator<EtcdVersion> {
  for await (const { elements, place } of snapshot.elements(etcdBuckets.key)) {
    for (const { key, value } of elements) {
      const version = readVersion(key, value);
      if (!version) throw damagedPage(place, 'a version in it cannot be read');
      yield version;
    }
  }
}

/**
 * All versions that a read can find at `revision`, or at an older revision that is not compacted. In no particular
 * order.
 */
async function* versionsAt(snapshot: OpenedSnapshot, revision: number): AsyncGenerator<EtcdVersion> {
  if (revision < snapshot.facts.compactRevision) {
    for await (const { elements, place } of snapshot.elements(ownBuckets.archive)) {
      for (const { key, value } of elements) {
        const archived = readArchived(key, value);
        if (!archived) throw damagedPage(place, 'an archived version in it cannot be read');
        const { version, supersededBy } = archived;
        if (version.revision <= revision && supersededBy > revision) yield version;
      }
    }
  }
  for await (const version of readVersions(snapshot)) {
    if (version.revision > revision) break;
    // etcd's tools leave a record without a key when they raise the revision.
    if (version.key.length > 0) yield version;
  }
}

function toRecord({ revision, sub, tombstone, key, value, ...fields }: EtcdVersion): NamedRecord {
  const dead = { createRevision: 0, version: 0, lease: 0n };
  const version = { ...fields, sub, key, value, modRevision: revision, ...(tombstone && dead) };
  return { revision, sub, record: encodeRecord(version) };
}

/** Collects leases that versions refer to and that the snapshot lacks. */
function withRevived(known: readonly EtcdLease[]): {
  see(lease: bigint): void;
  readonly all: readonly EtcdLease[];
} {
  const seen = new Set([0n, ...known.map(({ id }) => id)]);
  const all = [...known];
  return {
    all,
    see(id) {
      if (seen.has(id)) return;
      seen.add(id);
      all.push({ id, ttlSeconds: revivedTtlSeconds });
    },
  };
}

function newMeta(
  { members, clusterId }: RestoreRequest,
  space: StateMeta['space'],
  auth: AuthMeta | undefined,
): StateMeta {
  const addresses = members.map(
    ({ id, name = '', peerUrl }): MemberAddress => ({ id: Number(id), name, peerUrls: [peerUrl], clientUrls: [] }),
  );
  const config = createConfiguration(addresses.map(({ id }) => id));
  return { replica: { clusterId, ...firstPlace, config, addresses, auth, sessions: [] }, space };
}
