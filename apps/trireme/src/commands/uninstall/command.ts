import type { UninstallOptions } from '@trireme/machine';
import { type Command, Option } from 'commander';
import { flagReader } from '../config/flag-reader.ts';
import { directory, examples } from '../options/index.ts';

export function registerUninstall(program: Command): void {
  program
    .command('uninstall')
    .description('take this machine out of its cluster, and remove services, containers, rules and the program')
    .addOption(new Option('-y, --yes', 'also delete the data, without asking').conflicts('keepData'))
    .option('--keep-data', 'keep the data, the configuration file and the manifests, without asking')
    .option(
      '--data-dir <path>',
      'the directory of a server or an agent that was started by hand with that flag',
      directory,
    )
    .addHelpText(
      'after',
      `${examples('uninstall', 'uninstall --yes')}

Without a terminal and without a flag, the data is kept. System packages stay installed.`,
    )
    .action(async (options: UninstallOptions) => {
      (await import('@trireme/adoption/record')).refuseDuringAdoption('uninstall');
      const { runUninstall } = await import('@trireme/machine/uninstall');
      await runUninstall(flagReader, options);
    });
}
