import { type Command, Option } from 'commander';
import { type ClusterOptions, examples, machineName, withCluster } from '../options/index.ts';

export function registerNode(program: Command): void {
  const node = program.command('node').description('remove nodes from the cluster, or build their image');
  withCluster(
    node
      .command('remove')
      .description('delete a node and refuse the certificates of its machine; drain the node first')
      .argument('<name>', 'the name of the node', machineName)
      .option('--force', 'also if it has the last good copy of a replicated volume, and without asking')
      .addHelpText('after', examples('kubectl drain node-2 --ignore-daemonsets', 'node remove node-2')),
    'changes',
  ).action(async (name: string, options: ClusterOptions & { readonly force?: boolean }) => {
    const { removeNode } = await import('./remove-node.ts');
    await removeNode(name, options);
  });
  node
    .command('image')
    .description('build the image for nodes in Docker or Podman, as `up` does if it is missing, and print its name')
    .addOption(
      new Option('--driver <engine>', 'the engine (default: the first that works)').choices(['docker', 'podman']),
    )
    .addHelpText('after', examples('node image', 'node image --driver podman'))
    .action(async ({ driver }: { readonly driver?: 'docker' | 'podman' }) => {
      const { printNodeImage } = await import('@trireme/dev-cluster/node-image');
      await printNodeImage(driver);
    });
}
