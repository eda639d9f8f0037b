import { rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { compileCacheOf } from './compile-cache.ts';
import { createProgress } from './progress.ts';
import { runSteps, type Step } from './run-steps.ts';
import { readProgress, readReport } from './test-report.ts';
import { endToEndTasksOf, longFiles, quickTaskOf, type TestTask, unitTask } from './test-tasks.ts';
import { closingLine, judge, type Repeat, type Reports, repeatsOf, unstableOf, withRepeat } from './verdict.ts';

// ./trireme test runs the checks and tests, also on a new checkout. It continues after a failure, so that one run shows all
// of them, and ends with a line that adds up all test runners.
const { values } = parseArgs({
  options: {
    quick: { type: 'boolean', default: false },
    long: { type: 'boolean', default: false },
    'no-e2e': { type: 'boolean', default: false },
    'no-install': { type: 'boolean', default: false },
    help: { type: 'boolean', short: 'h', default: false },
  },
});
if (values.help) {
  console.log(`Runs the checks and tests of this checkout.

Usage: ./trireme test [--quick | --long] [--no-e2e] [--no-install]

  --quick       only the tests that need neither root nor system packages, in about three minutes
  --long        also the longer tests on machines and of simulate, and more seeds of the simulations
  --no-e2e      leave out the end-to-end tests on a real cluster
  --no-install  do not install missing system packages; tests that need them are skipped

A test file that fails runs once more, alone, at the end. If it passes then, its failures are listed as
unstable. They fail the run only for tests of the store and of membership.

Examples:
  ./trireme test
  ./trireme test --quick`);
  process.exit(0);
}

const root = join(import.meta.dirname, '../..');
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
const checks = [
  step('bundle', process.execPath, 'tools/bundle/cli.ts'),
  step('types', 'tsc', '-p', 'tsconfig.json'),
  step('format and lint', 'biome', 'check', '.'),
  step('types of the pure layers', 'tsc', '-p', 'tsconfig.core.json'),
  step('types of the dashboard', 'tsc', '-p', 'apps/dashboard'),
  step('unused code', 'npm', 'run', '--silent', 'unused'),
  step('layers', process.execPath, 'tools/layers/cli.ts'),
];
progress.print(`Running ${values.quick ? 'the quick tests' : 'the checks and tests'} on ${cores} cores.\n`);
const failedSteps = [...(await runSteps(checks, { ...options, parallel: cores }))];
const install = step('system packages', process.execPath, 'dist/trireme.mjs', 'install', '--for-tests');
if (!values['no-install'] && !values.quick)
  failedSteps.push(...(await runSteps([install], { ...options, parallel: 1 })));

rmSync(results, { recursive: true, force: true });
const tasks = values.quick
  ? [quickTaskOf(root)]
  : [...(values['no-e2e'] ? [] : endToEndTasksOf(root, values)), unitTask];
// The unit tests keep the processors busy while the end-to-end tests wait. They start second, because they take long too.
if (tasks.length > 1) tasks.splice(1, 0, ...tasks.splice(-1));
const stepOf = (task: TestTask, file?: string): Step => ({
  name: file === undefined ? `tests: ${task.project}` : `once more, alone: ${file}`,
  command: [...task.command, ...(file === undefined ? (task.files ?? []) : [file]).map((path) => join(root, path))],
  cwd: join(root, task.directory),
  env: { ...task.env, TRIREME_TEST_REPORT: join(results, `${task.project}.json`) },
  ...(file === undefined && { progress: () => readProgress(results, task.project) }),
});
await runSteps(
  tasks.map((task) => stepOf(task)),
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
const unstable = unstableOf(first, last);
for (const { failure, failsRun } of unstable) {
  const reason = failsRun ? '; tests of the store and of membership must be stable' : '';
  console.error(`${failsRun ? 'failed: ' : ''}unstable (passed when run again${reason}): ${failure}`);
}
for (const failure of verdict.failures) console.error(`failed: ${failure}`);
if (failedSteps.length > 0) console.error(`failed steps: ${failedSteps.join(', ')}`);
const failed = verdict.failed + failedSteps.length + unstable.filter(({ failsRun }) => failsRun).length;
if (values.quick) {
  console.log(`
--quick left out the tests of adapters, the command and the tools, those in each package's test/ directory,
the simulations and the end-to-end tests. ./trireme test runs them.`);
} else if (!values.long)
  console.log(`\n./trireme test --long also runs ${longFiles.length} longer test files, and more seeds.`);
console.log(`\n${closingLine({ ...verdict, failed })}`);
process.exit(failed === 0 ? 0 : 1);
