import { Option } from 'commander';
import { duration, timeout } from './numbers.ts';
import { nonEmpty } from './repeated.ts';

/** `--history-retention`, for every command that runs members of a store. `backups`: the backups that it concerns. */
export function historyRetention(backups: string): Option {
  return new Option(
    '--history-retention <duration>',
    `how far back ${backups} can go past the last compaction, like 24h (default: 0, not past it)`,
  ).argParser(duration);
}

/** `--runtime-config`, for every command that runs API servers. */
export function runtimeConfig(): Option {
  return new Option(
    '--runtime-config <pairs>',
    'versions of the built-in API to serve or not, like api/beta=true,storage.k8s.io/v1beta1=false (default: the stable ones)',
  ).argParser(nonEmpty);
}

/** `--log-level`, for `server` and `agent`. */
export function logLevel(): Option {
  return new Option('--log-level <level>', 'the least severe level to log')
    .choices(['debug', 'info', 'warn', 'error'])
    .default('info');
}

/** `--join-timeout`, for `server` and `agent`. */
export function joinTimeout(): Option {
  return new Option('--join-timeout <duration>', 'how long to wait for the cluster to answer')
    .default(120_000, '2m')
    .argParser(timeout);
}

/** Help text with examples. Each line is a command without its `./trireme`. */
export function examples(...lines: readonly string[]): string {
  return `\nExamples:\n${lines.map((line) => `  ./trireme ${line}`).join('\n')}`;
}
