import { globSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { longFiles, quickTaskOf, stagesOf } from './test-tasks.ts';
import { unitTests } from './unit-tests.ts';

it('a quick run takes the tests beside code that cannot reach the machine, and the example', () => {
  const root = mkdtempSync(join(tmpdir(), 'trireme-quick-'));
  onTestFinished(() => rmSync(root, { recursive: true, force: true }));
  const layers = { 'api/kinds': 'core', 'storage/store': 'host', 'adapters/disk': 'adapter', 'sdk/server': 'app' };
  for (const [directory, layer] of Object.entries(layers)) {
    for (const file of ['package.json', 'src/deep/a.test.ts', 'src/a.ts', 'test/b.test.ts']) {
      const path = join(root, 'packages', directory, file);
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, JSON.stringify({ trireme: { layer } }));
    }
  }
  expect(quickTaskOf(root).files).toEqual([
    'packages/api/kinds/src/deep/a.test.ts',
    'packages/storage/store/src/deep/a.test.ts',
    'packages/sdk/cluster/test/example.test.ts',
  ]);
});

const root = join(import.meta.dirname, '../..');
const find = (patterns: readonly string[]): string[] =>
  globSync([...patterns], { cwd: root, exclude: ['**/node_modules'] });
const filesOf = (long: boolean): readonly (readonly string[])[] =>
  stagesOf(root, { long, withProcesses: true }).map((tasks) => tasks.flatMap(({ files = find(unitTests) }) => files));

it('--long runs each test file once, except the examples in other languages', () => {
  const all = find(['{apps,packages,test,tools}/**/*.test.ts']).filter((file) => !file.startsWith('test/languages/'));
  expect(filesOf(true).flat().sort()).toEqual(all.sort());
});

it('a usual run leaves out only the long files, and has no real cluster beside a simulation', () => {
  const [computing = [], real = []] = filesOf(false);
  expect([...computing, ...real, ...find(longFiles)].sort()).toEqual(filesOf(true).flat().sort());
  expect(computing).toContain('test/simulation/src/simulate.test.ts');
  expect(real).toContain('test/machines/src/upgrade.test.ts');
  expect(real.filter((file) => file.startsWith('test/simulation/'))).toEqual([]);
});
