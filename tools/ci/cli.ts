import { rmSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { testAffected } from './affected.ts';
import { compileCacheOf } from './compile-cache.ts';
import { createProgress } from './progress.ts';
import { runSteps, type Step } from './run-steps.ts';
import { readProgress, readReport } from './test-report.ts';
import { quickTaskOf, stagesOf, type TestTask } from './test-tasks.ts';
import {
  closingLine,
  costsOf,
  judge,
  type Repeat,
  type Reports,
  repeatsOf,
  unstableOf,
  withRepeat,
} from './verdict.ts';

// ./trireme test runs the checks and tests, also on a new checkout. It continues after a failure, so that one run shows all
// of them, and ends with a line that adds up all test runners.
const { values } = parseArgs({
  options: {
    affected: { type: 'boolean', default: false },
    base: { type: 'string' },
    quick: { type: 'boolean', default: false },
    long: { type: 'boolean', default: false },
    'no-e2e': { type: 'boolean', default: false },
    'no-install': { type: 'boolean', default: false },
    help: { type: 'boolean', short: 'h', default: false },
  },
});
if (values.help) {
  console.log(`Runs the checks and tests of this checkout.

Usage: ./trireme test [--affected [--base COMMIT] | --quick | --long] [--no-e2e] [--no-install]

  --affected    only the checks, the tests of the changed packages, and the quick tests of their importers
  --base        the change starts at this commit (default: the upstream branch, else the last commit)
  --quick       only the tests that need neither root nor system packages, in about three minutes
  --long        also the longer tests on real processes and machines, and more seeds of the simulations
  --no-e2e      only the checks and the unit tests
  --no-install  do not install missing system packages; tests that need them are skipped

A test file that fails runs once more, alone, at the end. If it passes then, its failures are listed as
unstable. That fails the run for tests of the store and of membership, and with --long for all tests.

Examples:
  ./trireme test
  ./trireme test --affected`);
  process.exit(0);
}

const root = join(import.meta.dirname, '../..');
if (values.affected) process.exit(testAffected(root, values.base));

const results = join(root, 'dist/test-results');
const cores = availableParallelism();
const progress = createProgress(process.stdout);
const options = {
  // Keeps traffic of pods, cluster DNS and image pulls on this machine.
  env: { ...process.env, TRIREME_EGRESS: 'off', NODE_COMPILE_CACHE: compileCacheOf(root) },
  print: progress.print,
  show: (running: readonly string[]) => progress.show(performance.now(), running),
};

const step = (name: string, ...command: readonly string[]): Step => ({ name, command, cwd: root });
// Other steps use the other cores, and each further checker would repeat much of the work.
const types = (name: string, project: string): Step => ({
  ...step(name, 'tsc', '-p', project, '--checkers', '1'),
  env: { GOGC: '400' },
});
const checks = [
  types('types', 'tsconfig.json'),
  step('format and lint', 'biome', 'check', '.'),
  types('types of the pure layers', 'tsconfig.core.json'),
  types('types of the dashboard', 'apps/dashboard'),
  step('unused code', 'npm', 'run', '--silent', 'unused'),
  step('layers', process.execPath, 'tools/layers/cli.ts'),
  step('banned forms', process.execPath, 'tools/banned-forms/cli.ts'),
];
progress.print(`Running ${values.quick ? 'the quick tests' : 'the checks and tests'} on ${cores} cores.\n`);
const preparations = [step('bundle', process.execPath, 'tools/bundle/cli.ts')];
if (!values['no-install'] && !values.quick)
  preparations.push(step('system packages', process.execPath, 'dist/trireme.mjs', 'install', '--for-tests'));
const failedSteps = await runSteps([preparations, ...checks], { ...options, parallel: cores });

rmSync(results, { recursive: true, force: true });
const stages = values.quick
  ? [[quickTaskOf(root)]]
  : stagesOf(root, { long: values.long, withProcesses: !values['no-e2e'] });
const tasks = stages.flat();
const stepOf = (task: TestTask, file?: string): Step => ({
  name: file === undefined ? `tests: ${task.project}` : `once more, alone: ${file}`,
  command: [...task.command, ...(file === undefined ? (task.files ?? []) : [file]).map((path) => join(root, path))],
  cwd: join(root, task.directory),
  env: { ...task.env, TRIREME_TEST_REPORT: join(results, `${task.project}.json`) },
  ...(file === undefined && { progress: () => readProgress(results, task.project) }),
});
for (const stage of stages)
  await runSteps(
    stage.map((task) => stepOf(task)),
    { ...options, parallel: cores + 1 },
  );
const first: Reports = new Map(tasks.map(({ project }) => [project, readReport(results, project)]));

/** Runs one file alone, or a whole task, and replaces the first result. */
async function runAgain(reports: Reports, repeat: Repeat): Promise<Reports> {
  const task = tasks.find(({ project }) => project === repeat.task);
  if (!task) return reports;
  rmSync(join(results, `${task.project}.json`), { force: true });
  await runSteps([stepOf(task, repeat.file)], { ...options, parallel: 1 });
  return withRepeat(reports, repeat, readReport(results, task.project));
}
let last = first;
for (const repeat of repeatsOf(first)) last = await runAgain(last, repeat);

const verdict = judge(last);
const costs = costsOf(first);
writeFileSync(join(root, 'dist/test-costs.txt'), `${costs.join('\n')}\n`);
console.log(`\nThe slowest files; dist/test-costs.txt has all:\n${costs.slice(0, 10).join('\n')}\n`);
const unstable = unstableOf(first, last).map((each) => ({ ...each, failsRun: each.failsRun || values.long }));
for (const { failure, failsRun } of unstable)
  console.error(`${failsRun ? 'failed: ' : ''}unstable (it passed only when run again; find the cause): ${failure}`);
for (const failure of verdict.failures) console.error(`failed: ${failure}`);
if (failedSteps.length > 0) console.error(`failed steps: ${failedSteps.join(', ')}`);
const failed = verdict.failed + failedSteps.length + unstable.filter(({ failsRun }) => failsRun).length;
if (values.quick) {
  console.log(`
--quick left out the tests of adapters, the command and the tools, those in each package's test/ directory,
the simulations and the end-to-end tests. ./trireme test runs them.`);
} else if (!values.long)
  console.log('\n./trireme test --long also runs the longer tests on real processes and machines, and more seeds.');
console.log(`\n${closingLine({ ...verdict, failed })}`);
process.exit(failed === 0 ? 0 : 1);
