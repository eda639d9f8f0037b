import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { packBuiltProgram } from '../pack/pack-program.ts';
import { packageDirectory } from '../pack/program-package.ts';

const root = join(import.meta.dirname, '../..');
const directories: string[] = [];
const newDirectory = (): string => {
  const directory = mkdtempSync(join(tmpdir(), 'installed-'));
  directories.push(directory);
  return directory;
};
afterAll(() => {
  for (const directory of directories) rmSync(directory, { recursive: true, force: true });
});

/** As a user has it: with the machine's own Node.js, and nothing of this checkout. */
const path = (process.env.PATH ?? '')
  .split(delimiter)
  .filter((each) => !each.includes('node_modules'))
  .join(delimiter);

function gitUrl(): string {
  const git = (...args: readonly string[]): string => execFileSync('git', args, { cwd: root, encoding: 'utf8' }).trim();
  return `git+file://${git('rev-parse', '--path-format=absolute', '--git-common-dir')}#${git('rev-parse', 'HEAD')}`;
}

const useFromCode = `
  import { createCluster } from 'trireme';
  import { nodes } from 'trireme/resources';
  import { definePlugin } from 'trireme/scheduler';
  const cluster = await createCluster();
  const { items } = await cluster.client.resource(nodes).list({});
  console.log(items.map(({ metadata }) => metadata.name).join());
  await cluster.stop();
`;

interface Installed {
  readonly directory: string;
  run(command: string, ...args: readonly string[]): string;
}

/** Installs the package into an empty directory. */
function install(packed: string): Installed {
  const directory = newDirectory();
  const env = { PATH: path, HOME: process.env.HOME, TRIREME_HOME: join(directory, 'home'), TRIREME_EGRESS: 'off' };
  const run = (command: string, ...args: readonly string[]): string =>
    execFileSync(command, args, { cwd: directory, encoding: 'utf8', env: { ...env, NODE_USE_SYSTEM_CA: '1' } });
  writeFileSync(join(directory, 'package.json'), '{ "type": "module", "private": true }');
  run('npm', 'install', '--prefer-offline', '--no-audit', '--no-fund', packed);
  expect(readdirSync(join(directory, 'node_modules')).filter((name) => !name.startsWith('.'))).toEqual(['trireme']);
  writeFileSync(join(directory, 'cluster.js'), useFromCode);
  return { directory, run };
}

describe('the package trireme', () => {
  let fromGit: Installed;
  beforeAll(() => {
    fromGit = install(gitUrl());
  });

  it('is installed from a git URL alone, and raises a cluster', () => {
    expect(fromGit.run('node', 'cluster.js')).toBe('node-1\n');
    expect(fromGit.run('npx', '--no-install', 'trireme', 'version')).toMatch(/^trireme \d+\.\d+\.\d+\+\w/);
  });

  it('has the licenses of its command, its library and the files beside them', () => {
    const file = join(fromGit.directory, 'node_modules/trireme', packageDirectory, 'THIRD-PARTY-LICENSES');
    const names = Array.from(readFileSync(file, 'utf8').matchAll(/^={80}\n(\S+)/gm), ([, name]) => name);
    expect(names).toEqual(expect.arrayContaining(['commander', '@grpc/grpc-js', 'memory-level', 'LevelDB', 'kubectl']));
  });

  it('is installed from a file alone, and raises clusters', () => {
    // npm has already built the package from the git URL, and another build of the same commit would take a minute.
    const built = join(fromGit.directory, 'node_modules/trireme', packageDirectory);
    const { run } = install(packBuiltProgram(root, built, newDirectory()).path);
    expect(run('node', 'cluster.js')).toBe('node-1\n');

    const trireme = (...args: readonly string[]): string => run('npx', '--no-install', 'trireme', ...args);
    const name = `installed-${process.pid}`;
    try {
      trireme('up', '--name', name, '--members', '1', '--nodes', '1', '--runtime', 'simulated');
      expect(trireme('kubectl', '--name', name, 'get', 'nodes', '-o', 'name')).toBe('node/node-1\n');
    } finally {
      trireme('down', '--name', name, '--purge', '--grace-period=0');
    }
  });
});
