import type { DaemonOptions } from '@trireme/dev-cluster';
import type { Command } from 'commander';
import { integerIn, withName } from '../options/index.ts';

/** Internal: `up` starts this process, which stays in the background. */
export function registerDaemon(program: Command): void {
  withName(
    program
      .command('daemon', { hidden: true })
      .description('keep the processes of a cluster on this machine running')
      .option('--successor', 'replace a keeper that died', false)
      .option('--lock-descriptor <n>', 'the open lock file of the keeper', integerIn(0, 1000)),
  ).action(async (options: DaemonOptions) => {
    const { runDaemon } = await import('@trireme/dev-cluster/daemon');
    await runDaemon(options);
  });
}
