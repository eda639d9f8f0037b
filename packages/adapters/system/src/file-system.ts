import { existsSync, mkdirSync, readdirSync, readFileSync, readlinkSync, renameSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { CodedError, messageOf } from '@trireme/base';
import { syncDirectory } from './write-file-atomically.ts';

export function isDirectory(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() ?? false;
}

/** The names of a directory's entries; empty if there is no directory. Throws 'cannot-read' if it cannot be read. */
export function namesIn(directory: string): readonly string[] {
  try {
    return readdirSync(directory);
  } catch (cause) {
    const { code } = cause as NodeJS.ErrnoException;
    if (code === 'ENOENT' || code === 'ENOTDIR') return [];
    const remedy = code === 'EACCES' ? 'Run this as its owner, or with sudo' : 'Check its disk';
    throw new CodedError('cannot-read', `list ${directory}: ${messageOf(cause)}. ${remedy}`, { cause });
  }
}

/** As `namesIn`, and also empty if the directory cannot be read. Only for callers that create or lose nothing by that. */
export function namesIfReadable(directory: string): readonly string[] {
  try {
    return namesIn(directory);
  } catch {
    return [];
  }
}

/** As `namesIn`, with whole paths. */
export function pathsIn(directory: string): readonly string[] {
  return namesIn(directory).map((name) => join(directory, name));
}

/** The target of a symbolic link; '' if the path is not a link. */
export function linkTarget(path: string): string {
  try {
    return readlinkSync(path);
  } catch {
    return '';
  }
}

/** Reads a file that this program wrote. Undefined if it is missing, or is no JSON, as after a power cut or on a bad disk. */
export function readJsonFile<T>(file: string): T | undefined {
  if (!existsSync(file)) return undefined;
  const text = readFileSync(file, 'utf8');
  try {
    return JSON.parse(text) as T;
  } catch {
    return undefined;
  }
}

/** Renames a file or directory durably, and creates the private directories above the target. */
export function moveDurably(from: string, to: string): void {
  mkdirSync(dirname(to), { recursive: true, mode: 0o700 });
  renameSync(from, to);
  syncDirectory(dirname(to));
  syncDirectory(dirname(from));
}

/** A time as a part of a file's name: '2026-01-31T12-00-00-000Z'. */
export function timeInName(ms: number): string {
  return new Date(ms).toISOString().replaceAll(/[:.]/g, '-');
}

/** The paths of the files that kubectl reads from a directory, in its order. */
export function manifestFilesIn(directory: string, recursive: boolean): readonly string[] {
  return readdirSync(directory, { withFileTypes: true })
    .sort((a, b) => (a.name < b.name ? -1 : 1))
    .flatMap((entry) => {
      const path = join(directory, entry.name);
      // Links to directories are not followed, because they can form a loop.
      if (entry.isDirectory()) return recursive ? manifestFilesIn(path, recursive) : [];
      const isManifest =
        /\.(ya?ml|json)$/.test(entry.name) && !statSync(path, { throwIfNoEntry: false })?.isDirectory();
      return isManifest ? [path] : [];
    });
}
