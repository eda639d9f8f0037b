import { type Command, Option } from 'commander';
import { examples, integerIn, nonEmpty, repeatable, timeout } from '../options/index.ts';
import type { SimulateFlags, StepFlag } from './run-simulate.ts';

export function registerSimulate(program: Command): void {
  // The order of the steps is that of two different flags.
  const steps: StepFlag[] = [];
  const step = (action: StepFlag['action']) => (path: string) => steps.push({ action, path: nonEmpty(path) });
  program
    .command('simulate')
    .description("run an operator's program in test clusters with faults and restarts, and check what it does")
    .argument('<command...>', 'the program and its arguments; it must use the cluster of $KUBECONFIG')
    .addOption(
      repeatable('--setup <path>', 'manifests to apply before the program starts, such as definitions and roles'),
    )
    .requiredOption(
      '-f, --filename <path>',
      'a step of the scenario: apply these manifests; can be repeated',
      step('apply'),
    )
    .option(
      '--delete <path>',
      'a step of the scenario: delete the objects of these manifests; can be repeated',
      step('delete'),
    )
    .option('-R, --recursive', 'also read the directories within a directory of manifests')
    .option(
      '--service-account <namespace/name>',
      'run the program as this account, and report unused permissions',
      nonEmpty,
    )
    .option('--nodes <n>', 'the number of simulated nodes', integerIn(0, 50), 1)
    .option('--seeds <n>', 'run the seeds from 1 to this number', integerIn(1, 100_000), 20)
    .addOption(new Option('--seed <n>', 'run only this seed').argParser(integerIn(1, 2 ** 32)).conflicts('seeds'))
    .option('--faults <names>', 'the kinds of faults, with commas between them (default: all)', names)
    .addOption(
      repeatable('--inject <fault>', 'run once with exactly this fault, as a failure names it').conflicts([
        'seeds',
        'seed',
        'faults',
      ]),
    )
    .option('--skip <checks>', 'checks to leave out, with commas between them', names)
    .addOption(repeatable('--ignore-field <path>', 'a field that may differ after faults, such as status.attempts'))
    .option('--quiet <duration>', 'a step ends when nothing has changed for this time (default: 2s)', timeout)
    .option(
      '--settle <duration>',
      'the same while a check fails; above the longest pause before a retry (default: 15s)',
      timeout,
    )
    .addOption(new Option('-o, --output <format>', 'the output format').choices(['text', 'json']).default('text'))
    .passThroughOptions()
    .addHelpText(
      'after',
      examples(
        'simulate --setup config/crd/bases -f sample.yaml -- bin/manager',
        'simulate --setup deploy -f v1.yaml -f v2.yaml --service-account shop/operator -- kopf run -A handlers.py',
      ),
    )
    .action(async (command: readonly string[], flags: SimulateFlags) => {
      const { runSimulate } = await import('../on-simulated-cluster.ts');
      await runSimulate(command, steps, flags);
    });
}

function names(text: string, before: readonly string[] = []): readonly string[] {
  return [
    ...before,
    ...nonEmpty(text)
      .split(',')
      .map((name) => name.trim()),
  ];
}
