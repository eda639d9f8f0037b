import { Argument, type Command, InvalidArgumentError, Option } from 'commander';
import { examples, newFile, nonEmpty, repeatable, withUserCluster } from '../options/index.ts';
import type { WhatIfOptions } from './read-change.ts';

export function registerWhatIf(program: Command): void {
  withUserCluster(
    program
      .command('what-if')
      .description('try a change on a copy of the cluster, and print what would happen')
      .addArgument(new Argument('[drain]', 'cordon the following nodes and evict their pods').choices(['drain']))
      .argument('[nodes...]', 'the nodes to drain')
      .addOption(
        repeatable('-f, --filename <path>', 'apply a manifest, a directory of them, a URL, or - for standard input'),
      )
      .option('-R, --recursive', 'also read the directories within a directory of manifests')
      .option('-n, --namespace <name>', 'for objects without a namespace (default: that of the context)', nonEmpty)
      .option('--nodes <+n>', 'add this many nodes', addedNodes)
      .option('--like <node>', 'the node whose size, labels and taints the new nodes have', nonEmpty)
      .addOption(repeatable('--kill <node>', 'switch off a node without warning'))
      .option('--save <file>', 'also write the snapshot of the cluster, for createCluster({ from })', newFile)
      .addOption(new Option('-o, --output <format>', 'the output format').choices(['text', 'json']).default('text'))
      .addHelpText(
        'after',
        examples(
          'what-if -f change.yaml',
          'what-if drain node-2 --nodes +3 --like node-1',
          'what-if --kill node-1 --kubeconfig ~/.kube/config -o json',
        ),
      ),
    ({ save }) => (save ? 'saves' : 'reads'),
  ).action(async (drain: string | undefined, nodes: readonly string[], options: WhatIfOptions) => {
    const { runWhatIf } = await import('../on-simulated-cluster.ts');
    await runWhatIf(drain === undefined ? undefined : nodes, options);
  });
}

/** The sign is required, because `up --nodes 3` means three in all. */
function addedNodes(text: string): number {
  if (/^\+[1-9]\d{0,2}$/.test(text)) return Number(text);
  throw new InvalidArgumentError('Give +1 to +999. To take nodes away, use drain or --kill.');
}
