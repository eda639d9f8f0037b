import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { emitDeclarations } from '../pack/emit-declarations.ts';
import { packPackages } from '../pack/pack-packages.ts';

const root = join(import.meta.dirname, '../..');
const read = (path: string): string => readFileSync(join(root, path), 'utf8');
const codeOf = (markdown: string): string[] =>
  Array.from(markdown.matchAll(/^```ts\n(.*?)^```/gms), ([, code = '']) => code);
const headerOf = (source: string): string =>
  /@example\n(.*?)^ \*\//ms.exec(source)?.[1]?.replaceAll(/^ \* ?/gm, '') ?? '';

describe('what is packed for people outside this repository', () => {
  let directory: string;
  const run = (command: string, ...args: readonly string[]): string =>
    execFileSync(command, args, {
      cwd: directory,
      encoding: 'utf8',
      // npm trusts the CAs that the system trusts, and nothing of this test runner gets in.
      env: { PATH: process.env.PATH, HOME: process.env.HOME, NODE_USE_SYSTEM_CA: '1' },
    });

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'outside-'));
    using declarations = emitDeclarations(root);
    const tarballs = await packPackages(root, directory, declarations);
    writeFileSync(join(directory, 'package.json'), '{ "type": "module", "private": true }');
    const { devDependencies } = JSON.parse(read('package.json')) as { devDependencies: Record<string, string> };
    const types = `@types/node@${devDependencies['@types/node']}`;
    run('npm', 'install', '--prefer-offline', '--no-audit', '--no-fund', types, ...tarballs.map(({ path }) => path));
    const installed = (path: string): string => readFileSync(join(directory, 'node_modules/@trireme', path), 'utf8');
    const guide = codeOf(read('docs/guides/cluster-from-code.md')).map(withLibraryImports).filter(standsAlone);
    const examples = {
      ...Object.fromEntries(guide.map((code, index) => [`guide-${index}`, code])),
      'operator-simulation': read('examples/operator-simulation.ts'),
      'cluster-readme': codeOf(installed('cluster/README.md'))[0],
      'store-header': headerOf(installed('store/types/packages/storage/store/src/index.d.ts')),
      'store-readme': codeOf(installed('store/README.md'))[0],
    };
    for (const [name, code = ''] of Object.entries(examples)) writeFileSync(join(directory, `${name}.ts`), code);
    copyFileSync(join(root, 'examples/operator-test.ts'), join(directory, 'operator-test.ts'));
    const files = [...Object.keys(examples), 'operator-test'].map((name) => `${name}.ts`);
    const strict = ['--strict', '--skipLibCheck', 'false', '--types', 'node', '--module', 'nodenext'];
    run(join(root, 'node_modules/.bin/tsc'), ...strict, '--target', 'es2024', ...files);
  });
  afterAll(() => rmSync(directory, { recursive: true, force: true }));

  it.each([
    ['guide-0', /^ready after \d+ ms, member-\d leads\nweb runs on node-\d at 10\.128\.\d\.\d\n$/],
    ['guide-1', /pass 1\n.*fail 0\n/s],
    ['operator-simulation', /violates "one Job for each Backup".*pass 2\n.*fail 0\n/s],
    ['cluster-readme', /^web runs on node-\d\n$/],
    ['store-header', /^$/],
    ['store-readme', /^revision 2: hello\n$/],
  ])('runs %s with plain node', (name, printed) => {
    expect(run(process.execPath, `${name}.js`)).toMatch(printed);
  });
});

/** The guide imports the package `trireme`, which has the same entry points as the library. */
function withLibraryImports(code: string): string {
  return code
    .replaceAll("from 'trireme'", "from '@trireme/cluster/node'")
    .replaceAll("from 'trireme/", "from '@trireme/cluster/");
}

/** It needs no other file, and no package that would have to be fetched for this test alone. */
function standsAlone(code: string): boolean {
  return Array.from(code.matchAll(/ from '([^']+)'/g)).every(([, name = '']) => /^(@trireme\/|node:)/.test(name));
}
