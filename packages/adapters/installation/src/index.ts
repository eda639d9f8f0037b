/**
 * Trireme as a part of a machine: the installed releases, the configuration file, and the systemd units that start a server or an
 * agent at boot.
 *
 * @example
 * import { installRelease, serviceFiles, switchRelease, systemctl } from '@trireme/adapter-installation';
 *
 * switchRelease(installRelease({ source: '/root/trireme' }).name);
 * systemctl('restart', serviceFiles('server').unitName);
 */

export {
  type Config,
  type ConfigEntry,
  type ConfigSection,
  type ConfigValue,
  configuredPath,
  dataDirectoryOf,
  defaultConfigFile,
  entriesFor,
  readConfig,
  withChanges,
  writeConfig,
} from './config-file.ts';
export {
  allowFirstStart,
  checkData,
  forgetData,
  hasRecordFile,
  isNewToken,
  isPartOfMachine,
  type PartData,
  readDataRecord,
  recordData,
  recordRefusal,
  waitForData,
} from './data-record.ts';
export type { DataOwner, FoundData } from './judge-data.ts';
export { releaseFiles } from './release-files.ts';
export {
  currentRelease,
  installationPaths,
  installedReleases,
  installRelease,
  type Release,
  releaseNamed,
  removeOldReleases,
  startProblem,
  switchRelease,
} from './releases.ts';
export { enableDurably, removeResumeUnit, writeResumeUnit } from './resume-unit.ts';
export { removeService, type ServiceFiles, serviceFiles, writeService } from './service-files.ts';
export { dataDirFlag, joinFlags, recordFirstCommand, setupLine } from './setup-line.ts';
export { hasSystemd, lastLogLines, systemctl, unitState } from './systemd.ts';
export {
  commandOfUnit,
  environmentText,
  inheritedEnvironment,
  parseEnvironment,
  type ServicePart,
  unitFile,
} from './unit-file.ts';
