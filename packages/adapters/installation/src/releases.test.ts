import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import {
  currentRelease,
  installationPaths,
  installedReleases,
  installRelease,
  removeOldReleases,
  switchRelease,
} from './releases.ts';
import { commandOfUnit, environmentText, parseEnvironment, unitFile } from './unit-file.ts';

function directoryWith(files: Readonly<Record<string, string>>): string {
  const directory = mkdtempSync(join(tmpdir(), 'trireme-release-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), text, { mode: 0o755 });
  }
  return directory;
}

/** A checkout whose program prints `text`. Its Node.js is a script, because a copy of the real one is large. */
function checkout(text: string) {
  const source = directoryWith({
    'package.json': '{"version":"1.2.3"}',
    'dist/trireme.mjs': 'await import("./builds/new/part.mjs");',
    'dist/builds/new/part.mjs': `import 'classic-level'; console.log(${text});`,
    'dist/builds/new/part.mjs.map': '',
    'dist/builds/old/part.mjs': '',
    'node_modules/classic-level/package.json': '{"dependencies":{"needed":"1"}}',
    'node_modules/classic-level/index.js': "require('needed');",
    'node_modules/needed/index.js': '',
    'node_modules/unused/index.js': '',
    node: `#!/bin/sh\nexec '${process.execPath}' "$@"\n`,
  });
  return { source, node: join(source, 'node') };
}

it('installs releases that work without their source, and switches between them', () => {
  const root = directoryWith({});
  const run = (): string => execFileSync(join(root, 'opt/trireme/current/trireme'), { encoding: 'utf8' });
  const [one, two] = ['1', '2'].map((text) => {
    const from = checkout(text);
    const release = installRelease(from, root);
    rmSync(from.source, { recursive: true });
    switchRelease(release.name, root);
    return release;
  });
  if (!one || !two) throw new Error('no releases');
  expect([run(), currentRelease(root)]).toEqual(['2\n', two]);
  const left = ['dist/builds/old', 'dist/builds/new/part.mjs.map', 'node_modules/unused'];
  expect(left.filter((path) => existsSync(join(one.directory, path)))).toEqual([]);
  expect(installRelease({ source: one.directory }, root)).toEqual(one);
  switchRelease(one.name, root);
  removeOldReleases([], root);
  expect([run(), readdirSync(installationPaths(root).releases)]).toEqual(['1\n', [one.name]]);
  expect(() => switchRelease(two.name, root)).toThrow('is missing');
});

it('installs a program once for each Node.js, and ignores what a power cut has left', () => {
  const root = directoryWith({ 'opt/trireme/releases/half.unfinished/trireme': '' });
  const from = checkout('1');
  const releases = [installRelease(from, root), installRelease({ ...from, nodeVersion: '26.2.0' }, root)];
  expect(installedReleases(root)).toEqual(releases);
  expect(releases.map(({ nodeVersion }) => nodeVersion)).toEqual([undefined, '26.2.0']);
  removeOldReleases([], root);
  expect(readdirSync(installationPaths(root).releases)).toEqual([]);
});

it('leaves nothing of a program that does not start', () => {
  const root = directoryWith({});
  expect(() => installRelease(checkout('missing'), root)).toThrow(/does not start: .*missing is not defined/s);
  expect(readdirSync(installationPaths(root).releases)).toEqual([]);
});

it('reads back the command and the variables of a service', () => {
  const command = ['/a b/node', '$HOME', '50%', 'say "x"\\', '', 'a\nb'];
  expect(commandOfUnit(unitFile({ part: 'agent', command, environment: {}, environmentFile: '/e' }))).toEqual(command);
  const variables = { A: 'b "c" $d\\', B: 'x\ny' };
  expect(parseEnvironment(`${environmentText(variables)}# C=1\nD=plain\n`)).toEqual({ ...variables, D: 'plain' });
});
