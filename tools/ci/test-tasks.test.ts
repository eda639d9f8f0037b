import { globSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { endToEndTasksOf, longFiles, quickTaskOf } from './test-tasks.ts';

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

it.each([true, false])(
  'runs each test on machines at most once, and leaves out only the long ones (--long: %s)',
  (long) => {
    const root = join(import.meta.dirname, '../..');
    const all = globSync('test/machines/src/*.test.ts', { cwd: root }).sort();
    const run = endToEndTasksOf(root, { long })
      .filter(({ directory }) => directory === 'test/machines')
      .flatMap(({ directory, command, files = all }) =>
        files.filter((file) => !command.includes(`--exclude=${relative(directory, file)}`)),
      );
    expect([...run, ...(long ? [] : longFiles.filter((file) => file.startsWith('test/machines/')))].sort()).toEqual(
      all,
    );
  },
);
