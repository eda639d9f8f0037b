import { defaultClusterName } from '@trireme/dev-cluster';
import { defaultMemberDirectory } from '@trireme/membership/node';
import { type Command, Option } from 'commander';
import { clusterName } from './names.ts';
import { duration, timeout } from './numbers.ts';
import { directory, file } from './paths.ts';
import { nonEmpty } from './repeated.ts';

/** `--name`, for every command that works on a cluster of this machine. */
export function withName(command: Command): Command {
  return command.addOption(
    new Option('--name <name>', 'the cluster, if this machine has several')
      .default(defaultClusterName)
      .argParser(clusterName),
  );
}

/** `--name` and `--data-dir`, for commands that need the files of a member. */
export function withLocalCluster(command: Command): Command {
  return withName(command).option(
    '--data-dir <path>',
    `the directory of a member that was started by hand (default: ${defaultMemberDirectory}, if \`up\` created no such cluster)`,
    directory,
  );
}

/** As `withLocalCluster`, with `--kubeconfig` and `--context`, for commands that need only the API. */
export function withCluster(
  command: Command,
  fallback = '$KUBECONFIG or ~/.kube/config, if this machine has no cluster',
): Command {
  return withLocalCluster(command)
    .hook('preAction', (parsed) => {
      if (parsed.getOptionValueSource('name') === 'cli') parsed.setOptionValue('isNamed', true);
    })
    .addOption(
      new Option('--kubeconfig <file>', `use the cluster and the user of this kubeconfig (default: ${fallback})`)
        .argParser(file)
        .conflicts(['name', 'dataDir']),
    )
    .option('--context <name>', 'the context of the kubeconfig (default: its current one)', nonEmpty);
}

/** As `withCluster`, for commands that pass their options through `preferUserKubeconfig`. */
export function withUserCluster(command: Command): Command {
  return withCluster(command, '$KUBECONFIG, else the cluster of this machine, else ~/.kube/config');
}

/** The options of a subcommand, with those that the user gave before its name. They can name the cluster and the namespace. */
export function withParentOptions<T>(command: Command): T {
  const { parent } = command;
  const earlier = Object.entries(parent?.opts() ?? {}).filter(
    ([key]) => parent?.getOptionValueSource(key) !== 'default',
  );
  return { ...command.opts(), ...Object.fromEntries(earlier) } as T;
}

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
