import { type Command, InvalidArgumentError, Option } from 'commander';
import { trueOrFalse } from './true-or-false.ts';

/** The kubelet's flags that restrict containers. An absent flag has the kubelet's default. */
export interface ContainerOptions {
  readonly seccompDefault?: boolean;
  /** -1: no limit. */
  readonly podMaxPids?: number;
}

/** For every command that runs nodes. */
export function withContainers(command: Command): Command {
  return command
    .addOption(
      new Option(
        '--seccomp-default [boolean]',
        'containers without a seccomp profile get that of the runtime (default: true)',
      ).argParser(trueOrFalse),
    )
    .option('--pod-max-pids <number>', 'the most processes and threads of a pod; -1: no limit (default: 4096)', pids);
}

/** The same options as flags of another process. */
export function containerFlags({ seccompDefault, podMaxPids }: ContainerOptions): readonly string[] {
  return [
    ...(seccompDefault === undefined ? [] : [`--seccomp-default=${seccompDefault}`]),
    ...(podMaxPids === undefined ? [] : [`--pod-max-pids=${podMaxPids}`]),
  ];
}

function pids(text: string): number {
  if (/^(-1|[1-9]\d{0,6})$/.test(text)) return Number(text);
  throw new InvalidArgumentError('Give a whole number from 1 to 9999999, or -1 for no limit.');
}
