import type { ClaimName } from '@trireme/backup';
import type { Command } from 'commander';
import { type ClusterOptions, claimName, examples, withCluster } from '../options/index.ts';

export function registerVolume(program: Command): void {
  const volume = program.command('volume').description('let pods use a volume whose data was lost or replaced');
  withCluster(
    volume
      .command('accept')
      .description("take the directory on the node as a claim's data from now on; deletes nothing")
      .argument('<namespace/name>', 'a claim of the class standard', claimName)
      .option('--empty', 'give up the missing data, and start again with an empty directory')
      .addHelpText('after', examples('volume accept default/data-db-0', 'volume accept default/data-db-0 --empty')),
    'changes',
  ).action(async (claim: ClaimName, options: ClusterOptions & { readonly empty?: boolean }) => {
    const { acceptVolume } = await import('./accept-volume.ts');
    await acceptVolume(claim, options.empty ?? false, options);
  });
}
