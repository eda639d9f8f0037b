/**
 * The processes `server` and `controllers` on a real machine: a member with its data directory, sockets, certificates,
 * audit log and configuration files.
 */

export type { Passphrase } from '@trireme/membership';
export { followSettings } from './access/follow-settings.ts';
export { memberAccess } from './access/member-access.ts';
export { readAuthentication } from './access/read-authentication.ts';
export { readAuthorization } from './access/read-authorization.ts';
export { readProxyCa } from './access/read-request-header.ts';
export { deliveryLimits } from './audit/delivery-limits.ts';
export { answerNode, type BackupContents, type BackupList, backupPaths } from './backup/backup-api.ts';
export { type BackupFile, backupFilesIn } from './backup/backup-files.ts';
export { checkBackupOptions, defaultBackupDirectory } from './backup/backup-options.ts';
export type { CopyList } from './backup/list-copies.ts';
export type { MemberSettings, SettingsFile } from './backup/member-settings.ts';
export { derivedKeys, readPassphraseFile } from './backup/passphrase.ts';
export { readCredentials, readRepository } from './backup/repository.ts';
export { type RepositoryState, repositoryPaths } from './backup/repository-api.ts';
export { type BackupJob, backupJobCommand, type RehearsalJob } from './backup/run-in-child.ts';
export { checkVirtualAddress } from './check-virtual-address.ts';
export { readSchedulerSetup } from './controllers/read-scheduler-setup.ts';
export { inspectDirectory, setAside } from './member/data-directory.ts';
export { readEncryptionFile } from './member/encryption-file.ts';
export { markRecovered, memberData } from './member/member-data.ts';
export { readAdmissionControl } from './member/read-admission-control.ts';
export { memberAddresses } from './member-addresses.ts';
export { advertisedAddress } from './own-address.ts';
export {
  type AccessOptions,
  type AdmissionOptions,
  type AuditOptions,
  type BackupOptions,
  type ControllersOptions,
  checkObjectsCommand,
  type ServerOptions,
} from './server-options.ts';
export { clusterSettingsIn } from './settings/agree-on-settings.ts';
