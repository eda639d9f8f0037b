import { readFile, realpath, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { mustRun, removeRecursively, runCommand } from '@trireme/adapter-system';
import { CodedError } from '@trireme/base';
import { isMissing } from './files-error.ts';

/** The mount points of this process, in mount order. Empty on systems without /proc. Other failures throw, because removals rely on it. */
export async function mountPoints(): Promise<readonly string[]> {
  const text = await readFile('/proc/self/mountinfo', 'utf8').catch((error: unknown) => {
    if (isMissing(error)) return '';
    throw error;
  });
  return parseMountPoints(text);
}

/** Parses the text of /proc/self/mountinfo, where spaces are octal escapes. */
export function parseMountPoints(mountinfo: string): readonly string[] {
  return mountinfo.split('\n').flatMap((line) => {
    const point = line.split(' ')[4];
    if (point === undefined) return [];
    return [point.replace(/\\([0-7]{3})/g, (_, octal: string) => String.fromCharCode(Number.parseInt(octal, 8)))];
  });
}

/** The mount points at and below a directory, in mount order. A directory that is mounted twice appears twice. */
export async function mountedBelow(directory: string): Promise<readonly string[]> {
  // The kernel lists paths without links. The directory itself is not read, since its server may be down.
  const parent = await realpath(dirname(directory)).catch(() => dirname(directory));
  const real = join(parent, basename(directory));
  const below = (await mountPoints()).filter((point) => point === real || point.startsWith(`${real}/`));
  return below.map((point) => directory + point.slice(real.length));
}

/** Removes a directory and its content. Refuses if something is mounted there, because that would be emptied too. */
export async function removeDirectory(directory: string): Promise<void> {
  const mounted = await mountedBelow(directory);
  if (mounted.length > 0)
    throw new CodedError(
      'still-mounted',
      `remove ${directory}: unmount what is mounted there first: ${mounted.join(', ')}`,
    );
  await removeRecursively(directory);
}

/** Unmounts everything at and below the directory, newest first. */
export async function unmountBelow(directory: string): Promise<void> {
  for (const point of (await mountedBelow(directory)).toReversed()) {
    const { code } = await runCommand('umount', [point]);
    // A process still uses it. A lazy unmount hides it now, and the kernel unmounts it after its last user.
    if (code !== 0) await runCommand('umount', ['-l', point]);
  }
}

/** Whether both paths lead to one file or directory. False if one is missing. */
export async function isSameFile(one: string, other: string): Promise<boolean> {
  const [a, b] = await Promise.all([one, other].map((path) => stat(path, { bigint: true }).catch(() => undefined)));
  return a !== undefined && a.dev === b?.dev && a.ino === b.ino;
}

export async function isMountPoint(path: string): Promise<boolean> {
  return (await mountedBelow(path)).includes(path);
}

/**
 * Shows `source` at `target` too, unless it is there. Mounts below the target propagate to and from containers that ask for that,
 * but do not appear below the source.
 */
export async function bindShared(source: string, target: string): Promise<void> {
  if (!(await isSameFile(source, target))) await mustRun('mount', ['--bind', '--make-private', source, target]);
  await mustRun('mount', ['--make-shared', target]);
}
