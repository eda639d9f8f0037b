import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { manifestDirectory } from './manifest-directory.ts';

it('follows links to directories once, and reports a link without a target', () => {
  const root = mkdtempSync(join(tmpdir(), 'trireme-manifests-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const name of ['in/own', 'git']) mkdirSync(join(root, name), { recursive: true });
  for (const name of ['in/own/a.yml', 'git/shop.yaml', 'git/.b.yaml', 'git/c.yaml', 'git/c.yaml.skip', 'git/README'])
    writeFileSync(join(root, name), '');
  const links = { 'in/apps': 'git', 'in/alias': 'in/own', 'git/loop': 'in', 'in/disk': 'missing' };
  for (const [link, target] of Object.entries(links)) symlinkSync(join(root, target), join(root, link));
  const directory = manifestDirectory(join(root, 'in'));
  expect([...directory.list().keys()].sort()).toEqual(['apps/shop.yaml', 'disk', 'own/a.yml']);
  expect(() => directory.read('disk')).toThrow('ENOENT');
});
