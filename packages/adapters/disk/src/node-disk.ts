import { constants, writeSync } from 'node:fs';
import { type FileHandle, mkdir, open, readdir, readFile, rename, rm } from 'node:fs/promises';
import { dirname, join, relative, sep } from 'node:path';
import { type Bytes, getOwn } from '@trireme/base';
import { type Disk, DiskError, type DiskErrorCode, type DiskFile } from '@trireme/ports';
import { createWritePace } from './write-pace.ts';

const codes: Readonly<Record<string, DiskErrorCode>> = {
  ENOENT: 'not-found',
  EEXIST: 'exists',
  ENOSPC: 'no-space',
  EDQUOT: 'no-space',
};

/** Turns system errors into `DiskError`. `full`: the absolute path that a `no-space` error names, so that people find the disk. */
async function attempt<T>(what: string, action: () => Promise<T>, full?: string): Promise<T> {
  try {
    return await action();
  } catch (cause) {
    if (cause instanceof DiskError) throw cause;
    const system = cause as NodeJS.ErrnoException;
    const code = getOwn(codes, system.code ?? '') ?? 'io';
    if (code === 'no-space' && full !== undefined)
      throw new DiskError(code, `cannot write ${full}: the disk is full; free space on it.`, { cause });
    throw new DiskError(code, `${what}: ${system.message}.`, { cause });
  }
}

export interface NodeDiskOptions {
  /** Called with the duration of each durable write and each sync of a file. */
  readonly synced?: ((ms: number) => void) | undefined;
}

/** Opens a directory of the file system. Creates a missing one, with access for its owner only. */
export async function createNodeDisk(directory: string, { synced }: NodeDiskOptions = {}): Promise<Disk> {
  await attempt(`make ${directory}`, () => mkdir(directory, { recursive: true, mode: 0o700 }), directory);
  const resolve = (path: string): string => {
    const full = join(directory, path);
    const inside = relative(directory, full);
    if (inside === '..' || inside.startsWith(`..${sep}`))
      throw new DiskError('io', `open ${path}: the path leaves ${directory}. Use a path inside it.`);
    return full;
  };
  const writing = <T>(what: string, path: string, action: (full: string) => Promise<T>): Promise<T> =>
    attempt(what, () => action(resolve(path)), join(directory, path));
  const disk: Disk = {
    open: (path, mode) =>
      writing(`open ${path}`, path, async (full) => {
        const flags = constants.O_RDWR | (mode === 'create' ? constants.O_CREAT | constants.O_EXCL : 0);
        return createNodeFile(path, full, await open(full, flags, 0o600), synced);
      }),
    readFile: (path) => attempt(`read ${path}`, () => readFile(resolve(path))),
    writeFileAtomic: (path, contents) =>
      writing(`write ${path}`, path, async (full) => {
        const temporary = `${full}.new`;
        const handle = await open(temporary, 'w', 0o600);
        try {
          await writeAll(handle, 0, contents);
          await handle.sync();
        } finally {
          await handle.close();
        }
        await rename(temporary, full);
        await syncDirectory(dirname(full));
      }),
    list: (path) =>
      attempt(`list ${path}`, async () => {
        try {
          return (await readdir(resolve(path))).sort();
        } catch (error) {
          if ((error as NodeJS.ErrnoException).code === 'ENOENT') return [];
          throw error;
        }
      }),
    makeDirectory: (path) =>
      writing(`make ${path}`, path, async (full) => {
        await mkdir(full, { recursive: true, mode: 0o700 });
        await syncDirectory(dirname(full));
      }),
    rename: (from, to) => writing(`rename ${from} to ${to}`, to, (full) => rename(resolve(from), full)),
    remove: (path) => attempt(`remove ${path}`, () => rm(resolve(path), { recursive: true, force: true })),
    syncDirectory: (path) => writing(`sync ${path}`, path, (full) => syncDirectory(full)),
  };
  return disk;
}

async function syncDirectory(full: string): Promise<void> {
  const handle = await open(full, constants.O_RDONLY | constants.O_DIRECTORY);
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}

/** Repeats the write until all bytes are written: the system may write fewer. */
async function writeAll(handle: FileHandle, offset: number, bytes: Bytes): Promise<void> {
  for (let done = 0; done < bytes.length; ) {
    const { bytesWritten } = await handle.write(bytes, done, bytes.length - done, offset + done);
    done += bytesWritten;
  }
}

function writeAllInline(fd: number, offset: number, bytes: Bytes): void {
  for (let done = 0; done < bytes.length; ) done += writeSync(fd, bytes, done, bytes.length - done, offset + done);
}

function createNodeFile(
  path: string,
  full: string,
  handle: FileHandle,
  synced: ((ms: number) => void) | undefined,
): DiskFile {
  // The same file opened with O_DSYNC: a write is durable when it returns, in one system call instead of two.
  let durable: Promise<FileHandle> | undefined;
  const pace = createWritePace();
  return {
    path,
    size: () => attempt(`size of ${path}`, async () => (await handle.stat()).size),
    read: (offset, length) =>
      attempt(`read ${path}`, async () => {
        const bytes = new Uint8Array(length);
        let done = 0;
        while (done < length) {
          const { bytesRead } = await handle.read(bytes, done, length - done, offset + done);
          if (bytesRead === 0) break;
          done += bytesRead;
        }
        return done === length ? bytes : bytes.slice(0, done);
      }),
    write: (offset, bytes) => attempt(`write ${path}`, () => writeAll(handle, offset, bytes), full),
    sync: () =>
      attempt(
        `sync ${path}`,
        async () => {
          const startMs = performance.now();
          await handle.datasync();
          synced?.(performance.now() - startMs);
        },
        full,
      ),
    writeDurably: (offset, bytes) =>
      attempt(
        `write ${path}`,
        async () => {
          durable ??= open(full, constants.O_RDWR | constants.O_DSYNC);
          const second = await durable;
          const startMs = performance.now();
          if (pace.isInline(bytes.length)) writeAllInline(second.fd, offset, bytes);
          else await writeAll(second, offset, bytes);
          const tookMs = performance.now() - startMs;
          pace.took(tookMs);
          synced?.(tookMs);
        },
        full,
      ),
    truncate: (sizeBytes) => attempt(`truncate ${path}`, () => handle.truncate(sizeBytes), full),
    close: () =>
      attempt(`close ${path}`, async () => {
        const second = durable;
        durable = undefined;
        if (second) await (await second).close();
        await handle.close();
      }),
  };
}
