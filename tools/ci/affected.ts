import { execFileSync, spawnSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { quickTaskOf } from './test-tasks.ts';

export interface Project {
  readonly name: string;
  readonly directory: string;
}

/** Runs the checks, all tests of the packages that changed since `base`, and the quick tests of their importers. Returns the exit code. */
export function testAffected(root: string, base = defaultBase(root)): number {
  const options = { cwd: root, env: { ...process.env, TRIREME_EGRESS: 'off' } };
  const listOfGit = (...args: readonly string[]): string[] => String(execFileSync('git', args, options)).split('\n');
  const passes = ([program = '', ...args]: readonly string[]): boolean =>
    spawnSync(program, args, { ...options, stdio: 'inherit' }).status === 0;

  const shown = execFileSync('nx', ['show', 'projects', '--affected', `--base=${base}`, '--json'], options);
  const names = JSON.parse(String(shown)) as string[];
  const changedFiles = [
    ...listOfGit('diff', '--name-only', '--no-renames', base),
    ...listOfGit('ls-files', '--others', '--exclude-standard'),
  ];
  const { command, files: quickFiles = [] } = quickTaskOf(root);
  const affected = projectsOf(root).filter(({ name }) => names.includes(name));
  const { changed, files } = chooseTests(affected, changedFiles, quickFiles);

  const targets = ['format', 'layers', 'unused', 'typecheck', 'test'];
  const results = [
    passes(['nx', 'run-many', '-t', ...targets, '-p', 'trireme', ...changed, '--output-style=static']),
    // One run, because a run for each importer would spend most of its time loading the same modules.
    files.length === 0 || passes([...command, ...files.map((file) => join(root, file))]),
  ];
  console.log(
    '--affected left out the simulations, real clusters, and the slower tests of packages that did not change. ./trireme test runs them.',
  );
  return results.includes(false) ? 1 : 0;
}

/** The names of the affected projects that changed themselves, and the quick test files of the others. */
export function chooseTests(
  affected: readonly Project[],
  changedFiles: readonly string[],
  quickFiles: readonly string[],
): { readonly changed: readonly string[]; readonly files: readonly string[] } {
  const holds = ({ directory }: Project, file: string): boolean => file.startsWith(`${directory}/`);
  const changed = affected.filter((project) => changedFiles.some((file) => holds(project, file)));
  const importers = affected.filter((project) => !changed.includes(project));
  return {
    changed: changed.map(({ name }) => name),
    files: quickFiles.filter((file) => importers.some((project) => holds(project, file))),
  };
}

function projectsOf(root: string): readonly Project[] {
  return globSync('{packages/*/*,apps/*,test/*,tools}/package.json', { cwd: root }).map((manifest) => ({
    name: (JSON.parse(readFileSync(join(root, manifest), 'utf8')) as Project).name,
    directory: dirname(manifest),
  }));
}

/** The work that is not pushed. Without any: the last commit. */
export function defaultBase(root: string): string {
  const git = (...args: readonly string[]): string =>
    spawnSync('git', args, { cwd: root, encoding: 'utf8' }).stdout.trim();
  if (git('rev-list', '@{upstream}..HEAD') !== '') return git('merge-base', '@{upstream}', 'HEAD');
  return git('status', '--porcelain') === '' ? 'HEAD~1' : 'HEAD';
}
