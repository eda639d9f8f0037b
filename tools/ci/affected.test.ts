import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { chooseTests, defaultBase } from './affected.ts';

it('a change is the work that is not pushed, or else the last commit', () => {
  const root = mkdtempSync(join(tmpdir(), 'trireme-affected-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const git = (line: string): string =>
    execFileSync('git', `-c user.name=a -c user.email=a@example.com ${line}`.split(' '), { cwd: root })
      .toString()
      .trim();
  git('init -q -b pushed');
  git('commit -q --allow-empty -m first');
  expect(defaultBase(root)).toBe('HEAD~1');
  writeFileSync(join(root, 'new'), '');
  expect(defaultBase(root)).toBe('HEAD');
  git('checkout -q --track -b work pushed');
  for (const subject of ['second', 'third']) git(`commit -q --allow-empty -m ${subject}`);
  expect(defaultBase(root)).toBe(git('rev-parse pushed'));
});

it('tests a changed package whole, and its importers by their quick files', () => {
  const affected = ['why', 'why-not', 'app'].map((name) => ({ name, directory: `packages/${name}` }));
  const quickFiles = ['why', 'why-not', 'base'].map((name) => `packages/${name}/src/a.test.ts`);
  expect(chooseTests(affected, ['packages/why/src/a.ts', 'README.md', ''], quickFiles)).toEqual({
    changed: ['why'],
    files: ['packages/why-not/src/a.test.ts'],
  });
});
