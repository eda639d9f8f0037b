import type { Command } from 'commander';
import { type ClusterOptions, examples, machineName, withCluster } from '../options/index.ts';

export function registerNode(program: Command): void {
  const node = program.command('node').description('remove nodes from the cluster');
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
}
