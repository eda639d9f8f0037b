/**
 * Snapshot files in etcd's format: a bbolt database with etcd's buckets, followed by its SHA-256. etcd's tools can read these
 * files, and this package can read those of etcd. Pure: the writer returns pages and the reader requests bytes, without access to
 * files.
 *
 * @example
 * const writer = createDatabaseWriter({ pageBytes: 4096, write: (pages) => parts.push(pages) });
 * const keys = writer.bucket(etcdBuckets.key);
 * putVersion(keys, version, false);
 * const { head, sizeBytes } = writer.finish();
 */
export {
  type BucketRoot,
  bucketRoot,
  type Database,
  type Elements,
  openDatabase,
  type Read,
  readBucket,
} from './database-reader.ts';
export { createDatabaseWriter, type DatabaseLayout, type DatabaseWriter } from './database-writer.ts';
export type { EtcdLease, EtcdVersion } from './etcd-records.ts';
export { damagedPage } from './page-format.ts';
export { createSha256, type Sha256, sha256Bytes } from './sha256.ts';
export {
  createFactsReader,
  etcdBuckets,
  factBuckets,
  ownBuckets,
  type ReadFacts,
  type SnapshotFacts,
  type TimeMark,
  writeFacts,
} from './snapshot-facts.ts';
export { SnapshotFileError, type SnapshotFileErrorCode } from './snapshot-file-error.ts';
export { type ArchivedVersion, putArchived, putVersion, readArchived, readVersion } from './version-buckets.ts';
