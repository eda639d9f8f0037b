import type { UpOptions } from '@trireme/dev-cluster';
import { type Command, Option } from 'commander';
import { withShortHelp } from '../../terminal/short-help.ts';
import { withSettingsOf } from '../config/setting-option.ts';
import { examples, timeout, withName } from '../options/index.ts';

export function registerUp(program: Command): void {
  const command = withName(program.command('up'))
    .description('create or start a cluster on this machine, and wait until it is ready')
    .option('--no-install', 'do not install missing system packages')
    .addOption(
      new Option('--timeout <duration>', 'how long to wait until the cluster is ready')
        .default(180_000, '3m')
        .argParser(timeout),
    );
  withSettingsOf(
    'up',
    withShortHelp(command, ['--name', '--members', '--nodes', '--driver', '--registry', '--runtime', '--port']),
  )
    .addHelpText('after', examples('up', 'up --members 1 --nodes 1', 'up --name other --runtime simulated'))
    .action(async (options: UpOptions) => {
      const { runUp } = await import('@trireme/dev-cluster/up');
      await runUp({ ...options, isDefaultDriver: command.getOptionValueSource('driver') === 'env' });
    });
}
