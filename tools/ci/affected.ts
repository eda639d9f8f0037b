import { spawnSync } from 'node:child_process';

/** Runs the checks, and the tests of the packages that changed since `base` or import a changed one. Returns the exit code. */
export function testAffected(root: string, base = defaultBase(root)): number {
  const targets = ['format', 'layers', 'unused', 'typecheck', 'test'];
  const { status } = spawnSync('nx', ['affected', '-t', ...targets, `--base=${base}`, '--output-style=static'], {
    cwd: root,
    env: { ...process.env, TRIREME_EGRESS: 'off' },
    stdio: 'inherit',
  });
  console.log(
    '--affected left out the simulations, real clusters, and whole-cluster tests of packages that do not import the change. ./trireme test runs them.',
  );
  return status ?? 1;
}

/** The work that is not pushed. Without any: the last commit. */
export function defaultBase(root: string): string {
  const git = (...args: readonly string[]): string =>
    spawnSync('git', args, { cwd: root, encoding: 'utf8' }).stdout.trim();
  if (git('rev-list', '@{upstream}..HEAD') !== '') return git('merge-base', '@{upstream}', 'HEAD');
  return git('status', '--porcelain') === '' ? 'HEAD~1' : 'HEAD';
}
