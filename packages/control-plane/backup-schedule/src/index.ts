/**
 * The decisions about a cluster's backups and their copies in a repository. `@trireme/backup-schedule/host` acts on them.
 *
 * @example
 * const step = planBackups({ nowMs, intervalMs, takenAtMs: [], savePauseMs: 0 });
 */

export {
  type BackupFlags,
  type BackupKeys,
  keysOf,
  otherWriter,
  passphraseBytes,
  passphraseFrom,
} from './backup-setup.ts';
export { neededBytes } from './plan-backups.ts';
export { type Rehearsed, sampleOfClaims } from './rehearsal.ts';
