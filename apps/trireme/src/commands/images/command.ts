import type { Command } from 'commander';
import { examples, machineName, repeated, withCluster } from '../options/index.ts';
import type { ImagesOptions } from './run-images.ts';

export function registerImages(program: Command): void {
  const images = program.command('images').description('list and remove the images that `load` has put on the nodes');
  const subcommand = (name: string, description: string): Command =>
    images
      .command(name)
      .description(description)
      .option('--node <name>', 'only on this node; repeatable (default: all nodes)', repeated(machineName), []);
  withCluster(
    subcommand('list', 'list the loaded images of each node').addHelpText('after', examples('images list')),
    'reads',
  ).action(async (options: ImagesOptions) => (await import('./run-images.ts')).listImages(options));
  withCluster(
    subcommand('remove', 'remove loaded images; a node never removes them by itself')
      .argument('<images...>', 'their names, as in pods')
      .option('--force', 'also remove an image that pods use; their containers cannot restart then')
      .addHelpText('after', examples('images remove shop:1', 'images remove shop:1 shop:2 --node node-1')),
    'changes',
  ).action(async (names: readonly string[], options: ImagesOptions) =>
    (await import('./run-images.ts')).removeImages(names, options),
  );
}
