import { mkdir, realpath } from 'node:fs/promises';
import { join } from 'node:path';
import { pathsIn, removeRecursively } from '@trireme/adapter-system';
import { CodedError, dayMs, hasCode, hourMs, messageOf, minuteMs, parseDurationMs } from '@trireme/base';
import type { BackedUpVolume, CopyOutcome, MixedReason } from '@trireme/membership';
import { type Logger, sleep, type Time } from '@trireme/ports';
import type { ClaimPods, Writer } from './claim-pods.ts';
import type { PodPauses } from './pod-pauses.ts';
import { cleanPages, hasChanged } from './read-tree.ts';
import { createStage, hasReliableTimes, type Stage } from './stage.ts';

/** Makes the copy of a volume show one instant, as after a power cut. If that fails, the copy is still made, and marked. */
export interface Instants {
  /** Can call `upload` several times, and throws its errors. */
  save(volume: BackedUpVolume, directory: string, upload: Upload, signal: AbortSignal): Promise<CopyOutcome>;
}

export type Upload = (options: {
  readonly signal: AbortSignal;
  readonly launcher?: readonly string[];
  /** Runs after all files were read. If it throws, the copy does not count. */
  judge(): Promise<{ readonly isMixed: boolean }>;
}) => Promise<void>;

export interface InstantDeps {
  readonly time: Time;
  readonly logger: Logger;
  readonly pods: ClaimPods;
  readonly pauses: Pick<PodPauses, 'during'>;
  /** Throws 'no-room' if the disk of the stages must not take this much more. */
  requireRoom(bytes: number, files: number): Promise<void>;
}

interface Job extends InstantDeps {
  readonly volume: BackedUpVolume;
  readonly cwd: string;
  readonly stageDirectory: string;
  readonly upload: Upload;
  readonly signal: AbortSignal;
  /** The failures of the claim's commands and annotations so far. */
  readonly mistakes: Set<string>;
}

const stageSuffix = '.staging';
const defaultPauseMs = 10_000;
const longestPauseMs = 2 * minuteMs;
/** For each attempt: how long a file must have been unchanged to be left out of the stage. */
const quietSpansMs = [hourMs, dayMs, Number.POSITIVE_INFINITY];
/** Longer than a tick of the clock of file times. */
const tickMs = 20;
const roomCheckMs = 500;

/** The stages lie beside the volumes: on their file system, for reflinks, and outside their quotas. */
export function createInstants(deps: InstantDeps, volumesDirectory: string): Instants {
  const leftovers = pathsIn(volumesDirectory).filter((path) => path.endsWith(stageSuffix));
  const cleaned = Promise.allSettled(leftovers.map(removeRecursively));
  return {
    async save(volume, directory, upload, signal) {
      await cleaned;
      // A node may have only replicated volumes.
      await mkdir(volumesDirectory, { recursive: true, mode: 0o700 });
      const [cwd, stageDirectory] = [await realpath(directory), join(volumesDirectory, volume.name + stageSuffix)];
      const mistakes = new Set<string>();
      const outcome = await save({ ...deps, volume, cwd, stageDirectory, upload, signal, mistakes });
      return { ...outcome, ...(mistakes.size > 0 && { mistake: [...mistakes].join('; ') }) };
    },
  };
}

async function save(job: Job): Promise<CopyOutcome> {
  const { time, logger, volume } = job;
  const limitMs = pauseLimitOf(job);
  if (limitMs === 0) return saveInPlace(job, { reason: 'not-paused', detail: 'the claim allows no pause' });
  const hasTimes = await hasReliableTimes(job.cwd);
  let outcome = hasTimes && (await isAtRest(job)) ? await saveInPlace(job).catch(failureIfChanged) : undefined;
  for (const spanMs of quietSpansMs) {
    if (outcome && outcome.mixed?.reason !== 'changed') break;
    if (outcome) logger.log('info', 'copying a volume again', { claim: volume.claim, cause: outcome.mixed?.detail });
    outcome = await saveStaged(job, limitMs, Math.max(0, time.now() - spanMs));
  }
  return outcome?.mixed ? saveInPlace(job, outcome.mixed) : { ...outcome };
}

function pauseLimitOf({ volume: { pause }, mistakes }: Job): number {
  const ms = pause === undefined ? defaultPauseMs : pause === 'never' ? 0 : parseDurationMs(pause);
  if (ms !== undefined && ms >= 0 && ms <= longestPauseMs) return ms;
  // The user may have meant to forbid the pause.
  mistakes.add(`the pause must be never or a time of up to 2m, and is '${pause}'`);
  return 0;
}

const isRunning = ({ containers }: Writer): boolean => containers.length > 0;

/** Probably nothing writes during the upload, so the copy needs neither stage nor pause. */
async function isAtRest(job: Job): Promise<boolean> {
  const { claim, before, after } = job.volume;
  const writers = await job.pods.writers(claim).catch(() => undefined);
  if (writers && !writers.some(isRunning)) return true;
  return !before && !after && !(await hasChanged(job, ['.'], job.time.now() - hourMs));
}

/** Uploads the volume itself. If that changes meanwhile, the copy gets the mark `mixed`. Without one, this throws 'changed'. */
function saveInPlace(job: Job, mixed?: CopyOutcome['mixed']): Promise<CopyOutcome> {
  const { time, signal } = job;
  return betweenCommands(job, async () => {
    const sinceMs = time.now() + 1;
    await sleep(time, tickMs);
    // A failing disk must still be copied.
    const showsWrites = await cleanPages(job).then(
      () => hasReliableTimes(job.cwd),
      () => false,
    );
    let isMixed = false;
    const judge = async () => {
      isMixed = !showsWrites || (await hasChanged(job, ['.'], sinceMs));
      if (isMixed && !mixed) throw new CodedError('changed', 'files were written during the upload');
      return { isMixed };
    };
    await job.upload({ signal, judge });
    return isMixed ? { mixed } : {};
  });
}

/** If the result has `mixed`, nothing was saved. */
async function saveStaged(job: Job, limitMs: number, quietSinceMs: number): Promise<CopyOutcome> {
  const { time, cwd, stageDirectory: directory, requireRoom } = job;
  const stopper = new AbortController();
  const signal = AbortSignal.any([job.signal, stopper.signal]);
  // A stage of reflinks grows too, as the pods overwrite their files.
  const watchRoom = async (): Promise<void> => {
    for (; !signal.aborted; await sleep(time, roomCheckMs, signal)) await requireRoom(0, 0);
  };
  watchRoom().catch((error: unknown) => stopper.abort(error));
  let stage: Stage | undefined;
  try {
    const made = await createStage(time, { volume: cwd, directory, quietSinceMs, signal, requireRoom });
    stage = made;
    const pausedMs = await capture(job, made, limitMs);
    const judge = () => made.verify().then(() => ({ isMixed: false }));
    await job.upload({ signal, launcher: await made.launcher(), judge }).catch(async (error: unknown) => {
      await made.verify();
      throw error;
    });
    return { pausedMs, hasReflinks: made.hasReflinks };
  } catch (error) {
    job.signal.throwIfAborted();
    if (signal.aborted) return failureOf(signal.reason);
    return stage?.wasLaunched() ? failureIfChanged(error) : failureOf(error);
  } finally {
    stopper.abort();
    // A cp that was just killed can still add a file.
    await removeRecursively(directory).catch(() => removeRecursively(directory));
  }
}

/** Returns the length of the pause. */
async function capture(job: Job, stage: Stage, limitMs: number): Promise<number> {
  const { pods, pauses, volume } = job;
  // A command may lock a database, so most of the work comes before it.
  if (volume.before) await stage.prepare();
  return betweenCommands(job, async () => {
    const passMs = await stage.prepare();
    if (passMs > limitMs)
      throw new CodedError(
        'too-busy',
        `the last changes take ${Math.ceil(passMs)} ms, and the pause may take ${limitMs} ms`,
      );
    const uids = (await pods.writers(volume.claim)).map(({ uid }) => uid);
    const pausedMs = await pauses.during(uids, limitMs, stage.finish);
    if ((await pods.writers(volume.claim)).some((writer) => isRunning(writer) && !uids.includes(writer.uid)))
      throw new CodedError('changed', 'another pod started during the pause');
    return pausedMs;
  });
}

/** A command that fails does not stop the copy. The second runs also after a failure, to undo the first. */
async function betweenCommands<T>({ pods, volume, mistakes }: Job, work: () => Promise<T>): Promise<T> {
  let known: readonly Writer[] | undefined;
  const run = async (variable: string | undefined): Promise<void> => {
    if (!variable) return;
    try {
      known = await pods.writers(volume.claim).catch((error: unknown) => known ?? Promise.reject(error));
      if (known?.some(isRunning)) await pods.runCommand(known, variable);
    } catch (error) {
      mistakes.add(`run the command ${variable}: ${messageOf(error)}`);
    }
  };
  await run(volume.before);
  return work().finally(() => run(volume.after));
}

function failureOf(error: unknown): CopyOutcome {
  const known = (['changed', 'no-room', 'too-busy'] as const).find((code) => hasCode(error, code));
  const reason: MixedReason = known ?? (hasCode(error, 'thawed') ? 'too-busy' : 'failed');
  return { mixed: { reason, detail: messageOf(error) } };
}

function failureIfChanged(error: unknown): CopyOutcome {
  if (hasCode(error, 'changed')) return failureOf(error);
  throw error;
}
