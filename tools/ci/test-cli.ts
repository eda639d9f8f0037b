import { spawnSync } from 'node:child_process';
import { existsSync, globSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { packageNameOf } from './unit-tests.ts';

// npm run test: runs all unit tests, or those of one package.
const root = join(import.meta.dirname, '../..');
const [name, ...options] = process.argv.slice(2);

if (name === undefined) run('vitest', ['run'], root);
if (name === '--help' || name === '-h') {
  console.log(`Runs all unit tests, the tests of one package, or one file.

Usage: npm run test -- [PACKAGE [TEXT...] | FILE] [options of vitest]

Examples:
  npm run test -- store                      the package packages/storage/store
  npm run test -- store raft/step            its files whose path contains raft/step
  npm run test -- store raft/step --watch    again after each change
  npm run test -- store -t 'joint change'    tests whose name matches
  npm run test -- packages/storage/store/test/raft/scripts.test.ts
  npm run test -- e2e 04-pods                an end-to-end test, on a cluster of its own`);
  process.exit(0);
}

const path = resolve(root, name);
const directory = globSync('{packages/*,apps,test}/*/package.json', { cwd: root })
  .map((manifest) => join(root, manifest, '..'))
  .concat(join(root, 'tools'))
  .find((each) => packageNameOf(relative(root, each)) === name || `${path}/`.startsWith(`${each}/`));
if (!directory) {
  console.error(
    `no package '${name}': give the name of a package, such as store, adapter-disk, e2e or tools, or a test file`,
  );
  process.exit(2);
}
const own = join(directory, 'vitest.config.ts');
const config = relative(directory, existsSync(own) ? own : join(root, 'vitest.config.ts'));
const files = path.startsWith(`${directory}/`) ? [path] : [];
const watch = options.includes('--watch');
const rest = options.filter((option) => option !== '--watch');
run('vitest', [watch ? 'watch' : 'run', '--config', config, ...files, ...rest], directory);

function run(command: string, args: readonly string[], cwd: string): never {
  const { status, error } = spawnSync(command, args, { cwd, stdio: 'inherit' });
  if (error) console.error(`${command} did not start: ${error.message}`);
  process.exit(status ?? 1);
}
