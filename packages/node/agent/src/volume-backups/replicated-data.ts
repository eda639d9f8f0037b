import { lstat, rm, statfs, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { mustRun, namesIn, removeRecursively } from '@trireme/adapter-system';
import { CodedError } from '@trireme/base';
import type { BuiltInStorage, PublishRequest } from '@trireme/ports';
import type { ReplicatedVolumes } from '@trireme/replication/host';
import { restoreFromAnnotation } from '@trireme/rules/volumes';

/** The files of this node's replicated volumes. */
export interface ReplicatedData {
  /** As `ReplicatedVolumes.use`. Throws for a volume whose restore has not ended. */
  read<T>(name: string, work: (directory: string) => Promise<T>): Promise<T>;
  /** Copies the volume's files to `kept`, and replaces them by those of `source`. Changes nothing if `requireUnused` throws. */
  replace(name: string, source: string, kept: string, requireUnused: () => Promise<unknown>): Promise<void>;
  /** Gives the volume the files of `source`. Throws unless it is empty. */
  fill(name: string, source: string): Promise<void>;
}

/** Begins to fill an empty volume, and says within seconds how far that is. Undefined if the volume is to stay empty. */
export type VolumeFiller = (name: string) => Promise<string | undefined>;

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
        const former = ['-mindepth', '1', '-maxdepth', '1', '!', '-name', markName];
        await run('find', directory, ...former, '-exec', 'rm', '-rf', '{}', '+');
        await copyAndUnmark(source, directory);
      }),
    fill: (name, source) =>
      use(name, async (directory) => {
        await requireSize(name, directory, source);
        // The other node can have been faster, and its pods can have written since.
        if (namesIn(directory).length > 0) throw new CodedError('in-use', `${name} got files during the download`);
        await writeFile(join(directory, markName), '', { flag: 'wx', flush: true });
        await copyAndUnmark(source, directory);
      }),
  };
}

async function copyAndUnmark(source: string, directory: string): Promise<void> {
  await removeRecursively(join(source, markName));
  await run('cp', '-aT', source, directory);
  await run('sync', '-f', directory);
  await removeRecursively(join(directory, markName));
  await run('sync', '-f', directory);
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

/** The same driver, which gives no pod a volume whose restore has not ended, or that waits for the data of an undeleted claim. */
export function withRestoreGuard(storage: BuiltInStorage, fill: VolumeFiller): BuiltInStorage {
  const requireData = async ({ volumeId, targetPath, volumeContext }: PublishRequest): Promise<void> => {
    const isWaiting = (): boolean => restoreFromAnnotation in volumeContext && namesIn(targetPath).length === 0;
    const why = isWaiting() ? await fill(volumeId) : undefined;
    if (why !== undefined && isWaiting())
      throw new CodedError(
        'no-volume',
        `${volumeId} waits for the data of its former claim: ${why}. To start without it, create the claim again without the annotation ${restoreFromAnnotation}`,
      );
    if (await isMarked(targetPath)) throw unfinished(volumeId);
  };
  return {
    ...storage,
    async publish(request, ...rest) {
      await storage.publish(request, ...rest);
      await requireData(request).catch(async (error: unknown) => {
        await storage.unpublish(request, ...rest);
        throw error;
      });
    },
  };
}
