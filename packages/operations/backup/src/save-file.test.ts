import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { replaceFile } from './save-file.ts';

it('writes a private file even if a readable FILE.part exists', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'save-file-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const file = join(directory, 'snapshot');
  writeFileSync(`${file}.part`, 'left over', { mode: 0o644 });
  await replaceFile(file, (handle) => handle.writeFile('secret'));
  expect([readFileSync(file, 'utf8'), statSync(file).mode & 0o777]).toEqual(['secret', 0o600]);
});
