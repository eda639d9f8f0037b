import { createReadStream, createWriteStream } from 'node:fs';
import {
  appendFile,
  chmod,
  chown,
  lstat,
  mkdir,
  open,
  opendir,
  readdir,
  readlink,
  realpath,
  rename,
  rm,
  statfs,
  symlink,
  unlink,
} from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGunzip, createGzip } from 'node:zlib';
import { removeRecursively, runCommand } from '@trireme/adapter-system';
import { bytesOfString, rawText } from '@trireme/base';
import type { DiskSpace } from '@trireme/ports';
import { type FileAccess, type Logger, type NodeFiles, NodeFilesError, silentLogger } from '@trireme/ports';
import { bindDirectory, unbindDirectory } from './bind-directory.ts';
import { cgroupUsage, createLimitHitsReader } from './cgroup-usage.ts';
import { processCount, removeCgroup, setCgroup } from './cgroups.ts';
import { attempt, attemptPresent } from './files-error.ts';
import { mountedBelow } from './mounts.ts';
import { openNodeFile, statOf } from './open-file.ts';
import { osPath } from './os-path.ts';
import { pinBelow, withPinned } from './pin-below.ts';
import { createTmpfsMounter } from './tmpfs.ts';

export interface NodeFilesOptions {
  readonly logger?: Logger | undefined;
}

/** The files of this machine. */
export function createNodeFiles(options: NodeFilesOptions = {}): NodeFiles {
  const tmpfs = createTmpfsMounter(options.logger ?? silentLogger);

  return {
    makeDirectory: (path, access = {}) =>
      attempt('make directory', path, async () => {
        await mkdir(osPath(path), { recursive: true });
        await grant(path, access);
      }),
    readFile: (path, limitBytes) => attemptPresent('read', path, () => readUpTo(path, limitBytes)),
    writeFile: (path, content, access = {}) =>
      attempt('write', path, async () => {
        await mkdir(osPath(dirname(path)), { recursive: true });
        await replace(path, async (fresh) => {
          // Other users cannot open the file before it has its owner and mode.
          const file = await open(osPath(fresh), 'wx', 0o600);
          try {
            await file.writeFile(content);
          } finally {
            await file.close();
          }
          await grant(fresh, { mode: 0o644, ...access });
        });
      }),
    appendFile: (path, content) =>
      attempt('append to', path, async () => {
        await mkdir(osPath(dirname(path)), { recursive: true });
        await appendFile(osPath(path), content);
      }),
    symlink: (target, path) =>
      attempt('link', path, async () => {
        await mkdir(osPath(dirname(path)), { recursive: true });
        await replace(path, (fresh) => symlink(osPath(target), osPath(fresh)));
      }),
    readLink: (path) =>
      attemptPresent('read link', path, async () =>
        (await lstat(osPath(path))).isSymbolicLink() ? rawText(await readlink(osPath(path), 'buffer')) : undefined,
      ),
    realPath: (path) => attemptPresent('resolve', path, async () => rawText(await realpath(osPath(path), 'buffer'))),
    grant: (path, access) =>
      attempt('grant', path, () =>
        withPinned(path, (pinned, stats) =>
          grant(pinned, stats.isSymbolicLink() ? { ...access, mode: undefined } : access),
        ),
      ),
    inDirectory: (path, use) =>
      attempt('open', path, () =>
        withPinned(path, async (pinned, stats) => (stats.isDirectory() ? use(pinned) : undefined)),
      ),
    rename: (from, to) => attempt('rename', from, () => rename(osPath(from), osPath(to))),
    sync: (path) => attempt('sync', path, () => sync(path)),
    list: async (path, limit) => ((await attemptPresent('list', path, () => namesIn(path, limit))) ?? []).sort(),
    stat: (path) => attemptPresent('stat', path, async () => statOf(await lstat(osPath(path)))),
    remove: (path) =>
      attempt('remove', path, async () => {
        const [mounted] = await mountedBelow(resolve(path));
        if (mounted) {
          throw new NodeFilesError('busy', `remove ${path}: something is mounted at ${mounted}; unmount it first`);
        }
        await removeRecursively(osPath(path));
      }),
    usedBytes: (path) => usedBytes(path),
    compress: (path) => attempt('compress', path, () => compressFile(path)),
    copyCompressed: (from, to) => attempt('compress', from, () => copyCompressed(from, to)),
    decompress,
    spaceOf: (path) => attemptPresent('measure', path, () => diskSpaceOf(path)),
    open: (path) => attemptPresent('open', path, () => openNodeFile(path)),
    mountTmpfs: (path, mountOptions) => attempt('mount', path, () => tmpfs.mount(resolve(path), mountOptions)),
    pinBelow: (root, path, target) =>
      attempt('pin', `${root}/${path}`, () => pinBelow(root, path, resolve(target), tmpfs.unmount)),
    bindDirectory: (source, target) =>
      attempt('mount', target, () => bindDirectory(resolve(source), resolve(target), tmpfs.unmount)),
    unbindDirectory: (target) => attempt('remove', target, () => unbindDirectory(resolve(target), tmpfs.unmount)),
    unmount: (path) => attempt('unmount', path, () => tmpfs.unmount(resolve(path))),
    mountsBelow: async (path) => (await mountedBelow(resolve(path))).toReversed(),
    setCgroup: (path, limits) => attempt('set cgroup', path, () => setCgroup(path, limits)),
    removeCgroup: (path) => attempt('remove cgroup', path, () => removeCgroup(path)),
    processCount,
    cgroupUsage,
    cgroupLimitHits: createLimitHitsReader(),
  };
}

const isRoot = process.getuid?.() === 0;
let made = 0;

async function grant(path: string, { mode, uid, gid }: FileAccess): Promise<void> {
  // Only root can change owners. chown precedes chmod, because it clears the setgid bit.
  if (isRoot && (uid !== undefined || gid !== undefined)) await chown(osPath(path), uid ?? -1, gid ?? -1);
  if (mode !== undefined) await chmod(osPath(path), mode);
}

async function replace(path: string, make: (temporaryPath: string) => Promise<void>): Promise<void> {
  // A unique name in the same directory, because a rename cannot cross file systems.
  const fresh = `${dirname(path)}/.${process.pid}-${++made}.tmp`;
  try {
    await make(fresh);
    await rename(osPath(fresh), osPath(path));
  } catch (error) {
    await unlink(osPath(fresh)).catch(() => undefined);
    throw error;
  }
}

async function sync(path: string): Promise<void> {
  const file = await open(osPath(path), 'r');
  try {
    await file.sync();
  } finally {
    await file.close();
  }
}

async function namesIn(path: string, limit: number | undefined): Promise<string[]> {
  if (limit === undefined) return (await readdir(osPath(path), 'buffer')).map(rawText);
  const names: string[] = [];
  for await (const { name } of await opendir(osPath(path), { encoding: 'latin1' }))
    if (names.push(rawText(bytesOfString(name))) >= limit) break;
  return names;
}

async function readUpTo(path: string, limitBytes: number): Promise<Uint8Array> {
  const file = await open(osPath(path), 'r');
  try {
    const { size } = await file.stat();
    const buffer = new Uint8Array(Math.min(limitBytes, Math.max(size, 65_536)));
    let length = 0;
    for (;;) {
      const { bytesRead } = await file.read(buffer, length, buffer.length - length, length);
      length += bytesRead;
      if (bytesRead === 0 || length === buffer.length) return buffer.subarray(0, length);
    }
  } finally {
    await file.close();
  }
}

/** Replaces a file by `path`.gz. A crash can leave `path`.gz.tmp, which the next call replaces. */
async function compressFile(path: string): Promise<void> {
  await copyCompressed(path, `${path}.gz`);
  await rm(path);
}

async function copyCompressed(from: string, to: string): Promise<void> {
  const unfinished = `${to}.tmp`;
  const gzip = from.endsWith('.gz') ? [] : [createGzip()];
  try {
    await pipeline([createReadStream(from), ...gzip, createWriteStream(unfinished, { mode: 0o640 })]);
    await rename(unfinished, to);
  } catch (error) {
    await unlink(unfinished).catch(() => undefined);
    throw error;
  }
}

async function* decompress(compressed: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const gunzip = createGunzip({ chunkSize: 64 * 1024 });
  // A failure of the source also ends the reading of `gunzip`.
  const fed = pipeline(Readable.from(compressed, { objectMode: false }), gunzip).catch(() => undefined);
  try {
    yield* gunzip;
  } finally {
    gunzip.destroy();
    await fed;
  }
}

/**
 * The disk space of a directory, without other file systems below it. It uses du(1), because a large directory would block
 * the event loop. du fails if a file vanishes meanwhile, but still prints the sum.
 */
async function usedBytes(path: string): Promise<number | undefined> {
  const { stdout } = await runCommand('du', ['-s', '-x', '-k', '--', path], { timeoutMs: 0 });
  const kibibytes = /^(\d+)\s/.exec(stdout)?.[1];
  return kibibytes === undefined ? undefined : Number(kibibytes) * 1024;
}

async function diskSpaceOf(path: string): Promise<DiskSpace> {
  const { blocks, bavail, bsize, files, ffree } = await statfs(path);
  return { totalBytes: blocks * bsize, availableBytes: bavail * bsize, inodes: files, inodesFree: ffree };
}
