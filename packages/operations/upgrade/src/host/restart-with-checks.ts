import { messageOf } from '@trireme/base';
import { sleep, type Time } from '@trireme/ports';
import { versionText } from '@trireme/upgrade-api';
import type { JobResult } from './carry-out.ts';

/** One version of a member or node, on its machine. */
export interface Candidate {
  readonly version: string | undefined;
  /** Stops the part, and starts it with this version. From then on the machine starts this version, also after a boot. */
  start(): Promise<void>;
}

export interface RestartPorts {
  readonly time: Time;
  /** Resolves with the first check that fails, or with undefined if the part works and runs `version`. */
  check(version: string | undefined): Promise<string | undefined>;
  /** How often the process has ended by itself since `start`. */
  crashes(): number;
  lastLogLine(): string;
}

const pollMs = 500;
/** The checks must pass for this long, so that a program that ends soon after its start fails them. */
const stableMs = 2000;
const mostCrashes = 3;

/** Restarts a part as `wanted`, and as `fallback` if that fails. It needs nothing but the machine to go back. */
export async function restartWithChecks(
  ports: RestartPorts,
  wanted: Candidate,
  fallback: Candidate | undefined,
  timeoutMs: number,
): Promise<JobResult> {
  const problem = await tryCandidate(ports, wanted, timeoutMs);
  if (problem === undefined) return { state: 'done' };
  if (!fallback) return { state: 'stuck', problem };
  const second = await tryCandidate(ports, fallback, timeoutMs);
  return second === undefined
    ? { state: 'failed', problem }
    : { state: 'stuck', problem: `${problem}. Then ${second}` };
}

async function tryCandidate(
  ports: RestartPorts,
  { version, start }: Candidate,
  timeoutMs: number,
): Promise<string | undefined> {
  try {
    await start();
    const problem = await untilStable(ports, version, timeoutMs);
    return problem && `${versionText(version)} ${problem}. Its log ends: ${ports.lastLogLine()}`;
  } catch (error) {
    return `${versionText(version)} could not be started: ${messageOf(error)}`;
  }
}

async function untilStable(
  { time, check, crashes }: RestartPorts,
  version: string | undefined,
  timeoutMs: number,
): Promise<string | undefined> {
  const deadlineMs = time.monotonic() + timeoutMs;
  let goodSinceMs: number | undefined;
  for (;;) {
    const problem = await check(version);
    const nowMs = time.monotonic();
    goodSinceMs = problem === undefined ? (goodSinceMs ?? nowMs) : undefined;
    if (goodSinceMs !== undefined && nowMs - goodSinceMs >= stableMs) return undefined;
    if (problem !== undefined && crashes() >= mostCrashes) return `ended ${mostCrashes} times`;
    if (problem !== undefined && nowMs > deadlineMs) return problem;
    await sleep(time, pollMs);
  }
}
