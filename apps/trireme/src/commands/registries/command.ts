import type { Command } from 'commander';
import { type ClusterOptions, examples, file, withCluster } from '../options/index.ts';

export function registerRegistries(program: Command): void {
  const registries = program
    .command('registries')
    .description('set mirrors, certificates and passwords of image registries for all nodes');
  withCluster(
    registries
      .command('set')
      .description('replace the settings, and wait until the nodes have them')
      .argument('<file>', "a file in the format of k3s's registries.yaml, or - for standard input", (text) =>
        text === '-' ? text : file(text),
      )
      .addHelpText(
        'after',
        examples('registries set registries.yaml', 'registries set /etc/rancher/k3s/registries.yaml'),
      ),
    'changes',
  ).action(async (path: string, options: ClusterOptions) =>
    (await import('./run-registries.ts')).setRegistries(path, options),
  );
  withCluster(
    registries
      .command('show')
      .description('print the settings without their passwords, and which nodes have them')
      .addHelpText('after', examples('registries show')),
    'reads',
  ).action(async (options: ClusterOptions) => (await import('./run-registries.ts')).showRegistries(options));
  withCluster(
    registries
      .command('remove')
      .description('remove all settings; files that you wrote on nodes stay')
      .addHelpText('after', examples('registries remove')),
    'changes',
  ).action(async (options: ClusterOptions) => (await import('./run-registries.ts')).removeRegistries(options));
}
