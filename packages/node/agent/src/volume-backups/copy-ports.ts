import { existsSync, mkdirSync, opendirSync, renameSync } from 'node:fs';
import { realpath } from 'node:fs/promises';
import { mountPoints } from '@trireme/adapter-node-os';
import { createRestic, type Repository } from '@trireme/adapter-restic';
import {
  moveDurably,
  mustRun,
  pathsIn,
  readJsonFile,
  removeRecursively,
  runCommand,
  writeFileDurably,
} from '@trireme/adapter-system';

/** The disk of the node and the program restic, as the copies of volumes need them. */
export interface CopyPorts {
  resticOf(
    repository: Repository,
    options: { readonly cacheDirectory: string; readonly signal: AbortSignal },
  ): Pick<ReturnType<typeof createRestic>, 'identify' | 'snapshots' | 'saveDirectory' | 'restoreDirectory'>;
  readonly disk: CopyDisk;
}

export interface CopyDisk {
  exists(path: string): boolean;
  /** Also false for a directory that is missing or cannot be read. */
  isEmpty(directory: string): boolean;
  /** Whether another file system is mounted inside the directory. A copy leaves it out. */
  hasMountInside(directory: string): Promise<boolean>;
  pathsIn(directory: string): readonly string[];
  readJson<T>(file: string): T | undefined;
  /** Durably. */
  writeJson(file: string, value: unknown): void;
  makeDirectory(path: string): void;
  remove(path: string): Promise<void>;
  /** Gives the files of a download their holes again, and waits until they are on the disk. */
  settle(directory: string): Promise<void>;
  /** Durably. Moves the former `target` to `kept` first, if that is given. */
  replace(target: string, source: string, kept: string | undefined): void;
}

export const systemCopyPorts: CopyPorts = {
  resticOf(repository, options) {
    const restic = createRestic(repository, options);
    // A person may have moved the directory to another disk, and left a link. restic would save only the link.
    return { ...restic, saveDirectory: async (path, ...rest) => restic.saveDirectory(await realpath(path), ...rest) };
  },
  disk: {
    exists: existsSync,
    isEmpty,
    async hasMountInside(directory) {
      const real = await realpath(directory);
      return (await mountPoints()).some((point) => point.startsWith(`${real}/`));
    },
    pathsIn,
    readJson: readJsonFile,
    writeJson: (file, value) => writeFileDurably(file, JSON.stringify(value), 0o600),
    makeDirectory: (path) => void mkdirSync(path, { recursive: true, mode: 0o700 }),
    remove: removeRecursively,
    async settle(directory) {
      await digHoles(directory);
      // restic does not wait for the disk, and after a power cut the volume would have its name without its data.
      await mustRun('sync', ['-f', directory], { timeoutMs: 0 });
    },
    replace(target, source, kept) {
      if (kept) renameSync(target, kept);
      moveDurably(source, target);
    },
  },
};

function isEmpty(path: string): boolean {
  try {
    const directory = opendirSync(path);
    try {
      return directory.readSync() === null;
    } finally {
      directory.closeSync();
    }
  } catch {
    return false;
  }
}

/** restic 0.14 writes holes as zeros. A file system that has no holes keeps the zeros, which is no reason to fail. */
async function digHoles(directory: string): Promise<void> {
  const script =
    'for file; do time=$(stat -c %y "$file") && fallocate --dig-holes "$file" && touch -m -d "$time" "$file"; done';
  const args = [directory, '-type', 'f', '-size', '+16M', '-exec', 'sh', '-c', script, 'sh', '{}', '+'];
  await runCommand('find', args, { timeoutMs: 0 });
}
