import { globSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { unitTests } from './unit-tests.ts';

/** One run of vitest. */
export interface TestTask {
  /** The name of its report. */
  readonly project: string;
  /** Relative to the workspace's root. */
  readonly directory: string;
  /** Takes test files as further arguments. */
  readonly command: readonly string[];
  /** Relative to the workspace's root. Default: all files of the command. */
  readonly files?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
}

/** The unit tests of all packages in one run, so that it loads the product once. */
const unitTask: TestTask = {
  project: 'unit',
  directory: '.',
  command: [process.execPath, 'node_modules/vitest/vitest.mjs', 'run', '--maxWorkers=100%'],
};

/**
 * The tests of `--quick`: those beside the code in the layers that cannot use the machine, so they need neither root nor
 * programs, and one example that runs a whole cluster. Slow tests belong in a package's `test/`, which is left out.
 */
export function quickTaskOf(root: string): TestTask {
  const files = globSync('packages/*/*/package.json', { cwd: root })
    .filter((manifest) => !['adapter', 'app'].includes(readManifest(join(root, manifest)).trireme?.layer ?? 'app'))
    .flatMap((manifest) => globSync(join(dirname(manifest), 'src/**/*.test.ts'), { cwd: root }));
  return { ...unitTask, files: [...files.sort(), 'packages/sdk/cluster/test/example.test.ts'] };
}

/** Only `--long` runs these files. They start further real processes, take minutes on the shared cluster, or test the simulations' checkers. */
export const longFiles: readonly string[] = [
  'test/bench/src/**/{bench-store,grpc-oracle,run,run-api}.test.ts',
  'test/clients/src/*.test.ts',
  'test/dashboard/src/*.test.ts',
  'test/e2e/src/{02-controllers,02-what-if,03-tutorials,04-dashboard-tools,06-node-crash,08-*}.test.ts',
  'test/ecosystem/src/helm-charts.test.ts',
  'test/ecosystem/src/{pod-traffic,programs/traefik}.test.ts',
  'test/etcd-compatibility/src/*.test.ts',
  'test/fault-injection/src/{disks,machines,members,network,processes}.test.ts',
  'test/machines/src/!(upgrade|disk-image).test.ts',
  'test/simulation/src/**/{calibrate,plant,power}.test.ts',
  'test/store-backup/src/*.test.ts',
  'tools/installed/*.test.ts',
];

export interface RunChoice {
  readonly long: boolean;
  readonly withProcesses: boolean;
}

/**
 * The stages of a run, one after another; the tasks of a stage run side by side. The first only computes. The second waits for real
 * processes, whose elections and probes have time limits, so it gets the processors for itself.
 */
export function stagesOf(root: string, { long, withProcesses }: RunChoice): readonly (readonly TestTask[])[] {
  const tasks = globSync(['test/*/package.json', 'tools/package.json'], { cwd: root })
    .filter((manifest) => readManifest(join(root, manifest)).scripts?.e2e !== undefined)
    .map((manifest) => taskOf(root, dirname(manifest), long))
    .flatMap(withUpgradeApart)
    .filter(({ files }) => files?.length !== 0)
    .sort((a, b) => rankOf(a) - rankOf(b) || a.project.localeCompare(b.project));
  const isSimulation = ({ project }: TestTask): boolean => project === 'simulation';
  if (!withProcesses) return [[unitTask]];
  return [[unitTask, ...tasks.filter(isSimulation)], tasks.filter((task) => !isSimulation(task))];
}

/** The tests of a directory that the unit tests leave out. */
function taskOf(root: string, directory: string, long: boolean): TestTask {
  const exclude = ['**/node_modules', ...unitTests, ...(long ? [] : longFiles)];
  return {
    project: basename(directory),
    directory,
    command: ['npm', 'run', 'e2e', '--'],
    files: globSync(`${directory}/**/*.test.ts`, { cwd: root, exclude }).sort(),
    ...(directory === 'test/simulation' && long && { env: { TRIREME_SEEDS: '240' } }),
  };
}

/** The files of a task run one after another. The upgrades mostly wait, so they run beside the other tests on machines. */
function withUpgradeApart(task: TestTask): readonly TestTask[] {
  const { own = [], upgrades = [] } = Object.groupBy(task.files ?? [], (file) =>
    file.startsWith('test/machines/src/upgrade') ? 'upgrades' : 'own',
  );
  return [
    { ...task, files: own },
    { ...task, project: 'upgrades', files: upgrades },
  ];
}

/** The longest tasks start first. */
function rankOf({ project }: TestTask): number {
  const order = ['machines', 'e2e', 'upgrades', 'fault-injection', 'tools', 'dashboard', 'store-backup'];
  return order.includes(project) ? order.indexOf(project) : order.length;
}

interface Manifest {
  readonly scripts?: { readonly e2e?: string };
  readonly trireme?: { readonly layer: string };
}

const readManifest = (path: string): Manifest => JSON.parse(readFileSync(path, 'utf8')) as Manifest;
