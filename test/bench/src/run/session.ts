import { messageOf } from '@trireme/base';
import type { Job, JobResult } from '../load/jobs.ts';
import { totalCpuUs } from '../load/process-sample.ts';
import { sleep } from '../load/window.ts';
import { busyCores } from '../report/environment.ts';
import { type Generator, startGenerator } from './generator.ts';
import { isInMemory, type Workshop } from './processes.ts';

/** One run of a benchmark: its load generator, output and warnings. */
export interface Session {
  readonly workshop: Workshop;
  readonly warnings: string[];
  /** Names of failed parts. */
  readonly failed: string[];
  say(line: string): void;
  /** Runs a step. A failure becomes a warning, and the benchmark continues. */
  guard<Result>(what: string, act: () => Promise<Result>): Promise<Result | undefined>;
  /** Runs a job on a load generator of its own. A failure becomes a warning and returns undefined. */
  attempt(what: string, job: () => Promise<Job>, timeoutMs: number): Promise<JobResult | undefined>;
}

export function createSession(workshop: Workshop, say: (line: string) => void): Session {
  const warnings: string[] = [];
  const failed: string[] = [];
  const idle: Generator[] = [];
  const guard: Session['guard'] = async (what, act) => {
    try {
      return await act();
    } catch (error) {
      failed.push(what);
      warnings.push(`${what}: ${messageOf(error)}`);
      say(`${what}: ${messageOf(error)}`);
      return undefined;
    }
  };
  return {
    workshop,
    warnings,
    failed,
    say,
    guard,
    async attempt(what, job, timeoutMs) {
      const generator = idle.pop() ?? startGenerator(workshop);
      const done = await guard(what, async () => generator.run(await job(), timeoutMs));
      // The generator itself may have failed, so the next job gets a new one.
      if (done !== undefined) idle.push(generator);
      return done;
    },
  };
}

/** Warns of a machine that distorts the figures. Call it before anything runs. */
export async function warnOfMachine(session: Session): Promise<void> {
  const { directory } = session.workshop;
  if (await isInMemory(directory))
    session.warnings.push(`${directory} is in memory, where syncing costs nothing: use --dir`);
  const busy = await busyCores(sleep);
  if (busy > 0.2)
    session.warnings.push(`before anything started, ${busy.toFixed(1)} cores were busy with something else`);
}

const quietCores = 0.1;
const settleMs = 20_000;

/** Waits until the processes have finished background work: compaction, checkpoints, elections. */
export async function settle(pids: () => readonly number[]): Promise<void> {
  const untilMs = performance.now() + settleMs;
  let quiet = 0;
  while (quiet < 2 && performance.now() < untilMs) {
    const before = totalCpuUs(pids());
    const startMs = performance.now();
    await sleep(250);
    const cores = (totalCpuUs(pids()) - before) / 1000 / (performance.now() - startMs);
    quiet = cores < quietCores ? quiet + 1 : 0;
  }
}
