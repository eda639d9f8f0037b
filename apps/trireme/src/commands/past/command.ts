import { type Command, Option } from 'commander';
import {
  type EffectOf,
  examples,
  integerIn,
  moment,
  nonEmpty,
  unlessDryRun,
  withParentOptions,
  withUserCluster,
} from '../options/index.ts';
import type {
  ChangesOptions,
  ConfirmedOptions,
  GetOptions,
  HistoryOptions,
  UndeleteOptions,
} from './command-options.ts';

const load = () => import('./run-past.ts');

/** The options of all these commands. The first format is the default. */
function withSubject(command: Command, effect: EffectOf, formats = ['text', 'json']): Command {
  return withUserCluster(
    command
      .argument('[name]', 'the name, after KIND')
      .option('-n, --namespace <name>', 'the namespace (default: that of the context)', nonEmpty)
      .addOption(new Option('-o, --output <format>', 'the output format').choices(formats).default(formats[0])),
    effect,
  );
}

function withChanges(command: Command): Command {
  return command
    .argument('[object]', 'KIND/NAME or KIND, with the names of kinds that kubectl accepts (default: all kinds)')
    .option('--until <time>', 'the end of the period (default: now)', moment)
    .option('-A, --all-namespaces', 'all namespaces, and objects outside namespaces')
    .option('--status', 'also show changes of status')
    .option('--owned', 'without an object, also show what controllers keep, such as the pods of a Deployment');
}

const joined = (object: string, name: string | undefined): string =>
  name === undefined ? object : `${object}/${name}`;

export function registerHistory(program: Command): void {
  const history = program
    .command('history')
    .description('show who changed what, and when')
    .option(
      '--since <time>',
      'the start of the period, like 03:12, 10m or "yesterday 14:00" (default: the start of the history)',
      moment,
    )
    .option('--limit <count>', 'show only this many of the last changes', integerIn(1, 1_000_000), 20)
    .option('--values', 'for release/NAME, show the changed values, which can hold passwords')
    .addHelpText(
      'after',
      examples('history deploy/web', 'history release/shop', 'history -A --since 1h', 'history pod/db-0 --status'),
    );
  withSubject(withChanges(history), 'reads').action(
    async (object: string | undefined, name: string | undefined, options: HistoryOptions) =>
      (await load()).runHistory(object && joined(object, name), options),
  );
  const forget = history
    .command('forget')
    .description('remove the past values of a Secret from the history of every member')
    .argument('<object>', 'secret/NAME')
    .option('-y, --yes', 'do not ask')
    .addHelpText('after', examples('history forget secret/database -n shop'));
  withSubject(forget, 'changes').action(
    async (object: string, name: string | undefined, _options: unknown, command: Command) =>
      (await load()).runForget(joined(object, name), withParentOptions<ConfirmedOptions>(command)),
  );
}

export function registerDiff(program: Command): void {
  const diff = program
    .command('diff')
    .description('show how objects differ between two moments')
    .requiredOption('--since <time>', 'the first moment, like 03:12, 10m or "yesterday 14:00"', moment)
    .addHelpText('after', examples('diff --since 1h', 'diff deploy/web --since "yesterday 14:00" --until 03:12'));
  withSubject(withChanges(diff), 'reads').action(
    async (object: string | undefined, name: string | undefined, options: ChangesOptions) =>
      (await load()).runDiff(object && joined(object, name), options),
  );
}

export function registerGet(program: Command): void {
  const get = program
    .command('get')
    .description('list objects as they were at a past moment')
    .argument('<object>', 'KIND/NAME, KIND, or several kinds like pods,services')
    .option('--at <time>', 'the moment, like 03:12, 10m or "yesterday 14:00" (default: now)', moment)
    .option('-A, --all-namespaces', 'all namespaces')
    .option('-l, --selector <labels>', 'only objects with these labels, like app=web')
    .option('--field-selector <fields>', 'only objects with these fields, like spec.nodeName=node-1')
    .addHelpText('after', examples('get pods --at 03:12', 'get configmap/settings --at 2d -o yaml'));
  withSubject(get, 'reads', ['text', 'wide', 'json', 'yaml', 'name']).action(
    async (object: string, name: string | undefined, options: GetOptions) =>
      (await load()).runGet(joined(object, name), options),
  );
}

export function registerUndelete(program: Command): void {
  const undelete = program
    .command('undelete')
    .description('bring back a deleted object, with all that its deletion took along')
    .argument('[object]', 'KIND/NAME or KIND; release/NAME for a Helm release')
    .option(
      '--since <time>',
      'all that users have deleted since then, like 03:12 or 10m; with KIND, only of that kind',
      moment,
    )
    .option('--until <time>', 'with --since, the end of the period (default: now)', moment)
    .option('-A, --all-namespaces', 'with --since, all namespaces, and objects outside namespaces')
    .option('-y, --yes', 'do not ask')
    .option('--dry-run', 'only show what would return')
    .addHelpText(
      'after',
      examples(
        'undelete configmap/settings',
        'undelete namespace/shop --dry-run',
        'undelete release/shop',
        'undelete --since 10m',
      ),
    );
  withSubject(undelete, unlessDryRun).action(
    async (object: string | undefined, name: string | undefined, options: UndeleteOptions) =>
      (await load()).runUndelete(object && joined(object, name), options),
  );
}
