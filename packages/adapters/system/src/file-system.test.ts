import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { namesIfReadable, namesIn } from './file-system.ts';

it('tells a directory that cannot be read from an empty or missing one', () => {
  const directory = mkdtempSync(join(tmpdir(), 'trireme-names-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const [file, loop] = [join(directory, 'file'), join(directory, 'loop')];
  writeFileSync(file, '');
  // Unlike a missing permission, a loop also stops root.
  symlinkSync(loop, loop);
  expect([namesIn(join(directory, 'missing')), namesIn(file), namesIfReadable(loop)]).toEqual([[], [], []]);
  expect(() => namesIn(loop)).toThrow(/^list .*loop: ELOOP.*Check its disk$/);
});
