import { type Command, Option } from 'commander';
import { examples, withPodChoice, withUserCluster } from '../options/index.ts';
import type { TopOptions } from './format-usage.ts';

export function registerTop(program: Command): void {
  const command = program
    .command('top')
    .description('show what pods or nodes have used, and suggest requests for a workload')
    .argument('[object]', 'pods, nodes, or KIND/NAME of a workload, Service, pod or node', 'pods')
    .argument('[name]', 'the name, after KIND');
  withUserCluster(
    withPodChoice(command, ' (default: 1h)')
      .addOption(new Option('-A, --all-namespaces', 'the pods of all namespaces').conflicts('namespace'))
      .option('--containers', 'a row for each container')
      .addOption(
        new Option('--sort-by <column>', 'the order of the rows').choices(['name', 'cpu', 'memory']).default('name'),
      )
      .addOption(new Option('-o, --output <format>', 'the output format').choices(['text', 'json']).default('text'))
      .addHelpText('after', examples('top -A --sort-by memory', 'top deploy/web --since 1d', 'top nodes --since 7d')),
    'reads',
  ).action(async (object: string, name: string | undefined, options: TopOptions) => {
    const { runTop } = await import('./run-top.ts');
    await runTop(name === undefined ? object : `${object}/${name}`, options);
  });
}
