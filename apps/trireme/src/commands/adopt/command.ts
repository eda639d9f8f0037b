import { type Command, Option } from 'commander';
import { withShortHelp } from '../../terminal/short-help.ts';
import { flagReader } from '../config/flag-reader.ts';
import { examples, file } from '../options/index.ts';
import { withSetupOptions } from '../setup/command.ts';
import type { AdoptOptions } from './run-adopt.ts';

export function registerAdopt(program: Command): void {
  const command = program
    .command('adopt')
    .description('move a cluster of k3s, k0s or kubeadm into Trireme, with a way back')
    .usage('[options] [flags of setup]')
    .option(
      '--from <kubeconfig>',
      "an administrator's kubeconfig of the old cluster (default: that of this machine)",
      file,
    )
    .option('--dry-run', 'only print what would happen; with --from, this needs no root')
    .option('--undo', 'return this machine to the old cluster, with its volumes as they are now')
    .addOption(new Option('--finalize', 'give up the way back').conflicts(['undo', 'dryRun']))
    .option('--yes', 'do not ask')
    .option('--force', 'with --undo: go on although the state of other machines is in doubt')
    .addOption(new Option('-o, --output <format>', 'the format of a dry run').choices(['json']))
    .addHelpText(
      'after',
      `${examples('adopt --from k3s.yaml --dry-run', 'adopt', 'adopt --undo')}

Begin on the server, which prints the line for the other machines.
With --undo, the server is the last.`,
    );
  withShortHelp(command, ['--from', '--dry-run', '--undo', '--finalize', '--yes', '--config']);
  const request = withSetupOptions(command);
  command.action(async (options: AdoptOptions) =>
    (await import('./run-adopt.ts')).runAdopt(flagReader, options, request()),
  );
}
