import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';

const root = join(import.meta.dirname, '../../../..');

/**
 * The path of the command `trireme` as a bundle, for `node`. Starting the bundle takes a sixth of the CPU time of starting the sources. Builds it if a
 * source is newer.
 */
export function bundledProgram(): string {
  const bundle = join(root, 'dist/trireme.mjs');
  if (isOld(bundle)) execFileSync(process.execPath, [join(root, 'tools/bundle/cli.ts')], { stdio: 'inherit' });
  return bundle;
}

function isOld(bundle: string): boolean {
  if (!existsSync(bundle)) return true;
  const sources = ['packages', 'apps', 'tools/bundle', 'docs/guides/emergency.md'].map((path) => join(root, path));
  const but = ['-name', 'node_modules', '-prune', '-o'];
  const newer = ['-type', 'f', '-newer', bundle, '-not', '-name', '*.test.ts', '-print', '-quit'];
  return execFileSync('find', [...sources, ...but, ...newer], { encoding: 'utf8' }) !== '';
}
