import { type Command, Option } from 'commander';
import { examples, withCluster } from '../options/index.ts';
import type { StatusOptions } from './run-status.ts';

export function registerStatus(program: Command): void {
  withCluster(
    program
      .command('status')
      .description('print the state of members, nodes and processes, and a verdict')
      .addOption(new Option('-o, --output <format>', 'the output format').choices(['text', 'json']).default('text'))
      .addOption(new Option('--alert-rules', 'print alert rules for Prometheus instead').conflicts('output'))
      .addOption(new Option('--prometheus-rule', 'print these rules as a PrometheusRule').conflicts('output'))
      .addHelpText(
        'after',
        `${examples('status', 'status -o json', 'status --name other')}

Exits with 1 if the cluster has no majority, several leaders or no ready member, or if a replicated volume has no good copy.
Warnings do not change the exit code.`,
      ),
    'reads',
  ).action(async (options: StatusOptions) => {
    const { runStatus } = await import('./run-status.ts');
    await runStatus(options);
  });
}
