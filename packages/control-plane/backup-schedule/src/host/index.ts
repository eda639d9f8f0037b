/**
 * Keeps a member's backups behind ports, on a real machine or in a simulation, and finds the latest one in a repository.
 *
 * @example
 * const keeper = createBackupKeeper(ports, { member: 'm1', host: 'shop-1a2b3c4d', intervalMs, keep: 12, hasJoined, derived });
 * await keeper.run(signal);
 */

export { addBackupMetrics } from './backup-metrics.ts';
export { chooseLatest, type Latest } from './choose-latest.ts';
export type { FinishedRotation, RepositoryRequest } from './commands.ts';
export { type BackupKeeper, createBackupKeeper } from './keeper.ts';
export type { KeeperPorts, MemberNotes } from './ports.ts';
export { storePorts } from './store-ports.ts';
