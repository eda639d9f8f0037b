import { rm } from 'node:fs/promises';
import { mustRun } from './run-command.ts';

/** Removes a file or a directory that users have filled. Does nothing if it is missing. */
export async function removeRecursively(path: string | Buffer): Promise<void> {
  try {
    await rm(path, { recursive: true, force: true });
  } catch (error) {
    // Node names each file by its whole path, and directories can be nested deeper than a path can be long.
    if ((error as NodeJS.ErrnoException).code !== 'ENAMETOOLONG' || typeof path !== 'string') throw error;
    await mustRun('rm', ['-r', '-f', '--', path], { timeoutMs: 0 });
  }
}
