import { lstat, rm, statfs, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { mustRun, removeRecursively } from '@trireme/adapter-system';
import { CodedError } from '@trireme/base';
import type { BuiltInStorage } from '@trireme/ports';
import type { ReplicatedVolumes } from '@trireme/replication/host';

/** The files of this node's replicated volumes. */
export interface ReplicatedData {
  /** As `ReplicatedVolumes.use`. Throws for a volume whose restore has not ended. */
  read<T>(name: string, work: (directory: string) => Promise<T>): Promise<T>;
  /** Copies the volume's files to `kept`, and replaces them by those of `source`. Changes nothing if `requireUnused` throws. */
  replace(name: string, source: string, kept: string, requireUnused: () => Promise<unknown>): Promise<void>;
}

/** A mount point cannot be swapped in one step. This file marks the time between, on both copies and beyond a crash. */
const markName = '.trireme-restoring';

const isMarked = (directory: string): Promise<boolean> => lstat(join(directory, markName)).then(Boolean, () => false);
const run = (program: string, ...args: readonly string[]): Promise<string> => mustRun(program, args, { timeoutMs: 0 });
const unfinished = (name: string): Error =>
  new CodedError(
    'no-volume',
    `the restore of ${name} has not ended. If it was interrupted, repeat trireme backup restore-claim`,
  );

/** A text from `current` says why the node cannot hold such volumes. */
export function createReplicatedData(current: () => Pick<ReplicatedVolumes, 'use'> | string): ReplicatedData {
  const use: ReplicatedVolumes['use'] = async (name, work) => {
    const volumes = current();
    if (typeof volumes === 'string') throw new CodedError('no-volume', `mount ${name}: ${volumes}`);
    return volumes.use(name, work);
  };
  return {
    read: (name, work) =>
      use(name, async (directory) =>
        (await isMarked(directory)) ? Promise.reject(unfinished(name)) : work(directory),
      ),
    replace: (name, source, kept, requireUnused) =>
      use(name, async (directory) => {
        await requireSize(name, directory, source);
        const [mark, wasMarked] = [join(directory, markName), await isMarked(directory)];
        if (!wasMarked) await writeFile(mark, '', { flag: 'wx' });
        try {
          // The mark keeps later pods out.
          await requireUnused();
          await run('cp', '-axT', directory, kept);
          if (!wasMarked) await rm(join(kept, markName));
          await run('sync', '-f', kept, directory);
        } catch (error) {
          if (!wasMarked) await rm(mark);
          await removeRecursively(kept);
          throw error;
        }
        await run(
          'find',
          directory,
          '-mindepth',
          '1',
          '-maxdepth',
          '1',
          '!',
          '-name',
          markName,
          '-exec',
          'rm',
          '-rf',
          '{}',
          '+',
        );
        await removeRecursively(join(source, markName));
        await run('cp', '-aT', source, directory);
        await run('sync', '-f', directory);
        await removeRecursively(mark);
        await run('sync', '-f', directory);
      }),
  };
}

async function requireSize(name: string, directory: string, source: string): Promise<void> {
  const bytesOf = async (path: string): Promise<number> => Number.parseInt(await run('du', '-sxB1', path), 10);
  const { bavail, bsize } = await statfs(directory);
  const lackingBytes = (await bytesOf(source)) - (await bytesOf(directory)) - bavail * bsize;
  if (lackingBytes > 0)
    throw new CodedError(
      'no-room',
      `${name} is ${Math.ceil(lackingBytes / 2 ** 20)} MiB too small for the copy. Grow the claim first`,
    );
}

/** The same driver, which gives no pod a volume whose restore has not ended. */
export function withRestoreGuard(storage: BuiltInStorage): BuiltInStorage {
  return {
    ...storage,
    async publish(request, ...rest) {
      await storage.publish(request, ...rest);
      if (!(await isMarked(request.targetPath))) return;
      await storage.unpublish(request, ...rest);
      throw unfinished(request.volumeId);
    },
  };
}
