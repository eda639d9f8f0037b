import type { KeyedMutex } from '@trireme/async';
import { CodedError, hasCode, hourMs, messageOf } from '@trireme/base';
import type { BackedUpVolume, VolumeBackupWork } from '@trireme/membership';
import { sleep, type World } from '@trireme/ports';
import { createCopyQueue } from './copy-queue.ts';
import type { CopyProblem } from './copy-records.ts';
import type { VolumeCopies } from './volume-copies.ts';
import type { VolumeWork } from './volume-work.ts';

/** Copies the volumes of a node to the repository. */
export interface CopyKeeper {
  /** Saves each volume at the cluster's interval, until the signal aborts. */
  keep(): Promise<void>;
  /** For a person: saves at once and without a time limit, also a directory that was made by hand. */
  saveNow(work: VolumeBackupWork, volume: BackedUpVolume): Promise<void>;
  /** Ends a scheduled copy, runs `change` alone, and then saves the volume if that is due. */
  interrupt<T>(volume: BackedUpVolume, change: () => Promise<T>): Promise<T>;
}

export interface CopyKeeperDeps extends World {
  readonly work: Pick<VolumeWork, 'ask' | 'last'>;
  readonly copies: VolumeCopies;
  /** By the name of the volume. */
  readonly mutex: KeyedMutex;
  /** Throws unless the directory is the volume's data. */
  requireIntact(name: string): Promise<void>;
  countFailure(): void;
}

/** Between two looks for due copies, and so the pause after a failure. */
const longestPauseMs = 300_000;
const tickMs = 15_000;
const listedCheckMs = 5000;

export function createCopyKeeper(deps: CopyKeeperDeps, signal: AbortSignal): CopyKeeper {
  const { time, random, work, copies, mutex } = deps;
  const fail = (name: string, error: unknown): void => recordFailure(deps, name, error);
  const copy = (name: string, ended: AbortSignal) => mutex.run(name, () => saveIfDue(deps, name, ended));
  const queue = createCopyQueue({ time, copy, fail }, signal);
  const compareNowAndThen = createComparison(deps);
  const queueDue = async (): Promise<void> => {
    const { work: asked, intervalMs } = (await work.ask().catch(() => undefined)) ?? {};
    if (!intervalMs) return;
    for (const name of queue.names()) if (!asked?.volumes.some((each) => each.name === name)) queue.cancel(name);
    if (!asked) return;
    await compareNowAndThen(asked, intervalMs);
    for (const volume of asked.volumes) if (copies.isDue(volume, intervalMs)) queue.add(volume.name);
  };
  const interrupt: CopyKeeper['interrupt'] = async (volume, change) => {
    queue.cancel(volume.name);
    const result = await mutex.run(volume.name, change);
    queue.add(volume.name);
    return result;
  };
  return {
    interrupt,
    saveNow: (asked, volume) => interrupt(volume, () => saveForPerson(deps, asked, volume, signal)),
    async keep() {
      await work.ask().catch(() => undefined);
      while (!signal.aborted) {
        const pauseMs = Math.min(work.last().intervalMs || longestPauseMs, longestPauseMs) * (1 - random.float() / 4);
        for (let leftMs = pauseMs; leftMs > 0; leftMs -= tickMs) {
          queue.advance(work.last().intervalMs ?? 0);
          await sleep(time, Math.min(leftMs, tickMs), signal);
          if (signal.aborted) return;
        }
        await queueDue();
      }
    },
  };
}

/** Each hour or interval, and at once for another repository or other replicated volumes. */
function createComparison({ time, logger, copies }: CopyKeeperDeps) {
  let last = { place: '', atMs: 0 };
  return async (work: VolumeBackupWork, intervalMs: number): Promise<void> => {
    const replicated = work.volumes.filter(({ isReplicated }) => isReplicated).map(({ name }) => name);
    const place = JSON.stringify([work.host, replicated, { ...work.repository, password: '', credentials: {} }]);
    if (place === last.place && time.monotonic() - last.atMs < Math.min(intervalMs, hourMs)) return;
    try {
      await copies.compare(work);
      last = { place, atMs: time.monotonic() };
    } catch (error) {
      logger.log('warn', 'cannot list the copies of volumes', { error: messageOf(error) });
    }
  };
}

async function saveIfDue(deps: CopyKeeperDeps, name: string, signal: AbortSignal): Promise<void> {
  const { work, intervalMs } = deps.work.last();
  const volume = work?.volumes.find((each) => each.name === name);
  if (!work || !volume || !intervalMs || signal.aborted || !deps.copies.isDue(volume, intervalMs)) return;
  if (!volume.isReplicated) await deps.requireIntact(name);
  if (await isMadeByHand(deps, work, volume))
    throw new CodedError(
      'not-restored',
      `its directory is new, and the repository has its former data. Bring that back with trireme backup restore-claim ${volume.claim}, or go on without it with trireme backup save-claim ${volume.claim}`,
    );
  await save(deps, work, volume, signal);
}

async function saveForPerson(
  deps: CopyKeeperDeps,
  work: VolumeBackupWork,
  volume: BackedUpVolume,
  signal: AbortSignal,
): Promise<void> {
  try {
    if (!volume.isReplicated) await deps.requireIntact(volume.name);
    if (await isMadeByHand(deps, work, volume)) deps.copies.startAgain(volume);
    await save(deps, work, volume, signal);
  } catch (error) {
    if (!signal.aborted) recordFailure(deps, volume.name, error);
    throw error;
  }
}

/** This disk has neither saved nor restored the volume, and yet it has copies. */
async function isMadeByHand({ copies }: CopyKeeperDeps, work: VolumeBackupWork, volume: BackedUpVolume) {
  if (volume.isReplicated || copies.recordOf(volume).savedAtMs !== undefined) return false;
  return (await copies.snapshots(work, volume)).some((copy) => copy.volume === volume.name);
}

async function save(deps: CopyKeeperDeps, work: VolumeBackupWork, volume: BackedUpVolume, signal: AbortSignal) {
  // restic skips files that vanish. So a volume that is deleted during its copy would leave a part of itself as its last whole copy.
  const confirm = async (): Promise<void> => {
    const { work: later, intervalMs } = (await deps.work.ask().catch(() => undefined)) ?? {};
    const isDeleted = intervalMs !== undefined && !later?.volumes.some(({ name }) => name === volume.name);
    if (isDeleted || !deps.copies.hasData(volume))
      throw new CodedError('incomplete-copy', `${volume.claim} has left this node during its copy`);
    if (!volume.isReplicated) await deps.requireIntact(volume.name);
  };
  const run = (ended: AbortSignal) => deps.copies.save(work, volume, { signal: ended, confirm });
  await (volume.isReplicated ? whileListed(deps, volume, signal, run) : run(signal));
  const { mixed, ...outcome } = deps.copies.recordOf(volume).outcome ?? {};
  const fields = { claim: volume.claim, ...outcome, ...(mixed && { notOneInstant: mixed.detail }) };
  deps.logger.log(mixed || outcome.mistake ? 'warn' : 'info', 'saved a volume', fields);
}

/** A copy keeps a replicated volume from its other node. The servers stop listing the volume when a pod waits there. */
async function whileListed(
  { time, work }: CopyKeeperDeps,
  volume: BackedUpVolume,
  signal: AbortSignal,
  run: (signal: AbortSignal) => Promise<void>,
): Promise<void> {
  const stopper = new AbortController();
  const ended = AbortSignal.any([signal, stopper.signal]);
  const check = async (): Promise<void> => {
    if (!(await work.ask()).work?.volumes.some(({ name }) => name === volume.name))
      stopper.abort(new CodedError('in-use', `${volume.claim} has left this node`));
  };
  const follow = async (): Promise<void> => {
    while (await sleep(time, listedCheckMs, ended).then(() => !ended.aborted)) await check().catch(() => undefined);
  };
  try {
    await check();
    ended.throwIfAborted();
    void follow();
    await run(ended);
  } catch (error) {
    throw stopper.signal.reason ?? error;
  } finally {
    stopper.abort();
  }
}

function recordFailure({ logger, work, copies, countFailure }: CopyKeeperDeps, name: string, error: unknown): void {
  const claim = work.last().work?.volumes.find((each) => each.name === name)?.claim;
  countFailure();
  logger.log('error', 'cannot save a volume', { claim, volume: name, error: messageOf(error) });
  try {
    copies.recordProblem({ name }, problemOf(error));
  } catch (cause) {
    logger.log('warn', 'cannot record that on the disk', { error: messageOf(cause) });
  }
}

function problemOf(error: unknown): CopyProblem {
  if (hasCode(error, 'incomplete-copy')) return 'incomplete';
  return (['too-slow', 'not-restored'] as const).find((code) => hasCode(error, code)) ?? 'failing';
}
