import type { UpgradeOptions } from '@trireme/upgrade/node';
import { type Command, Option } from 'commander';
import {
  type ClusterOptions,
  examples,
  nonEmpty,
  repeatable,
  timeout,
  unlessDryRun,
  withCluster,
} from '../options/index.ts';

export function registerUpgrade(program: Command): void {
  withCluster(
    program
      .command('upgrade')
      .description('restart members and nodes one by one with this program, and go back if a check fails')
      .option('--to <package>', 'another program: its npm tarball, or its directory', nonEmpty)
      .option('--dry-run', 'print the plan and change nothing')
      .addOption(new Option('--rollback', 'go back to the version before the last upgrade').conflicts('to'))
      .addOption(
        new Option('--finalize', 'use the new data formats; older releases then refuse the data').conflicts([
          'to',
          'rollback',
        ]),
      )
      .addOption(
        new Option('--timeout <duration>', 'how long each member or node may take to pass its checks')
          .default(180_000, '3m')
          .argParser(timeout),
      )
      .option('--allow-downtime', 'accept that the API stops for a moment, with fewer than three members')
      .option('--allow-no-rollback', 'go on although the running program was overwritten, as by git pull')
      .addOption(repeatable('--skip-node <name>', 'leave out a node that is down; it keeps its version'))
      .option('--keep-nodejs', 'do not bring a newer Node.js to the machines')
      .addHelpText(
        'after',
        examples('upgrade --dry-run', 'upgrade', 'upgrade --finalize', 'upgrade --context shop --to trireme-0.3.1.tgz'),
      ),
    unlessDryRun,
  ).action(async (options: UpgradeOptions & ClusterOptions) => {
    const { printUpgrade } = await import('./print-upgrade.ts');
    await printUpgrade(options);
  });
}

/** Internal: the process that drives an upgrade, or restarts one member or node. */
export function registerUpgradeWorker(program: Command): void {
  program
    .command('upgrade-worker', { hidden: true })
    .description('do a part of an upgrade in the background')
    .argument('<task>', 'the task as JSON')
    .action(async (task: string) => {
      const { runTask } = await import('./print-upgrade.ts');
      await runTask(task);
    });
}
