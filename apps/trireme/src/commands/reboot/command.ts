import { type Command, Option } from 'commander';
import { examples, repeatable, timeout, unlessDryRun, withCluster } from '../options/index.ts';
import type { PowerFlags } from './print-power.ts';

export function registerReboot(program: Command): void {
  withCluster(
    program
      .command('reboot')
      .description('drain, reboot and check the machines one by one')
      .argument('[machines...]', 'the names of their nodes, or of servers without a node (default: all)')
      .option('--if-needed', 'only machines whose system asks for a reboot')
      .option('--dry-run', 'print the plan and change nothing')
      .addOption(
        new Option('--status', 'print or follow the last run, and start none').conflicts(['dryRun', 'ifNeeded']),
      )
      .addOption(
        new Option('--timeout <duration>', 'how long each drain, boot and check may take')
          .default(900_000, '15m')
          .argParser(timeout),
      )
      .option(
        '--allow-downtime',
        'accept that the API or all pods stop, with fewer than three members or with one node',
      )
      .option('--no-drain', 'stop the pods on their machine, whatever their disruption budgets say')
      .addOption(repeatable('--skip-node <name>', 'leave out the machine of this node, which may be down'))
      .addHelpText('after', examples('reboot --dry-run', 'reboot --if-needed', 'reboot m2 m3', 'reboot --status')),
    ({ dryRun, status }) => (dryRun || status ? 'reads' : 'changes'),
  ).action(async (names: readonly string[], options: PowerFlags) => {
    const { printPower } = await import('./print-power.ts');
    await printPower('reboot', { ...options, names });
  });
}

export function registerShutdown(program: Command): void {
  withCluster(
    program
      .command('shutdown')
      .description('stop all pods, and power off all machines, the servers last')
      .option('--dry-run', 'print the plan and change nothing')
      .option('--yes', 'do not ask')
      .option('--force', 'leave out machines that take no orders')
      .addOption(
        new Option('--timeout <duration>', 'how long the servers wait for the nodes')
          .default(180_000, '3m')
          .argParser(timeout),
      )
      .addHelpText('after', examples('shutdown --dry-run', 'shutdown', 'shutdown --yes --force')),
    unlessDryRun,
  ).action(async (options: PowerFlags) => {
    const { printPower } = await import('./print-power.ts');
    await printPower('shutdown', options);
  });
}
