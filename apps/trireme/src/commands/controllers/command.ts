import type { ControllersOptions } from '@trireme/server';
import type { Command } from 'commander';
import { withSettingsOf } from '../config/setting-option.ts';

/** Internal: `server` keeps this process running beside itself. */
export function registerControllers(program: Command): void {
  withSettingsOf('controllers', program.command('controllers', { hidden: true }))
    .description('run the scheduler and the controllers of a member')
    .requiredOption('--data-dir <path>', "the member's data directory")
    .requiredOption('--server <url>', 'the URL of the API')
    .requiredOption('--identity <name>', 'the holder name in the leases')
    .option('--manifests-dir <path>', 'the directory of manifests to apply')
    .action(async (options: ControllersOptions) => {
      const { runControllers } = await import('@trireme/server/controllers');
      await runControllers(options);
    });
}
