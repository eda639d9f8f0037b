import type { ClaimName } from '@trireme/backup';
import { minuteMs } from '@trireme/base';
import { type Command, Option } from 'commander';
import {
  type ClusterOptions,
  claimName,
  examples,
  machineName,
  nonEmpty,
  timeout,
  withCluster,
} from '../options/index.ts';
import type { ForceOptions, ListOptions, MoveOptions } from './run-volume.ts';

export function registerVolume(program: Command): void {
  const volume = program.command('volume').description('list and move the data of claims, and go on after a loss');
  registerList(volume);
  registerMove(volume);
  registerForce(volume);
  withCluster(
    volume
      .command('accept')
      .description("take the directory on the node as a claim's data from now on; deletes nothing")
      .argument('<namespace/name>', 'a claim of the class standard', claimName)
      .option('--empty', 'give up the missing data, and start again with an empty directory')
      .addHelpText('after', examples('volume accept default/data-db-0', 'volume accept default/data-db-0 --empty')),
    'changes',
  ).action(async (claim: ClaimName, options: ClusterOptions & { readonly empty?: boolean }) => {
    const { acceptVolume } = await import('./accept-volume.ts');
    await acceptVolume(claim, options.empty ?? false, options);
  });
}

function registerList(volume: Command): void {
  withCluster(
    volume
      .command('list')
      .description('show claims with their size, their nodes and the state of each copy')
      .option('-n, --namespace <name>', 'the namespace of the claims (default: that of the context)', nonEmpty)
      .addOption(new Option('-A, --all-namespaces', 'the claims of all namespaces').conflicts('namespace'))
      .addOption(new Option('-o, --output <format>', 'the output format').choices(['text', 'json']).default('text'))
      .addHelpText('after', examples('volume list -A', 'volume list -n shop -o json')),
    'reads',
  ).action(async (options: ListOptions) => {
    const { runList } = await import('./run-volume.ts');
    await runList(options);
  });
}

function registerMove(volume: Command): void {
  const addClaim = (text: string, earlier: readonly ClaimName[] = []) => [...earlier, claimName(text)];
  withCluster(
    volume
      .command('move')
      .description('move claims to another node or class; their pods stop for the last changes')
      .argument('<namespace/name...>', 'claims of the class standard or replicated', addClaim)
      .option('--to <node>', 'the node that gets the data, or a copy of a replicated volume', machineName)
      .option('--class <name>', 'the new class: replicated, standard, or another with their provisioners', nonEmpty)
      .option('--from <node>', 'the copy that a replicated volume gives up (default: that not in use)', machineName)
      .option('--abort', 'take back a move that is not finished, and use the old data again')
      .addOption(new Option('--finish', 'delete the old data although no new pod is ready').conflicts('abort'))
      .option('--yes', 'do not ask before --abort or --finish deletes data')
      .addOption(
        new Option('--timeout <duration>', 'how long each stage may wait; rsync has no limit')
          .argParser(timeout)
          .default(10 * minuteMs, '10m'),
      )
      .addHelpText(
        'after',
        examples(
          'volume move default/data-db-0 --to m2',
          'volume move shop/files shop/index --class replicated',
          'volume move default/data-db-0 --abort',
        ),
      ),
    'changes',
  ).action(async (claims: readonly ClaimName[], options: MoveOptions) => {
    const { runMove } = await import('./run-volume.ts');
    await runMove(claims, options);
  });
}

function registerForce(volume: Command): void {
  withCluster(
    volume
      .command('force')
      .description('go on with a copy that may lack writes, after the other is lost for good')
      .argument('<namespace/name>', 'a claim of the class replicated', claimName)
      .requiredOption('--node <name>', 'the node whose copy becomes the only one', machineName)
      .option('--yes', 'accept the loss without a question')
      .addHelpText('after', examples('volume force default/data-db-0 --node m2')),
    'changes',
  ).action(async (claim: ClaimName, options: ForceOptions) => {
    const { runForce } = await import('./run-volume.ts');
    await runForce(claim, options);
  });
}
