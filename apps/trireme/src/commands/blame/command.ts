import { type Command, Option } from 'commander';
import { examples, integerIn, nonEmpty, withUserCluster } from '../options/index.ts';
import type { BlameOptions } from './run-blame.ts';

export function registerBlame(program: Command): void {
  withUserCluster(
    program
      .command('blame')
      .description('find the write that broke an object, and offer to revert it')
      .argument('<object>', 'KIND/NAME or KIND, with the names of kinds that kubectl accepts')
      .argument('[name]', 'the name, after KIND')
      .option('-n, --namespace <name>', 'the namespace of the object (default: that of the context)', nonEmpty)
      .option('--to <destination>', 'blame a connection from the pod or workload, written as for "why --to"', nonEmpty)
      .option(
        '--revert <revision>',
        'revert the write without a question, if it has this revision',
        integerIn(1, Number.MAX_SAFE_INTEGER),
      )
      .addOption(new Option('-o, --output <format>', 'the output format').choices(['text', 'json']).default('text'))
      .addHelpText(
        'after',
        examples(
          'blame deploy/web',
          'blame deploy/web --to svc/db:5432',
          'blame release/shop',
          'blame svc web -n shop -o json',
          'blame deploy/web --revert 4711',
        ),
      ),
    ({ revert }) => (revert !== undefined || process.stdin.isTTY ? 'changes' : 'reads'),
  ).action(async (object: string, name: string | undefined, options: BlameOptions) => {
    const { runBlame } = await import('../on-simulated-cluster.ts');
    await runBlame(name === undefined ? object : `${object}/${name}`, options);
  });
}
