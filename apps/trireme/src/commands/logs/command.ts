import { mostLines } from '@trireme/adapter-installation/logs';
import { Argument, type Command, Option } from 'commander';
import { examples, integerIn, nonEmpty, withClusterFlags, withPodChoice, withTarget } from '../options/index.ts';
import { type LogsOptions, logParts, type PodLogsOptions } from './command-options.ts';

const nameOrNumber = (most: number) => (text: string) =>
  /^-?[\d.]+$/.test(text) && !/\..*\./.test(text) ? integerIn(1, most)(text) : nonEmpty(text);

const ofParts = ['member', 'node'];
const ofPods = ['namespace', 'selector', 'since', 'until', 'container', 'grep', 'output'];

export function registerLogs(program: Command): void {
  const fallback = '(default: that of this machine, or the first)';
  const subject = new Argument('[part]', 'KIND/NAME of a workload, Service or pod; or a process of the cluster');
  // For help and completion. The action checks the value.
  subject.argChoices = [...logParts];
  const command = program
    .command('logs')
    .description('print the merged logs of pods, deleted ones too, or the log of a process of the cluster')
    .addArgument(subject)
    .argument('[name]', 'the name, after KIND');
  withClusterFlags(
    withPodChoice(command, '')
      .option('-c, --container <name>', 'only this container of the pods', nonEmpty)
      .option(
        '--grep <pattern>',
        'only lines of pods that match this regular expression; (?i) at its start ignores case',
        nonEmpty,
      )
      .addOption(
        new Option('-o, --output <format>', 'the format for the lines of pods')
          .choices(['text', 'json'])
          .default('text'),
      )
      .option(
        '--member <name|n>',
        `the member, for server, apiserver, audit and controllers ${fallback}`,
        nameOrNumber(99),
      )
      .option('--node <name|n>', `the node, for agent, kubelet, proxy and containerd ${fallback}`, nameOrNumber(999))
      .option('-f, --follow', 'print new lines as they are written', false)
      .addOption(
        new Option('--tail <lines>', 'the number of last lines to print, or all')
          .default(200, '200, or all with --since')
          .argParser((text) => (text === 'all' || text === '-1' ? mostLines : integerIn(0, mostLines)(text))),
      )
      .addHelpText(
        'after',
        examples(
          'logs deploy/web -f',
          "logs -l app=web -n shop --since 1h --grep 'error|panic'",
          'logs apiserver --member 2 -f',
          'logs kubelet --node node-1 --tail 50',
          'logs containerd --node 2',
        ),
      ),
    'for pods $KUBECONFIG; else the cluster of this machine; else $KUBECONFIG or ~/.kube/config',
  );
  const isOfPart = (): boolean => command.args.length === 1 && logParts.some((each) => each === command.args[0]);
  withTarget(command, () => ({ as: isOfPart() ? 'administrator' : 'user', effect: 'reads' }));
  command.action(async (part: string | undefined, name: string | undefined, options: LogsOptions & PodLogsOptions) => {
    const isGiven = (flag: string): boolean => command.getOptionValueSource(flag) === 'cli';
    const isPart = isOfPart();
    const object = name === undefined ? part : `${part}/${name}`;
    const parts = `Allowed choices are ${logParts.join(', ')}`;
    if (object === undefined && options.selector === undefined)
      command.error(
        `error: missing required argument 'part'. Give KIND/NAME like deploy/web, -l with labels, or a process. ${parts}.`,
      );
    if (!isPart && object !== undefined && !object.includes('/'))
      command.error(
        `error: command-argument value '${object}' is invalid for argument 'part'. ${parts}. For pods, give pod/${object} or deploy/${object}.`,
      );
    const misplaced = (isPart ? ofPods : ofParts).find(isGiven);
    if (misplaced)
      command.error(
        `error: --${misplaced} is for the logs of ${isPart ? `pods, not for ${part}` : 'processes, not of pods'}`,
      );
    if (isPart) return await (await import('./print-logs.ts')).printLogs(part as string, options);
    const isAll = options.tail === mostLines || (isGiven('since') && !isGiven('tail'));
    const { printPodLogs } = await import('./print-pod-logs.ts');
    await printPodLogs(object, options, isAll ? undefined : options.tail);
  });
}
