import { fork } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import type { PlanOptions } from '../world/choose-plan.ts';
import type { SubjectName } from './subjects.ts';
import { addTally, createTally, type Tally } from './summary.ts';
import type { Chunk } from './worker.ts';

export interface RunOptions {
  /** Default 'store'. */
  readonly subject?: SubjectName;
  readonly from: number;
  readonly seeds: number;
  /** Single seeds to run after that range. */
  readonly further?: readonly number[];
  /** No seed starts after this many minutes. */
  readonly minutes?: number | undefined;
  readonly workers?: number | undefined;
  readonly plan?: PlanOptions | undefined;
  /** The name of a planted bug. */
  readonly bug?: string | undefined;
  readonly untilFailure?: boolean | undefined;
  readonly progress?: ((tally: Tally) => void) | undefined;
  /** Ends the processes at once, and the run rejects. */
  readonly signal?: AbortSignal | undefined;
}

const seedsPerChunk = 25;
/**
 * Each seed limits its own virtual time. These limits catch a seed that blocks or uses too much memory, and count as
 * its failure. A seed takes less than a second of CPU.
 */
const seedLimitMs = 600_000;
const memoryMb = 1_024;

/** Most objects of a whole cluster live as long as their seed, so a large young generation saves copying. */
const youngGeneration = ['--single-threaded-gc', '--min-semi-space-size=64', '--max-semi-space-size=64'];

/** Options of Node. */
export const simulationFlags: Readonly<Record<SubjectName, readonly string[]>> = {
  store: [],
  membership: [],
  // Each full collection also costs compiled code.
  backups: [...youngGeneration, '--initial-old-space-size=800', '--no-flush-bytecode', '--retain-maps-for-n-gc=1000'],
  replicas: youngGeneration,
  'control-plane': youngGeneration,
};

/** Runs seeds in one process per core. */
export async function runSeeds(options: RunOptions): Promise<Tally> {
  const { subject = 'store', bug, signal } = options;
  const workers = Math.min(options.workers ?? availableParallelism(), Math.ceil(options.seeds / seedsPerChunk));
  const deadlineMs = performance.now() + (options.minutes ?? Number.POSITIVE_INFINITY) * 60_000;
  const tally = createTally();
  let next = options.from;
  const end = options.from + options.seeds;
  const further = [...(options.further ?? [])];
  const takeChunk = (): Chunk | undefined => {
    const from = next < end ? next : further.shift();
    if (from === undefined || performance.now() >= deadlineMs) return undefined;
    if (options.untilFailure && tally.failures.length > 0) return undefined;
    const count = next < end ? Math.min(seedsPerChunk, end - next) : 1;
    next += count;
    return { from, count, options: options.plan ?? {}, untilFailure: options.untilFailure ?? false };
  };
  const done = (part: Tally): void => {
    addTally(tally, part);
    options.progress?.(tally);
  };
  const work = async (): Promise<void> => {
    for (let chunk = takeChunk(); chunk; chunk = takeChunk()) {
      // If a process dies, another one runs the rest of its chunk.
      const rest = await runWorker({ subject, bug, signal, takeChunk, done }, chunk);
      if (rest && !(options.untilFailure && tally.failures.length > 0))
        await runWorker({ subject, bug, signal, takeChunk: () => undefined, done }, rest);
    }
  };
  await Promise.all(Array.from({ length: workers }, work));
  return tally;
}

interface WorkerJob {
  readonly subject: SubjectName;
  readonly bug: string | undefined;
  readonly signal: AbortSignal | undefined;
  readonly takeChunk: () => Chunk | undefined;
  readonly done: (tally: Tally) => void;
}

/** Runs chunks until there are none. If the process dies, resolves with the rest of its chunk. */
async function runWorker(job: WorkerJob, first: Chunk): Promise<Chunk | undefined> {
  const { subject, bug, signal, takeChunk, done } = job;
  signal?.throwIfAborted();
  const child = fork(join(import.meta.dirname, 'worker.ts'), bug === undefined ? [subject] : [subject, bug], {
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    execArgv: [`--max-old-space-size=${memoryMb}`, ...simulationFlags[subject]],
  });
  const stop = (): void => void child.kill('SIGKILL');
  signal?.addEventListener('abort', stop);
  return new Promise((resolve, reject) => {
    let chunk: Chunk | undefined = first;
    let seed: number | undefined;
    let timer: NodeJS.Timeout | undefined;
    const give = (): void => {
      clearTimeout(timer);
      seed = undefined;
      if (chunk) child.send(chunk);
      else {
        child.disconnect();
        resolve(undefined);
      }
    };
    child.on('message', (message: 'ready' | number | Tally) => {
      if (typeof message === 'number') {
        seed = message;
        clearTimeout(timer);
        timer = setTimeout(stop, seedLimitMs);
        return;
      }
      if (message !== 'ready') {
        done(message);
        chunk = takeChunk();
      }
      give();
    });
    child.once('error', reject);
    child.once('exit', (code, killedBy) => {
      clearTimeout(timer);
      signal?.removeEventListener('abort', stop);
      if (signal?.aborted) reject(signal.reason);
      if (!chunk || signal?.aborted) return;
      if (seed === undefined) {
        reject(new Error(`a simulation process ended with ${code ?? killedBy} before it started a seed`));
        return;
      }
      const what = `the process ended with ${code ?? killedBy}: a seed may use ${seedLimitMs / 1000} s and ${memoryMb} MiB`;
      done({ ...createTally(), seeds: 1 + seed - chunk.from, failures: [{ seed, checker: 'process', what }] });
      const count = chunk.from + chunk.count - seed - 1;
      resolve(count > 0 ? { ...chunk, from: seed + 1, count } : undefined);
    });
  });
}
