import { type Command, Option } from 'commander';
import { examples, withCluster } from '../options/index.ts';
import type { StatusOptions } from './command-options.ts';

export function registerStatus(program: Command): void {
  withCluster(
    program
      .command('status')
      .description('print the state of members, nodes and processes')
      .addOption(new Option('-o, --output <format>', 'the output format').choices(['text', 'json']).default('text'))
      .addHelpText('after', examples('status', 'status -o json', 'status --name other')),
  ).action(async (options: StatusOptions) => {
    const { runStatus } = await import('./run-status.ts');
    await runStatus(options);
  });
}
