import { type Bytes, concatBytes, invariant } from '@trireme/base';
import { type CallOptions, type Clock, KvError, type StoreMemberInfo, type StoreSnapshot } from '@trireme/ports';
import type { StoredCopy, StoredVersion } from '../member/storage/index.ts';
import {
  createDatabaseWriter,
  createSha256,
  type DatabaseLayout,
  type DatabaseWriter,
  type EtcdVersion,
  etcdBuckets,
  ownBuckets,
  putArchived,
  putVersion,
  type Sha256,
  type SnapshotFacts,
  sha256Bytes,
  writeFacts,
} from '../snapshot-file/index.ts';

export interface WriteSnapshotDeps {
  readonly clock: Pick<Clock, 'now'>;
  readonly createSha256?: (() => Sha256) | undefined;
}

/** etcd's page size. The machine's own does not matter. */
const pageBytes = 4096;
/** Large enough to send efficiently, small enough for one turn of the event loop. */
const pieceBytes = 64 << 10;

/**
 * Writes a member's state as a snapshot file. It reads the copy twice, first for the layout and then for the contents,
 * so it needs no disk space. The disk may be full when a backup is needed most.
 */
export async function writeSnapshot(
  deps: WriteSnapshotDeps,
  copy: StoredCopy,
  { signal }: CallOptions = {},
): Promise<StoreSnapshot> {
  const takenAtMs = deps.clock.now();
  // A caller that aborts may never read the pieces, and the generator would never release the copy.
  signal?.addEventListener('abort', () => void copy.release().catch(() => undefined));
  try {
    const measured = createDatabaseWriter({ pageBytes });
    for await (const _ of writeBuckets(measured, copy, takenAtMs, true))
      if (signal?.aborted) throw new KvError('cancelled', 'take a snapshot: the caller cancelled the request.');
    const layout = measured.finish();
    return {
      revision: copy.meta.revision,
      sizeBytes: layout.sizeBytes + sha256Bytes,
      pieces: writePieces(copy, takenAtMs, layout, (deps.createSha256 ?? createSha256)()),
    };
  } catch (error) {
    await copy.release();
    throw error;
  }
}

async function* writePieces(
  copy: StoredCopy,
  takenAtMs: number,
  layout: DatabaseLayout,
  sum: Sha256,
): AsyncGenerator<Bytes> {
  const { head, sizeBytes } = layout;
  let waiting: Bytes[] = [head];
  let waitingBytes = head.length;
  let written = 0;
  const take = (): Bytes => {
    const piece = concatBytes(waiting);
    waiting = [];
    waitingBytes = 0;
    written += piece.length;
    sum.update(piece);
    return piece;
  };
  try {
    const write = (pages: Bytes): void => {
      waiting.push(pages);
      waitingBytes += pages.length;
    };
    const writer = createDatabaseWriter({ pageBytes, write });
    for await (const _ of writeBuckets(writer, copy, takenAtMs, false)) if (waitingBytes >= pieceBytes) yield take();
    const again = writer.finish();
    yield take();
    invariant(
      written === sizeBytes && again.sizeBytes === sizeBytes,
      'write the snapshot: both reads of the copy must return the same',
    );
    yield sum.digest();
  } finally {
    await copy.release();
  }
}

/** Yields after each batch. */
async function* writeBuckets(
  writer: DatabaseWriter,
  copy: StoredCopy,
  takenAtMs: number,
  measure: boolean,
): AsyncGenerator<void> {
  let newestVersion = 0;
  const keys = writer.bucket(etcdBuckets.key);
  for await (const batch of copy.versions()) {
    for (const version of batch) {
      putVersion(keys, toEtcd(version), measure);
      newestVersion = version.modRevision;
    }
    yield;
  }
  const archive = writer.bucket(ownBuckets.archive);
  for await (const batch of copy.archived()) {
    for (const version of batch)
      putArchived(archive, { supersededBy: version.supersededBy, version: toEtcd(version) }, measure);
    yield;
  }
  writeFacts(writer, factsOf(copy, takenAtMs, newestVersion));
}

function toEtcd(stored: StoredVersion): EtcdVersion {
  const { modRevision: revision, sub, key, value, createRevision, version, lease } = stored;
  return { revision, sub, tombstone: version === 0, key, value, createRevision, version, lease };
}

function factsOf({ meta }: StoredCopy, takenAtMs: number, newestVersion: number): SnapshotFacts {
  const { index, term, config, addresses } = meta;
  const learners = new Set(config.learners);
  const members = addresses.map(
    ({ id, name, peerUrls, clientUrls }): StoreMemberInfo => ({
      id: BigInt(id),
      name,
      peerUrls,
      clientUrls,
      isLearner: learners.has(id),
    }),
  );
  const { revision, compactRevision, leases, clusterId, marks, auth } = meta;
  const consensus = { index, term };
  return { revision, compactRevision, leases, members, consensus, clusterId, takenAtMs, marks, newestVersion, auth };
}
