/**
 * Saves a cluster in one encrypted file, or its store in a snapshot; restores both; and recovers a cluster from its last member.
 *
 * @example
 * const facts = await backUpCluster(target, 'cluster.tar.age');
 */

export {
  type ClaimName,
  type CopyQuestion,
  findClaimCopy,
  listCopies,
  restoreClaim,
  saveClaim,
} from './claims/claim-backups.ts';
export { backUpCluster, listBackups, passphraseOfCluster, scratchDirectory } from './cluster-backups.ts';
export { forceNewCluster, type RecoverOptions, recoverFromLastMember, recoverStore } from './recover.ts';
export { rehearse } from './rehearse.ts';
export { type Download, withDownload } from './repository-backups.ts';
export { restoreBackup } from './restore-backup.ts';
export { restoreFromSnapshot } from './restore-from-snapshot.ts';
export { type BackupFacts, requestSnapshot, runBackupJob, verifyBackup } from './save-backup.ts';
export { writeSnapshotFile } from './save-file.ts';
export { withSnapshotFile } from './snapshot-disk-file.ts';
export {
  defaultEndpoint,
  type EndpointOptions,
  type RestoreOptions,
  type SaveOptions,
  type StatusOptions,
} from './snapshot-options.ts';
