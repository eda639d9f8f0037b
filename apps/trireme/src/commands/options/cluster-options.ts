import { presetsOf } from '@trireme/settings';
import { defaultClusterName, type Effect, type Target, type TargetRequest } from '@trireme/target';
import { type Command, Option, type OptionValues } from 'commander';
import { clusterName } from './names.ts';
import { directory, file } from './paths.ts';
import { nonEmpty } from './repeated.ts';

type Declaration = Pick<TargetRequest, 'as' | 'effect'>;
export type EffectOf = Effect | ((options: OptionValues) => Effect);

export interface ClusterOptions extends Pick<TargetRequest, 'dataDir' | 'kubeconfig' | 'context'> {
  /**
   * Chooses the cluster, and says which one if the command changes or saves something, or if another one may be meant.
   * A command has no other way to a cluster, so it cannot forget that line. Call it once.
   */
  target(more?: Omit<TargetRequest, keyof Declaration>): Target;
}

/** Gives the options of a command their `target` and `otherTargets`. */
export function withTarget(command: Command, declare: (options: OptionValues) => Declaration): Command {
  return command.hook('preAction', async (_, acting) => {
    if (acting !== command) return;
    const { findOtherTargets, findTarget } = await import('./find-target.ts');
    const options = withParentOptions<OptionValues>(command);
    const isNamed = [command, command.parent].some((each) => each?.getOptionValueSource('name') === 'cli');
    const { dataDir, kubeconfig, context } = options;
    const flags = { name: isNamed ? options.name : undefined, dataDir, kubeconfig, context };
    const target: ClusterOptions['target'] = (more) => findTarget({ ...declare(options), ...flags, ...more });
    command.setOptionValue('target', target);
    command.setOptionValue('otherTargets', (chosen: Target) =>
      findOtherTargets({ ...declare(options), ...flags }, chosen),
    );
  });
}

const declared = (as: Declaration['as'], effect: EffectOf) => (options: OptionValues) => ({
  as,
  effect: typeof effect === 'string' ? effect : effect(options),
});

/** The effect of a command with `--dry-run`. */
export const unlessDryRun: EffectOf = ({ dryRun }) => (dryRun ? 'reads' : 'changes');

/** For commands that need the files of a member. */
export function withLocalCluster(command: Command, effect: EffectOf): Command {
  return withTarget(withDataDirectory(withName(command)), declared('machine', effect));
}

/** For an administrator's commands that need only the API. */
export function withCluster(command: Command, effect: EffectOf): Command {
  const fallback = '$KUBECONFIG or ~/.kube/config, if this machine has no cluster';
  return withTarget(withClusterFlags(command, fallback), declared('administrator', effect));
}

/** For commands that act as the user, like kubectl. */
export function withUserCluster(command: Command, effect: EffectOf): Command {
  const fallback = '$KUBECONFIG, else the cluster of this machine, else ~/.kube/config';
  return withTarget(withClusterFlags(command, fallback), declared('user', effect));
}

/** `--name`, for every command that works on a cluster of this machine. */
export function withName(command: Command): Command {
  return command.addOption(
    new Option('--name <name>', 'the cluster, if this machine has several')
      .default(defaultClusterName)
      .argParser(clusterName),
  );
}

function withDataDirectory(command: Command): Command {
  return command.option(
    '--data-dir <path>',
    `the directory of a member that was started by hand (default: ${presetsOf('server').dataDir}, if \`up\` created no such cluster)`,
    directory,
  );
}

/** All flags that choose a cluster. `fallback` describes the choice without them. */
export function withClusterFlags(command: Command, fallback: string): Command {
  return withDataDirectory(withName(command))
    .addOption(
      new Option('--kubeconfig <file>', `use the cluster and the user of this kubeconfig (default: ${fallback})`)
        .argParser(file)
        .conflicts(['name', 'dataDir']),
    )
    .option('--context <name>', 'the context of the kubeconfig (default: its current one)', nonEmpty);
}

/** The options of a subcommand, with those that the user gave before its name. They can name the cluster and the namespace. */
export function withParentOptions<T>(command: Command): T {
  const { parent } = command;
  const earlier = Object.entries(parent?.opts() ?? {}).filter(
    ([key]) => parent?.getOptionValueSource(key) !== 'default',
  );
  return { ...command.opts(), ...Object.fromEntries(earlier) } as T;
}
