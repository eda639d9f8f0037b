/**
 * The table of all settings of `server`, `agent`, `up` and `setup`. The command line, its help, the configuration file, the reference,
 * the agreement of servers, backups and the types of the options come from it. To add a setting, add a row to a section.
 *
 * @example
 * import { defaults, flagsFor, type OptionsOf } from '@trireme/settings';
 *
 * const kept = (options: OptionsOf<'server'>): number => options.backupKeep ?? defaults.backupKeep;
 * flagsFor('server', { backupInterval: 90_000 }); // ['--backup-interval', '90s']
 */

export { isK3sConfig, type K3sNote, translateK3sConfig } from './k3s/translate-k3s-config.ts';
export { evictionSignals, type Taker, type TypeValues, taintEffects } from './row.ts';
export {
  defaults,
  keyOf,
  type OptionsOf,
  pickOptions,
  presetsOf,
  type SectionName,
  type SectionOptions,
  type Setting,
  sectionOptions,
  settings,
  settingsOf,
  settingsWithKey,
} from './table.ts';
export { flagsFor, type WrittenValue, writeOptions, writtenValue } from './write-options.ts';
