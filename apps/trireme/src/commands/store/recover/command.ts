import type { RecoverOptions } from '@trireme/backup';
import { type Command, Option } from 'commander';
import { type ClusterOptions, directory, examples, integerIn, withTarget } from '../../options/index.ts';
import { bumpOption, clusterOption } from '../snapshot/command.ts';

/** `store recover`: continues with one member after the majority was lost. */
export function registerRecover(store: Command): void {
  withTarget(store.command('recover'), ({ forceNewCluster }) => ({
    as: 'machine',
    effect: forceNewCluster ? 'changes' : 'reads',
  }))
    .description('continue with one member after the majority was lost for good')
    .option('--data-dir <path>', 'the data directory of the member, which must not run', directory)
    .addOption(clusterOption('a stopped cluster that ./trireme up created'))
    .addOption(new Option('--member <n>', 'the member of that cluster to keep').argParser(integerIn(1, 7)))
    .option('--force-new-cluster', 'recover; without it, only print the plan')
    .addOption(bumpOption())
    .addHelpText(
      'after',
      examples(
        'store recover --data-dir /var/lib/trireme/server',
        'store recover --data-dir /var/lib/store --force-new-cluster',
        'store recover --cluster trireme --member 3 --force-new-cluster',
      ),
    )
    .action(async (options: RecoverOptions & ClusterOptions) => {
      const { runRecover } = await import('./run-recover.ts');
      await runRecover(options);
    });
}
