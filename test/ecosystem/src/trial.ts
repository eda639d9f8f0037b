import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join, resolve } from 'node:path';

/** Software of another project, and the checks that it does its job. */
export interface Program {
  /** As the user types it. */
  readonly name: string;
  readonly version: string;
  run(trial: Trial): Promise<void>;
}

/** One run of one program. */
export interface Trial {
  readonly name: string;
  /** An empty directory, removed at the end. */
  readonly directory: string;
  /** The user wants the cluster to stay. */
  readonly keep: boolean;
  /** The full path of a file or directory in the directory of charts. Throws `Unavailable` if it is not there. */
  given(path: string): string;
  /** `claim` says what holds if `verify` does not throw. */
  check(claim: string, verify: () => Promise<unknown>): Promise<void>;
  /** Runs at the end, the latest first, also after a failure. */
  defer(cleanUp: (failed: boolean) => unknown): void;
  log(line: string): void;
}

/** A chart, a tool, a package or a kernel feature is missing, so the run says nothing about Trireme. */
export class Unavailable extends Error {}

export function needPrograms(...programs: readonly string[]): void {
  const directories = (process.env.PATH ?? '').split(delimiter);
  const missing = programs.filter((program) => !directories.some((directory) => existsSync(join(directory, program))));
  if (missing.length > 0) throw new Unavailable(`needs ${missing.join(', ')} on PATH`);
}

export interface Outcome {
  readonly result: 'passed' | 'failed' | 'not run';
  /** The claims that held. */
  readonly checks: readonly string[];
  /** Why it did not pass. */
  readonly reason?: string;
}

interface TrialOptions {
  readonly charts?: string | undefined;
  readonly keep?: boolean;
  readonly log: (line: string) => void;
  /** Ends the trial as failed, and cleans up. */
  readonly signal?: AbortSignal;
}

export async function runTrial(program: Program, options: TrialOptions): Promise<Outcome> {
  const { charts, keep = false, log, signal } = options;
  const directory = mkdtempSync(join(tmpdir(), `trireme-${program.name}-`));
  const cleanUps: Parameters<Trial['defer']>[0][] = [() => keep || rmSync(directory, { recursive: true })];
  const checks: string[] = [];
  const errors: unknown[] = [];
  const trial: Trial = {
    name: program.name,
    directory,
    keep,
    log,
    given(path) {
      if (charts === undefined) throw new Unavailable(`needs --charts with ${path}`);
      if (!existsSync(join(charts, path))) throw new Unavailable(`needs ${join(charts, path)}`);
      return resolve(charts, path);
    },
    async check(claim, verify) {
      await verify().catch((cause: unknown) => {
        throw cause instanceof Unavailable ? cause : new Error(`not true: ${claim}`, { cause });
      });
      checks.push(claim);
      log(`ok: ${claim}`);
    },
    defer: (cleanUp) => void cleanUps.unshift(cleanUp),
  };
  const interrupted = new Promise((_, reject) => signal?.addEventListener('abort', () => reject(signal.reason)));
  try {
    await Promise.race([program.run(trial), interrupted]);
    if (checks.length === 0) throw new Error('the program checked nothing');
  } catch (error) {
    errors.push(error);
  }
  const failed = (): boolean => errors.some((error) => !(error instanceof Unavailable));
  for (const cleanUp of cleanUps) {
    try {
      await cleanUp(failed());
    } catch (cause) {
      errors.push(new Error('clean up', { cause }));
    }
  }
  if (errors.length === 0) return { result: 'passed', checks };
  return { result: failed() ? 'failed' : 'not run', checks, reason: errors.map(withCauses).join('\n') };
}

function withCauses(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  return error.cause === undefined ? error.message : `${error.message}\n${withCauses(error.cause)}`;
}
