import { globSync, readFileSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';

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
export const unitTask: TestTask = { project: 'unit', directory: '.', command: ['vitest', 'run', '--maxWorkers=100%'] };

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

/** Only `--long` runs these files, to keep the usual run short. Each takes a minute or more. */
export const longFiles: readonly string[] = [
  'test/clients/src/simulate.test.ts',
  'test/machines/src/backup.test.ts',
  'test/machines/src/egress-by-hand.test.ts',
  'test/machines/src/emergency.test.ts',
  'test/machines/src/failover.test.ts',
  'test/machines/src/firewalls.test.ts',
  'test/machines/src/healing.test.ts',
  'test/machines/src/setup.test.ts',
  'test/machines/src/status.test.ts',
  'test/machines/src/wireguard.test.ts',
];

/** The files of a directory run one after another. This one takes as long as all others of its directory, so it runs beside them. */
const upgradeFile = 'test/machines/src/upgrade.test.ts';

/** Tests that start real processes or take minutes, the longest first. */
export function endToEndTasksOf(root: string, { long }: { readonly long: boolean }): readonly TestTask[] {
  const order = ['machines', 'e2e', 'upgrades', 'fault-injection', 'simulation', 'tools', 'dashboard', 'store-backup'];
  const rank = (project: string): number => (order.includes(project) ? order.indexOf(project) : order.length);
  const command = ['npm', 'run', 'e2e', '--'];
  const leftOut = [upgradeFile, ...(long ? [] : longFiles)];
  const taskOf = (directory: string): TestTask => ({
    project: basename(directory),
    directory,
    command: [
      ...command,
      ...leftOut
        .filter((file) => file.startsWith(`${directory}/`))
        .map((file) => `--exclude=${relative(directory, file)}`),
    ],
    ...(directory === 'test/simulation' && !long && { env: { TRIREME_SEEDS: '80' } }),
  });
  return globSync('{apps,packages/*,test}/*/package.json', { cwd: root })
    .concat('tools/package.json')
    .filter((manifest) => readManifest(join(root, manifest)).scripts?.e2e !== undefined)
    .map((manifest) => taskOf(dirname(manifest)))
    .concat({ project: 'upgrades', directory: 'test/machines', command, files: [upgradeFile] })
    .sort((a, b) => rank(a.project) - rank(b.project) || a.project.localeCompare(b.project));
}

interface Manifest {
  readonly scripts?: { readonly e2e?: string };
  readonly trireme?: { readonly layer: string };
}

const readManifest = (path: string): Manifest => JSON.parse(readFileSync(path, 'utf8')) as Manifest;
