import type { ClusterOptions } from '../options/index.ts';

/** Moments are milliseconds since the epoch. */
export interface PastOptions extends ClusterOptions {
  readonly namespace?: string;
  readonly allNamespaces?: boolean;
  readonly output: string;
}

export interface ChangesOptions extends PastOptions {
  readonly since?: number;
  readonly until?: number;
  readonly status?: boolean;
  readonly owned?: boolean;
}

export interface HistoryOptions extends ChangesOptions {
  readonly limit: number;
  readonly values?: boolean;
}

export interface GetOptions extends PastOptions {
  readonly at?: number;
  readonly selector?: string;
  readonly fieldSelector?: string;
}

export interface ConfirmedOptions extends PastOptions {
  readonly yes?: boolean;
  readonly dryRun?: boolean;
}

export type UndeleteOptions = ConfirmedOptions & Pick<ChangesOptions, 'since' | 'until'>;
