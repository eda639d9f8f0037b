import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { requireBackupDirectory } from './backup-files.ts';

it('creates a directory for backups once, and waits while its disk is not mounted', () => {
  const root = mkdtempSync(join(tmpdir(), 'trireme-backup-files-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const [disk, away, directory] = [join(root, 'nas'), join(root, 'away'), join(root, 'nas/backups')];
  requireBackupDirectory(directory, root);
  renameSync(disk, away);
  mkdirSync(disk);
  expect(() => requireBackupDirectory(directory, root)).toThrow('Mount its disk');
  expect(existsSync(directory)).toBe(false);
  renameSync(away, disk);
  requireBackupDirectory(directory, root);
  requireBackupDirectory(join(root, 'another'), root);
  expect(existsSync(join(root, 'another'))).toBe(true);
});
