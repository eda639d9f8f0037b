import { constants, type Stats } from 'node:fs';
import { chmod, type FileHandle, lstat, mkdir, open, rmdir, unlink, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { runCommand } from '@trireme/adapter-system';
import { NodeFilesError } from '@trireme/ports';
import { isErrno, isMissing } from './files-error.ts';
import { mountedBelow } from './mounts.ts';
import { statOf } from './open-file.ts';
import { osPath } from './os-path.ts';

/** O_PATH of open(2), which Node does not define: opens a file without access to its content. */
const oPath = 0o10000000;
const flags = oPath | constants.O_NOFOLLOW;

/** A path to the opened file. With a name appended it replaces openat(2), which Node does not have. */
const handlePath = (handle: FileHandle, name = ''): string =>
  `/proc/${process.pid}/fd/${handle.fd}${name && `/${name}`}`;

/**
 * Opens a path below a directory, one part at a time. It resolves each name once and follows no link, so a container cannot
 * replace a part with a link to another place. Creates missing directories with the mode of `root`. The caller must close the
 * handle.
 */
export async function openBelow(root: string, path: string): Promise<FileHandle> {
  let handle = await open(osPath(root), flags | constants.O_DIRECTORY);
  try {
    const mode = (await handle.stat()).mode & 0o7777;
    for (const part of path.split('/').filter((name) => name !== '')) {
      const next = await openPart(handle, part, mode);
      await handle.close();
      handle = next;
    }
    return handle;
  } catch (error) {
    await handle.close();
    throw error;
  }
}

async function openPart(parent: FileHandle, name: string, mode: number): Promise<FileHandle> {
  if (name === '..' || name === '.') throw new NodeFilesError('failed', `"${name}" is no name below a directory`);
  const path = osPath(handlePath(parent, name));
  let handle: FileHandle;
  try {
    handle = await open(path, flags);
  } catch (error) {
    if (!isErrno(error, 'ENOENT')) throw error;
    await mkdir(path, { mode });
    handle = await open(path, flags);
    // mkdir applies the umask and ignores the setgid bit.
    if ((await handle.stat()).isDirectory()) await chmod(handlePath(handle), mode);
  }
  if (!(await handle.stat()).isSymbolicLink()) return handle;
  await handle.close();
  throw new NodeFilesError('failed', `"${name}" is a link`);
}

/**
 * Opens the entry at `path` without following a link, and calls `use` with a path that keeps naming this entry. Does nothing if
 * the entry is missing.
 */
export async function withPinned(path: string, use: (pinned: string, stats: Stats) => Promise<void>): Promise<void> {
  const handle = await open(osPath(path), flags).catch((error: unknown) => {
    if (!isMissing(error)) throw error;
  });
  if (!handle) return;
  try {
    await use(handlePath(handle), await handle.stat());
  } finally {
    await handle.close();
  }
}

/** Binds `path` below `root` to `target`, and returns `target`. Without root it cannot mount, and returns the path itself. */
export async function pinBelow(
  root: string,
  path: string,
  target: string,
  unmount: (path: string) => Promise<void>,
): Promise<string> {
  const handle = await openBelow(root, path);
  try {
    if (process.getuid?.() !== 0) return path === '' ? root : `${root}/${path}`;
    const stats = await handle.stat();
    if ((await mountedBelow(target)).includes(target)) {
      if (statOf(await lstat(target)).identity === statOf(stats).identity) return target;
      await unmount(target);
    }
    await makeTarget(target, stats.isDirectory());
    const result = await runCommand('mount', ['--no-canonicalize', '--bind', handlePath(handle), target]);
    if (result.code === 0) return target;
    throw new NodeFilesError('failed', result.stderr || `mount ended with ${result.code}`);
  } finally {
    await handle.close();
  }
}

/** Creates the mount point: a directory for a directory, and a file for everything else. */
async function makeTarget(target: string, isDirectory: boolean): Promise<void> {
  await mkdir(dirname(target), { recursive: true });
  const there = await lstat(target).catch(() => undefined);
  if (there && there.isDirectory() === isDirectory) return;
  if (there) await (there.isDirectory() ? rmdir(target) : unlink(target));
  await (isDirectory ? mkdir(target) : writeFile(target, ''));
}
