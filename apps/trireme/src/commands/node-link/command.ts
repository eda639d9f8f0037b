import type { Command } from 'commander';

/** Internal: the keeper of `up` runs this in the container of a node. */
export function registerNodeLink(program: Command): void {
  program
    .command('node-link', { hidden: true })
    .description("carry the connections between a node's container and its keeper over standard input and output")
    .action(async () => {
      const { runNodeLink } = await import('@trireme/dev-cluster/node-link');
      await runNodeLink();
    });
}
