import { type KeyedMutex, withTimeout } from '@trireme/async';
import { CodedError, messageOf } from '@trireme/base';
import type { Logger, Timers } from '@trireme/ports';
import type { VolumeCopies } from './volume-copies.ts';
import type { VolumeWork } from './volume-work.ts';

/** Brings back volumes that belong on this node and are not on its disk. */
export interface MissingVolumes {
  /** Resolves if the volume has its data, or the repository has none. A failure is logged and counted, too. */
  restore(name: string): Promise<void>;
  /** As `restore`, but throws after a few seconds, while the download goes on. The message is for the event of a waiting pod. */
  prepare(name: string): Promise<void>;
}

export interface MissingVolumeDeps {
  readonly time: Timers;
  readonly logger: Logger;
  readonly work: VolumeWork;
  readonly copies: Pick<VolumeCopies, 'pathOf' | 'hasData' | 'savedAtMs' | 'forget' | 'newest' | 'restore'>;
  readonly mutex: KeyedMutex;
  countFailure(): void;
}

const waitMs = 10_000;

export function createMissingVolumes(deps: MissingVolumeDeps, nodeName: string): MissingVolumes {
  const { time, logger, copies, mutex } = deps;
  const running = new Map<string, Promise<void>>();
  /** Why each volume is still missing. A repository that hangs fails long after `prepare` has returned. */
  const causes = new Map<string, string>();
  const lost = new Set<string>();

  const download = async (name: string): Promise<void> => {
    if (copies.hasData({ name })) return;
    if (copies.savedAtMs({ name }) !== undefined) {
      lost.add(name);
      // An empty directory in its place must not be saved as if it had the data.
      copies.forget({ name });
    }
    const { work } = await deps.work.ask();
    const volume = work?.volumes.find((each) => each.name === name);
    if (!volume && lost.has(name))
      throw new CodedError(
        'no-repository',
        'it was backed up, but the server that answered has no --backup-repository',
      );
    // A new claim works while the repository is away.
    if (!work || !volume || (deps.work.isNew(name) && !lost.has(name))) return;
    const newest = await copies.newest(work, volume);
    if (!newest) return;
    causes.set(name, `the copy ${newest.id.slice(0, 8)} is being downloaded`);
    logger.log('info', 'restoring a volume that is not on this disk', { claim: volume.claim, snapshot: newest.id });
    await copies.restore(work, volume, newest.id, async () => {
      if (copies.hasData(volume)) throw new CodedError('in-use', 'its directory was created during the download');
    });
  };

  const attempt = async (name: string): Promise<void> => {
    try {
      await mutex.run(name, () => download(name));
      causes.delete(name);
    } catch (error) {
      causes.set(name, messageOf(error));
      deps.countFailure();
      logger.log('error', 'cannot restore a volume', { volume: name, error: messageOf(error) });
      throw error;
    } finally {
      running.delete(name);
    }
  };

  const restore = (name: string): Promise<void> => {
    const started = running.get(name) ?? attempt(name);
    running.set(name, started);
    return started;
  };

  return {
    restore,
    async prepare(name) {
      const succeeds = restore(name).then(
        () => true,
        () => false,
      );
      if (await withTimeout(time, waitMs, succeeds, () => false)) return;
      const cause = causes.get(name) ?? 'the repository has not answered yet';
      throw new CodedError(
        'not-restored',
        `its directory is missing, and the pod waits for its backup: ${cause}. The node keeps trying. To start with an empty volume instead, run on ${nodeName}: mkdir -p -m 777 ${copies.pathOf({ name })}`,
      );
    },
  };
}
