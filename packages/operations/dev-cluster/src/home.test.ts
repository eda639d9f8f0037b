import { mkdirSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { makeHomeRoot, requireSpec } from './home.ts';

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'home-'));
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(directory, { recursive: true });
});

it('creates the directory for clusters and its parents with access for the owner only, and accepts an existing one', () => {
  const root = join(directory, 'a', 'b');
  vi.stubEnv('TRIREME_HOME', root);
  makeHomeRoot();
  makeHomeRoot();
  expect(statSync(root).mode & 0o777).toBe(0o700);
});

it('an error names the unusable directory, the reason and the variable', () => {
  const file = join(directory, 'file');
  writeFileSync(file, '');
  for (const root of [file, join(file, 'below')]) {
    vi.stubEnv('TRIREME_HOME', root);
    expect(makeHomeRoot).toThrow(
      `store clusters in ${root}: a file is in the way. TRIREME_HOME names this directory. Set it to a directory that you can write to`,
    );
  }
});

it.runIf(process.platform === 'linux')('fails at once if a directory cannot be created', () => {
  vi.stubEnv('TRIREME_HOME', '/proc/trireme');
  expect(makeHomeRoot).toThrow(
    'store clusters in /proc/trireme: a directory cannot be created there. TRIREME_HOME names this directory',
  );
});

it('an error about a missing cluster lists the existing ones', () => {
  vi.stubEnv('TRIREME_HOME', directory);
  expect(() => requireSpec('shop')).toThrow(
    'no cluster "shop" on this machine. Create it with: ./trireme up --name shop\nFor a member',
  );
  mkdirSync(join(directory, 'test'));
  writeFileSync(join(directory, 'test/cluster.json'), '{}');
  expect(() => requireSpec('shop')).toThrow(
    '--name shop\nClusters on this machine: test. Choose one with --name.\nFor a member',
  );
});
