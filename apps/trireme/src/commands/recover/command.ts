import type { Command } from 'commander';
import { type ClusterOptions, examples, integerIn, withLocalCluster } from '../options/index.ts';

export function registerRecover(program: Command): void {
  withLocalCluster(
    program.command('recover').description('make the last server a cluster again, after the others were lost for good'),
    'changes',
  )
    .option(
      '--member <n>',
      'for a cluster of up: the member to keep (default: the only one with data)',
      integerIn(1, 7),
    )
    .option('-y, --yes', 'do not ask')
    .addHelpText('after', examples('recover', 'recover --yes'))
    .action(async (options: ClusterOptions) => {
      const { runRecover } = await import('./run-recover.ts');
      await runRecover(options);
    });
}
