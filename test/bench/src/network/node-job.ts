import type { Report } from '../report/report.ts';
import type { Command } from '../run/processes.ts';
import type { NetworkBenchOptions } from './options.ts';

/** The message to the process in the namespace. */
export interface NodeJob extends NetworkBenchOptions {
  readonly trireme: Command;
  readonly hasTraefik: boolean;
  /** The path of the program. */
  readonly kubeProxy: string | undefined;
}

export type Results = Pick<Report, 'rows' | 'figures'>;

/** Lines about the progress, and at last the results. */
export type NodeMessage = string | Results;
