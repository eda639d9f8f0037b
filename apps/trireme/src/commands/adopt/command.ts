import { type Command, Option } from 'commander';
import { withShortHelp } from '../../terminal/short-help.ts';
import { examples, file } from '../options/index.ts';
import { withSetupOptions } from '../setup/command.ts';
import type { AdoptOptions } from './run-adopt.ts';

export function registerAdopt(program: Command): void {
  const command = program
    .command('adopt')
    .description('move a cluster of k3s, k0s or kubeadm into Trireme, with a way back')
    .usage('[options] [flags of setup]')
    .requiredOption('--from <kubeconfig>', "an administrator's kubeconfig of the old cluster", file)
    .requiredOption('--dry-run', 'only print what would happen')
    .addOption(new Option('-o, --output <format>', 'the format of a dry run').choices(['json']))
    .addHelpText('after', examples('adopt --from k3s.yaml --dry-run'));
  withShortHelp(command, ['--from', '--dry-run', '--config', '--ingress']);
  const request = withSetupOptions(command);
  command.action(async (options: AdoptOptions) => (await import('./run-adopt.ts')).runAdopt(options, request()));
}
