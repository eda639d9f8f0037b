import { type KeyedMutex, withTimeout } from '@trireme/async';
import { messageOf } from '@trireme/base';
import type { FetchAnswer, VolumeSource } from '@trireme/kubelet/host';
import type { Logger, Timers } from '@trireme/ports';
import type { VolumeFiller } from './replicated-data.ts';
import type { VolumeCopies } from './volume-copies.ts';
import type { VolumeWork } from './volume-work.ts';

export interface MissingVolumeDeps {
  readonly time: Timers;
  readonly logger: Logger;
  readonly work: Pick<VolumeWork, 'ask'>;
  readonly copies: Pick<VolumeCopies, 'startAgain' | 'newest' | 'restore' | 'fill'>;
  readonly mutex: KeyedMutex;
  countFailure(): void;
}

const waitMs = 10_000;
const noCopy: FetchAnswer = { copy: 'none', why: 'the repository has no copy of this volume' };

/** Brings back the volumes that the kubelet misses, from the cluster's repository. */
export function createMissingVolumes(deps: MissingVolumeDeps): VolumeSource {
  const { time, logger, copies, mutex } = deps;
  const running = new Map<string, Promise<FetchAnswer>>();
  /** The progress of each fetch, or its last failure. A repository that hangs fails long after `fetch` has answered. */
  const progress = new Map<string, FetchAnswer>();

  const download: VolumeSource['fetch'] = async (name, beforeSwap) => {
    const { work, intervalMs } = await deps.work.ask();
    if (intervalMs === undefined) return { copy: 'none', why: 'the cluster has no repository' };
    const volume = work?.volumes.find((each) => each.name === name);
    if (!work || !volume) return { copy: 'unreachable', why: 'the servers do not list the volume for this node' };
    const newest = await copies.newest(work, volume);
    if (!newest) return noCopy;
    const copy = `the copy ${newest.id.slice(0, 8)}`;
    progress.set(name, { copy: 'coming', why: `${copy} is being downloaded` });
    logger.log('info', 'restoring a volume that is not on this disk', { claim: volume.claim, snapshot: newest.id });
    if (volume.isReplicated) await copies.fill(work, volume, newest.id);
    else await copies.restore(work, volume, newest.id, (path) => beforeSwap(path, newest.takenAtMs));
    return { copy: 'coming', why: `${copy} was downloaded` };
  };

  const attempt: VolumeSource['fetch'] = async (name, beforeSwap) => {
    try {
      const answer = await mutex.run(name, () => download(name, beforeSwap));
      progress.delete(name);
      return answer;
    } catch (error) {
      deps.countFailure();
      logger.log('error', 'cannot restore a volume', { volume: name, error: messageOf(error) });
      const failure: FetchAnswer = {
        copy: progress.get(name)?.copy ?? 'unreachable',
        why: `${messageOf(error)}; the node keeps trying`,
      };
      progress.set(name, failure);
      return failure;
    } finally {
      running.delete(name);
    }
  };

  return {
    async names() {
      const { volumeNames, work } = await deps.work.ask();
      return volumeNames ?? work?.volumes.map(({ name }) => name) ?? [];
    },
    fetch(name, beforeSwap) {
      const started = running.get(name) ?? attempt(name, beforeSwap);
      running.set(name, started);
      const silent: FetchAnswer = { copy: 'unreachable', why: 'the repository has not answered yet' };
      return withTimeout(time, waitMs, started, () => progress.get(name) ?? silent);
    },
    startAgain: (name) => copies.startAgain({ name }),
  };
}

/** For replicated volumes, which have no identity to renew. */
export function fillerOf({ fetch }: VolumeSource): VolumeFiller {
  return async (name) => {
    const answer = await fetch(name, async () => undefined);
    return answer === noCopy ? undefined : answer.why;
  };
}
