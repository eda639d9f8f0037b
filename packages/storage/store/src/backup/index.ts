/**
 * Backups of a store: writes a member's state as a snapshot file in etcd's format, reads such files, and creates new
 * members from them.
 *
 * @example
 * const { pieces } = await writeSnapshot({ clock }, copy);
 * for await (const piece of pieces) await append(piece);
 * const snapshot = await openSnapshot(await sourceOfFile(file));
 * const { hash, revision } = await snapshotStatus(snapshot);
 */
export { createLogReader, type LoggedCommand, type LogReader } from './log-reader.ts';
export { type OpenedSnapshot, type OpenSnapshotOptions, openSnapshot } from './open-snapshot.ts';
export type { PointInTime } from './point-in-time.ts';
export { type RecoverDeps, type RecoveryPlan, recoverMember, storedRevision } from './recover-member.ts';
export {
  type RestoreDeps,
  type RestoreReport,
  type RestoreRequest,
  type RevisionRaise,
  restoreSnapshot,
} from './restore-snapshot.ts';
export { type SnapshotSource, sourceOfFile } from './snapshot-source.ts';
export { type SnapshotStatus, snapshotStatus } from './snapshot-status.ts';
export { writeSnapshot } from './write-snapshot.ts';
