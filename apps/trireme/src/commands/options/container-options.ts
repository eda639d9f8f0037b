import { type Command, InvalidArgumentError, Option } from 'commander';
import { containerdConfigDirOption, withNetworkParts } from './node-part-options.ts';
import { recordSize } from './numbers.ts';
import { trueOrFalse } from './true-or-false.ts';

/** For every command that runs nodes. */
export function withContainers(command: Command): Command {
  return withNetworkParts(command)
    .addOption(containerdConfigDirOption())
    .addOption(
      new Option(
        '--seccomp-default [boolean]',
        'containers without a seccomp profile get that of the runtime (default: true)',
      ).argParser(trueOrFalse),
    )
    .option('--pod-max-pids <number>', 'the most processes and threads of a pod; -1: no limit (default: 4096)', pids)
    .option(
      '--usage-max-size <size>',
      'the disk space of a node for past usage; 0: record none (default: 64Mi)',
      recordSize,
    )
    .option(
      '--logs-max-size <size>',
      'the disk space of a node for the logs of deleted pods and earlier restarts; 0: keep none (default: 256Mi)',
      recordSize,
    )
    .addOption(
      new Option(
        '--node-paths <which>',
        "where pods find the node's files: /var/lib/kubelet and so on, or in its own directory (default: as before; for a new node, standard if free)",
      ).choices(['standard', 'own']),
    );
}

function pids(text: string): number {
  if (/^(-1|[1-9]\d{0,6})$/.test(text)) return Number(text);
  throw new InvalidArgumentError('Give a whole number from 1 to 9999999, or -1 for no limit.');
}
