import { type DownOptions, podLimitsMs } from '@trireme/dev-cluster';
import type { Command } from 'commander';
import { examples, timeout, withName } from '../options/index.ts';

export function registerDown(program: Command): void {
  withName(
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
  ).action(async (options: DownOptions) => {
    const { runDown } = await import('@trireme/dev-cluster/down');
    await runDown(options);
  });
}
