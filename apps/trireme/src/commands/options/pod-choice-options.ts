import type { Command } from 'commander';
import type { ClusterOptions } from './cluster-options.ts';
import { moment } from './moment.ts';
import { nonEmpty } from './repeated.ts';

export interface PodChoiceOptions extends ClusterOptions {
  readonly namespace?: string;
  readonly selector?: string;
  /** Milliseconds since the epoch. */
  readonly since?: number;
  readonly until?: number;
}

/** For `logs` and `top`. `sinceDefault` is added to the help of `--since`. */
export function withPodChoice(command: Command, sinceDefault: string): Command {
  return command
    .option('-n, --namespace <name>', 'the namespace of the pods (default: that of the context)', nonEmpty)
    .option('-l, --selector <labels>', 'only pods that have or had these labels, like app=web', nonEmpty)
    .option('--since <time>', `the start, like 10m, 2d, 03:12 or "yesterday 14:00"${sinceDefault}`, moment)
    .option('--until <time>', 'the end, in the same form (default: now)', moment);
}
