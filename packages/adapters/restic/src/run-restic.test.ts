import { expect, it } from 'vitest';
import { hasUnreadableFile } from './run-restic.ts';

it.each([
  ['error: lstat db/tmp: no such file or directory', false],
  ['error: open db/rows: permission denied', true],
  ['error: lstat db/tmp: no such file or directory\nerror: read db/rows: input/output error', true],
])('finds an unreadable file in %j: %s', (errors, expected) => {
  expect(hasUnreadableFile(`${errors}\nWarning: at least one source file could not be read\n`)).toBe(expected);
});
