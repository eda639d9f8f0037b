import { CodedError } from '@trireme/base';
import { isWrite } from '../api-links.ts';
import { isRoutineRequest } from '../api-request.ts';
import { findUnguardedUpdate } from '../checks/guarded-updates.ts';
import { findLeftover, findStuckDeletion } from '../checks/owners.ts';
import { findEndlessRetry, findHotLoop, findRestlessObject } from '../checks/repetitions.ts';
import { type Result, resultOf } from '../checks/results.ts';
import type { StoredObjects } from '../cluster-state.ts';
import type { RequestFault } from '../faults/request-faults.ts';
import type { Violation } from '../journal.ts';
import { section } from '../object-story.ts';
import type { RequestLog } from '../request-log.ts';
import { type Bench, openBench, type PickFault } from './program-bench.ts';
import type { ProgramSettings } from './program-options.ts';
import { cleanupOf, type ScenarioStep } from './scenario.ts';

export interface RunPlan {
  /** Absent: a run without faults. Step 0 is the start of the program. */
  readonly faultsOf?: ((step: number) => PickFault) | undefined;
  /** Compares with the runs without faults. */
  readonly compare?: ((step: number, result: Result) => Violation | undefined) | undefined;
  /** The run ends after this step. */
  readonly lastStep?: number | undefined;
}

export interface ProgramRun {
  readonly violation: Violation | undefined;
  /** The step that ran last. */
  readonly step: number;
  readonly stepName: string;
  readonly faults: readonly RequestFault[];
  /** For each step that has ended: its result, and the number of the program's writes. */
  readonly ended: readonly { readonly result: Result; readonly writes: number }[];
  readonly state: StoredObjects;
  readonly log: RequestLog;
  readonly output: readonly string[];
}

const pollMs = 50;
/** A program may be compiled first. */
const startLimitMs = 180_000;
/** After a fault, a program may end and be restarted as in a pod. */
const maxExitsPerFault = 2;
const maxFaultsPerStep = 4;

/** Runs the scenario once in a new cluster, to its end or to the first violation. */
export async function runProgram(options: ProgramSettings, plan: RunPlan): Promise<ProgramRun> {
  const faults: RequestFault[] = [];
  const ended: ProgramRun['ended'][number][] = [];
  let pick = plan.faultsOf?.(0);
  let left = Number.POSITIVE_INFINITY;
  const bench = await openBench(options, (request, occurrence) => {
    const fault = left > 0 ? pick?.(request, occurrence) : undefined;
    if (!fault) return undefined;
    left -= 1;
    faults.push(fault);
    return fault;
  });
  const { state, log } = bench;
  const steps = [undefined, ...options.steps, cleanupOf(options.steps)];
  let scenarioMs = Number.POSITIVE_INFINITY;
  try {
    for (let step = 0; ; step++) {
      const given = steps[step];
      const sinceMs = bench.nowMs();
      pick = plan.faultsOf?.(step);
      left = options.inject.length || maxFaultsPerStep;
      if (step === 1) scenarioMs = sinceMs;
      if (given) await bench.perform(given);
      const isCleanup = step === steps.length - 1;
      const isLast = isCleanup || step === plan.lastStep;
      const unmet = (): Violation | undefined =>
        [
          findEndlessRetry(log),
          isCleanup ? findStuckDeletion(state) : undefined,
          isCleanup ? findLeftover(state, log, scenarioMs) : undefined,
          plan.compare?.(step, resultOf(state, log)),
        ].find((found) => found && !options.skip.includes(found.checker));
      const violation = await comeToRest(bench, options, { plan, given, sinceMs, isLast, unmet });
      if (!violation) ended.push({ result: resultOf(state, log), writes: writesSince(log, sinceMs) });
      const stepName = given ? `${given.action} ${given.name}` : 'start the operator';
      if (violation || isLast) return { violation, step, stepName, faults, ended, state, log, output: bench.output() };
    }
  } finally {
    await bench.close();
  }
}

interface Wait {
  readonly plan: RunPlan;
  readonly given: ScenarioStep | undefined;
  readonly sinceMs: number;
  readonly isLast: boolean;
  /** The first check of a cluster at rest that does not hold now. */
  unmet(): Violation | undefined;
}

/** A program on the real clock does not say when it has finished, so rest is a time without changes. */
async function comeToRest(bench: Bench, options: ProgramSettings, wait: Wait): Promise<Violation | undefined> {
  const { log, activity } = bench;
  const { quietMs, settleMs, skip } = options;
  const { plan, given, sinceMs, isLast } = wait;
  // A result that is known to be right needs less proof.
  const isKnown = plan.compare && !isLast && !skip.includes('same-result');
  const idleSince = createIdleTimer(bench);
  for (; ; await bench.sleep(pollMs)) {
    const found = [findCrash(bench), findUnguardedUpdate(log)?.violation, findHotLoop(log, bench.nowMs())].find(
      (violation) => violation && !skip.includes(violation.checker),
    );
    if (found) return found;
    if (activity.startingSinceMs !== undefined) continue;
    const last = log.changes.at(-1);
    const idleMs = idleSince(Math.max(sinceMs, activity.disturbedUntilMs, activity.newRequestMs, last?.atMs ?? 0));
    if (idleMs >= (isKnown ? quietMs / 4 : quietMs)) {
      const unmet = wait.unmet();
      const awaitsReaction = !plan.compare && given?.action === 'apply' && writesSince(log, sinceMs) === 0;
      if (idleMs >= settleMs || !(unmet || awaitsReaction)) return unmet;
    }
    const calmMs = Math.max(sinceMs, activity.disturbedUntilMs);
    const limitMs = 3 * settleMs;
    if (!last || last.atMs - calmMs <= limitMs) continue;
    const restless = findRestlessObject(log, calmMs, limitMs);
    if (restless) return skip.includes(restless.checker) ? wait.unmet() : restless;
    // The cluster may change for ever by itself, as with a pod that crashes.
    const lastOwn = log.changes.findLast((change) => change.request()?.author === 'operator');
    if (last.atMs - (lastOwn?.atMs ?? 0) > limitMs) return wait.unmet();
  }
}

/**
 * Measures the time since the last activity, and is called at each poll. On a busy machine, the program may have had no time to
 * work. So a late poll counts only in part, and so does one while the program computes, waits for a CPU or sends requests.
 */
function createIdleTimer({ nowMs, isComputing, log }: Bench): (activeMs: number) => number {
  let [polledMs, idleMs, requests] = [nowMs(), 0, 0];
  return (activeMs) => {
    const passedMs = Math.min(nowMs() - polledMs, pollMs * 2);
    const isBusy = log.requests.length > requests || isComputing();
    idleMs = activeMs >= polledMs ? 0 : idleMs + passedMs / (isBusy ? 20 : 1);
    [polledMs, requests] = [nowMs(), log.requests.length];
    return idleMs;
  };
}

function findCrash({ activity, nowMs, output }: Bench): Violation | undefined {
  const { error, exits, startingSinceMs } = activity;
  if (error) throw error;
  if (startingSinceMs !== undefined && nowMs() - startingSinceMs > startLimitMs) {
    const what = `the program has sent no request within ${startLimitMs / 1000} s. It must use the cluster of $KUBECONFIG.`;
    throw new CodedError('bad-command', [what, ...section('Its last output', output())].join('\n\n'));
  }
  if (exits.length <= maxExitsPerFault * activity.faults) return undefined;
  const times = exits.length > 1 ? ` ${exits.length} times` : '';
  return { checker: 'no-crash', what: `the program has ended by itself${times}, with ${exits.at(-1)}` };
}

function writesSince({ requests }: RequestLog, sinceMs: number): number {
  return requests.filter(
    (each) => each.atMs >= sinceMs && each.author === 'operator' && isWrite(each) && !isRoutineRequest(each),
  ).length;
}
