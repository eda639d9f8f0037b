import type { OptionsOf, SectionOptions } from '@trireme/settings';

export interface ServerOptions extends OptionsOf<'server'> {
  /** The names of the options that have their default because nobody gave a value. */
  readonly defaulted?: readonly string[];
}

export interface ControllersOptions extends OptionsOf<'controllers'> {
  readonly dataDir: string;
  readonly server: string;
  readonly identity: string;
  readonly manifestsDir?: string;
}

export type AccessOptions = SectionOptions<'access'>;
export type AdmissionOptions = SectionOptions<'admission'>;
export type AuditOptions = SectionOptions<'audit'>;
export type BackupOptions = SectionOptions<'backup'>;
export type HistoryFlags = SectionOptions<'history'>;

/** The name of the command that a worker thread of `server` runs. */
export const checkObjectsCommand = 'check-objects';
