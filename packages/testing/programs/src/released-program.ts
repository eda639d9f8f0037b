import { execFileSync, spawnSync } from 'node:child_process';
import {
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';

const root = join(import.meta.dirname, '../../../..');

/** False in a shallow clone, and in a copy without git. */
export function hasCommit(commit: string): boolean {
  return spawnSync('git', ['-C', root, 'cat-file', '-e', `${commit}^{commit}`]).status === 0;
}

/**
 * The directory of an earlier release of this repository, with `dist/trireme.mjs`. The first call bundles it with its own bundler
 * and today's installed packages, which it finds because it lies below this checkout.
 */
export function releasedProgram(commit: string): string {
  const program = join(root, 'dist/releases', commit);
  if (existsSync(program)) return program;
  mkdirSync(dirname(program), { recursive: true });
  const sources = mkdtempSync(`${program}-sources-`);
  try {
    execFileSync('git', [
      '-C',
      root,
      'archive',
      '-o',
      join(sources, 'sources.tar'),
      commit,
      'package.json',
      'tsconfig.base.json',
      'packages',
      'apps',
      'tools',
    ]);
    execFileSync('tar', ['-xf', 'sources.tar'], { cwd: sources });
    mkdirSync(join(sources, 'node_modules/@trireme'), { recursive: true });
    for (const manifest of globSync(join(sources, 'packages/{*,*/*}/package.json'))) {
      const { name } = JSON.parse(readFileSync(manifest, 'utf8')) as { readonly name: string };
      symlinkSync(dirname(manifest), join(sources, 'node_modules', name));
    }
    // Only `kubectl explain` needs the descriptions.
    mkdirSync(join(sources, 'dist'));
    writeFileSync(join(sources, 'dist/descriptions.json'), '{}');
    // Source maps would take a quarter of the time.
    for (const file of globSync(join(sources, 'tools/bundle/*.ts')))
      writeFileSync(file, readFileSync(file, 'utf8').replace('sourcemap: true', 'sourcemap: false'));
    execFileSync(process.execPath, ['tools/bundle/cli.ts'], { cwd: sources, stdio: 'inherit' });
    for (const path of ['sources.tar', 'packages', 'apps', 'node_modules'])
      rmSync(join(sources, path), { recursive: true });
    // `setup` copies the native libraries from there.
    symlinkSync(join(root, 'node_modules'), join(sources, 'node_modules'));
    renameSync(sources, program);
    return program;
  } finally {
    rmSync(sources, { recursive: true, force: true });
  }
}
