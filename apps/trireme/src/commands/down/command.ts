import { type DownOptions, podLimitsMs, readSpec } from '@trireme/dev-cluster';
import type { Command } from 'commander';
import { type ClusterOptions, examples, timeout, withName, withTarget } from '../options/index.ts';

export function registerDown(program: Command): void {
  const down = withName(
    program
      .command('down')
      .description('stop the pods in order, then the cluster, and keep its data; `up` starts it again')
      .option('--purge', 'also remove its data', false)
      .option(
        '--grace-period <duration>',
        `kill the containers that still run after this time; 0: at once (default: ${podLimitsMs.keepingData / 1000}s, with --purge ${podLimitsMs.deletingData / 1000}s)`,
        timeout,
      )
      .addHelpText('after', examples('down', 'down --grace-period 5m', 'down --purge', 'down --name other')),
  );
  withTarget(down, () => ({ as: 'machine', effect: 'changes' })).action(
    async (options: DownOptions & ClusterOptions) => {
      // Without its cluster, `down` waits for an `up` that creates it, or fails. It never means the server of this machine.
      if (readSpec(options.name)) options.target();
      const { runDown } = await import('@trireme/dev-cluster/down');
      await runDown(options);
    },
  );
}
