import { type Command, Option } from 'commander';
import { examples, moment, nonEmpty, withUserCluster } from '../options/index.ts';
import type { WhyOptions } from './run-why.ts';

export function registerWhy(program: Command): void {
  withUserCluster(
    program
      .command('why')
      .description('explain why an object is stuck, down to the first cause, or find the problems of a namespace')
      .argument('[object]', 'KIND/NAME or KIND, with the names of kinds that kubectl accepts (default: all objects)')
      .argument('[name]', 'the name, after KIND')
      .option('-n, --namespace <name>', 'the namespace (default: that of the context)', nonEmpty)
      .addOption(new Option('-A, --all-namespaces', 'without a name, check the whole cluster').conflicts('to'))
      .option(
        '--to <destination>',
        'explain a connection from the pod or workload to [NAMESPACE/]KIND/NAME[:PORT], HOST[:PORT] or a URL',
        nonEmpty,
      )
      .option('-w, --watch', 'print the answer again when it changes, until the object is gone')
      .addOption(
        new Option('--at <time>', 'explain a past moment, like 03:12, 10m or "yesterday 14:00"')
          .argParser(moment)
          .conflicts('watch'),
      )
      .addOption(new Option('-o, --output <format>', 'the output format').choices(['text', 'json']).default('text'))
      .addHelpText(
        'after',
        examples(
          'why pod/web',
          'why -n shop',
          'why release/shop',
          'why deploy/web --to svc/db:5432',
          'why deploy/web --at 03:12',
          'why deploy web -n shop --watch',
          'why ns/old --kubeconfig ~/.kube/config -o json',
        ),
      ),
    'reads',
  ).action(async (object: string | undefined, name: string | undefined, options: WhyOptions) => {
    const { runWhy } = await import('./run-why.ts');
    await runWhy(name === undefined ? object : `${object}/${name}`, options);
  });
}
