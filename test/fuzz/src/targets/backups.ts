import { ok } from 'node:assert';
import { type Bytes, CodedError, utf8 } from '@trireme/base';
import { type Disk, silentLogger } from '@trireme/ports';
import { type OpenedSnapshot, openSnapshot, restoreSnapshot, snapshotStatus } from '@trireme/store';
import { packTar } from 'modern-tar';
import { entryNames } from '../../../../packages/operations/backup/src/archive/format.ts';
import { readEntries } from '../../../../packages/operations/backup/src/archive/open-backup.ts';
import { recordsOfSnapshot } from '../../../../packages/operations/backup/src/engine/snapshot-records.ts';
import {
  createDatabaseWriter,
  etcdBuckets,
  ownBuckets,
  putArchived,
  putVersion,
  writeFacts,
} from '../../../../packages/storage/store/src/snapshot-file/index.ts';
import { sourceOf } from '../../../../packages/storage/store/test/backup/memory-copy.ts';
import { machine, peer, World } from '../../../../packages/storage/store/test/backup/world.ts';
import type { FuzzTarget } from '../target.ts';

/** Has the smallest pages, so that most mutations meet a record. */
function snapshotSeed(): Bytes {
  const pages: Bytes[] = [];
  const writer = createDatabaseWriter({ pageBytes: 512, write: (written) => pages.push(written) });
  const versionOf = (revision: number, key: string, value = '', lease = 0n) => ({
    ...{ revision, sub: 0, tombstone: value === '', createRevision: revision, version: 1, lease },
    ...{ key: utf8(key), value: utf8(value) },
  });
  const keys = writer.bucket(etcdBuckets.key);
  const versions = [
    ['a', 'x'.repeat(400)],
    ['/trireme/settings', '{"clusterName":"a"}'],
    ['/trireme/encryption/key', 'k'],
    ['b', 'c'],
    ['a', ''],
  ] as const;
  for (const [i, [key, value]] of versions.entries())
    putVersion(keys, versionOf(4 + i, key, value, key === 'b' ? 5n : 0n), false);
  putArchived(writer.bucket(ownBuckets.archive), { supersededBy: 4, version: versionOf(2, 'a', 'old') }, false);
  writeFacts(writer, {
    ...{ revision: 8, newestVersion: 8, compactRevision: 4, clusterId: 7n, takenAtMs: 4_000, members: [] },
    consensus: { index: 9, term: 1 },
    leases: [5n, 6n].map((id) => ({ id, ttlSeconds: 60 })),
    marks: [3, 6].map((revision) => ({ revision, unixMs: revision * 500 })),
    auth: {
      isEnabled: false,
      revision: 3,
      users: new Map([['u', { password: utf8('p'), hasNoPassword: false, roles: ['r'] }]]),
      roles: new Map([['r', { permissions: [{ access: 'read', key: utf8('a'), rangeEnd: utf8('b') }] }]]),
    },
  });
  return Buffer.concat([writer.finish().head, ...pages]);
}

function archiveSeed(): Promise<Bytes> {
  const ca = { certificatePem: 'c', privateKeyPem: 'k' };
  const entries = {
    [entryNames.manifest]: {
      formatVersion: 1,
      clusterName: 'a',
      memberName: 'b',
      network: {},
      flags: {},
      keyServices: [],
    },
    [entryNames.secrets]: { formatVersion: 2, ca, peerCa: ca, encryptionKey: { current: 'k' } },
    [`${entryNames.files}/etc/a`]: {},
    [entryNames.snapshot]: {},
  };
  return packTar(
    Object.entries(entries).map(([name, value]) => {
      const body = utf8(JSON.stringify(value));
      return { header: { name, size: body.length }, body };
    }),
  );
}

/** Undefined for an error with a code: its message names the damage and the remedy. */
const unlessCoded = <T>(work: Promise<T>): Promise<T | undefined> =>
  work.catch((error: unknown) => {
    if (error instanceof CodedError && error.code !== 'bad-protobuf') return undefined;
    throw error;
  });

/** A new log fills 32 MiB with zeros, in pieces of 1 MiB. That would take nearly all the time. */
function withoutZeroFill(disk: Disk): Disk {
  return {
    ...disk,
    async open(path, mode) {
      const file = await disk.open(path, mode);
      const write: typeof file.write = async (at, bytes) =>
        bytes.length < 1 << 19 ? file.write(at, bytes) : undefined;
      return { ...file, write };
    },
  };
}

/** A restore is refused, or a member starts from its result, has no key from the future, and takes a write. */
async function checkRestore(snapshot: OpenedSnapshot, unixMs: number | undefined): Promise<boolean> {
  const [world, own] = [new World(), machine(1)];
  const deps = { disk: withoutZeroFill(own.disk.attach()), level: own.level, time: world.time, logger: silentLogger };
  const request = { members: [{ id: own.id, peerUrl: peer(own.id).url }], clusterId: 9n, withoutUsers: true };
  const at = unixMs === undefined ? undefined : { unixMs };
  const report = await unlessCoded(world.run(restoreSnapshot(deps, snapshot, { ...request, at })));
  if (!report) return false;
  await world.start([own]);
  for (const { kv } of world.members) {
    const { kvs } = await world.all(kv);
    ok(
      kvs.every(({ modRevision }) => modRevision <= report.revision),
      'a key is newer than the store',
    );
    ok((await world.put(kv, 'a', 'b')) > report.revision, 'a write does not raise the revision');
  }
  await world.stop();
  return true;
}

/** Without the checksum, as with `--skip-hash-check`: no mutation would pass it. */
async function checkSnapshot(input: Buffer): Promise<boolean> {
  const snapshot = await unlessCoded(openSnapshot(sourceOf(new Uint8Array(input)), { checksum: 'unchecked' }));
  if (!snapshot) return false;
  await unlessCoded(recordsOfSnapshot(snapshot));
  const status = await unlessCoded(snapshotStatus(snapshot));
  // Commands print these times.
  for (const ms of [status?.takenAtMs, status?.pointInTime.fromMs]) new Date(ms ?? 0).toISOString();
  return checkRestore(snapshot, (status?.hash ?? 0) % 4 === 0 ? 1_600 : undefined);
}

/** The tar file after its decryption. Its reader reports every error as damage, so only hangs and results count. */
async function checkArchive(input: Buffer): Promise<boolean> {
  const contents = await readEntries(
    'backup',
    ReadableStream.from([input]) as ReadableStream<Bytes>,
    async () => {},
  ).catch(() => undefined);
  if (!contents) return false;
  const { clusterName, memberName, keyServices, flags, files, secrets } = contents;
  ok(typeof clusterName === 'string' && typeof memberName === 'string', 'the backup has no names');
  ok(Array.isArray(keyServices) && typeof flags === 'object', 'the backup has no settings');
  ok(typeof secrets.encryptionKey?.current === 'string' && secrets.ca && secrets.peerCa, 'the backup has no keys');
  ok(
    files.every(({ path }) => path.startsWith('/')),
    'a path is relative',
  );
  return true;
}

/** An input is a decrypted backup if it begins as one, and a snapshot otherwise. */
export const target: FuzzTarget = {
  isAsync: true,
  seeds: async () => [snapshotSeed(), await archiveSeed()],
  check: (input) => (input.toString('latin1', 0, 6) === 'backup' ? checkArchive(input) : checkSnapshot(input)),
};
