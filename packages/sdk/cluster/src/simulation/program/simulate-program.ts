import { CodedError } from '@trireme/base';
import { seededFor } from '../../node/worlds.ts';
import { parseServiceAccount } from '../../service-account-name.ts';
import { findUnguardedUpdate } from '../checks/guarded-updates.ts';
import { createPermissionUse } from '../checks/permissions.ts';
import { compareResults } from '../checks/results.ts';
import { drawFault, formatRequestFault, type RequestFault } from '../faults/request-faults.ts';
import type { Violation } from '../journal.ts';
import { refusalsOf, section, writesOf } from '../object-story.ts';
import { shrink } from '../shrink.ts';
import type { PickFault } from './program-bench.ts';
import { type ProgramOptions, type ProgramSettings, settingsOf } from './program-options.ts';
import { type ProgramRun, type RunPlan, runProgram } from './run-program.ts';

export interface ProgramOutcome {
  /** The runs with faults that have passed, and the number of their faults by name. */
  readonly passed: { readonly runs: number; readonly faults: Readonly<Record<string, number>> };
  readonly failure: ProgramFailure | undefined;
  /** Fields and objects that differ between two runs without faults, and so were not compared. */
  readonly notCompared: readonly string[];
  /** Requests that the service account was not allowed to make. */
  readonly denied: readonly string[];
  /** Undefined without a service account, and after a failure. */
  readonly unusedPermissions: readonly string[] | undefined;
}

export interface ProgramFailure {
  /** Undefined if it was found without faults, or with given ones. */
  readonly seed: number | undefined;
  readonly check: string;
  readonly what: string;
  readonly object: string | undefined;
  readonly step: string;
  /** The faults that matter, in the form of `formatRequestFault`. */
  readonly faults: readonly string[];
  /** The number of faults before shrinking. */
  readonly faultsAtFirst: number;
  /** False if the same faults did not cause it again, so that it was not shrunk. */
  readonly isRepeatable: boolean;
  readonly writes: readonly string[];
  readonly refusals: readonly string[];
  readonly output: readonly string[];
}

type Run = (plan: RunPlan) => Promise<ProgramRun>;
type Failed = ProgramRun & { readonly violation: Violation };

/** A seed has only a few kinds of faults, so that each occurs often (swarm testing). */
const kindsPerSeed = 3;

/**
 * Runs an operator's program as `trireme simulate` does: twice without faults, and then once for each seed, until a check fails. Each
 * run has a new cluster on the real clock. A violation is in the outcome, and is not thrown.
 */
export async function simulateProgram(given: ProgramOptions): Promise<ProgramOutcome> {
  const options = settingsOf(given);
  const use = options.serviceAccount ? createPermissionUse(parseServiceAccount(options.serviceAccount)) : undefined;
  const denied = new Set<string>();
  const passed = { runs: 0, faults: {} as Record<string, number> };
  const varying = new Set<string>();
  const run: Run = async (plan) => {
    const done = await runProgram(options, plan);
    use?.add(done.state, done.log);
    for (const { author, status, text } of done.log.requests)
      if (author === 'operator' && status === 403) denied.add(text);
    return done;
  };
  const outcome = (failure?: ProgramFailure): ProgramOutcome => ({
    passed,
    failure,
    notCompared: [...varying],
    denied: [...denied],
    unusedPermissions: failure ? undefined : use?.unused(),
  });

  const baselines: ProgramRun[] = [];
  for (const name of ['first', 'second']) {
    options.onProgress(`${name} run without faults`);
    const done = await run({});
    if (hasFailed(done)) return outcome(await explainWithoutFaults(done, run));
    requireWork(done);
    baselines.push(done);
  }
  const [first, second] = baselines as [ProgramRun, ProgramRun];
  const compare = comparisonWith(first, second, varying, options.ignoreFields);
  for (const seed of options.inject.length > 0 ? [undefined] : options.seeds) {
    const faultsOf = seed === undefined ? exactly(options.inject) : drawnFrom(seed, first, options);
    const done = await run({ faultsOf, compare });
    const name = seed === undefined ? 'the given faults' : `seed ${seed}`;
    options.onProgress(`${name}: ${done.violation ? 'failed' : 'passed'}, faults: ${done.faults.length}`);
    if (hasFailed(done))
      return outcome({ ...(await explain(done, (plan) => run({ ...plan, compare }), options)), seed });
    requireInjected(done, options.inject);
    passed.runs += 1;
    for (const { name } of done.faults) passed.faults[name] = (passed.faults[name] ?? 0) + 1;
  }
  return outcome();
}

function hasFailed(run: ProgramRun): run is Failed {
  return run.violation !== undefined;
}

/** A program that does nothing would pass every check. */
function requireWork({ log, output, ended }: ProgramRun): void {
  const hasWorked = log.changes.some((change) => change.request()?.author === 'operator');
  if (hasWorked && ended.slice(1).some(({ writes }) => writes > 0)) return;
  const what =
    'the operator has changed nothing during the scenario, so there is nothing to check. Give it objects that it acts on.';
  const parts = [what, ...section('Refused requests', refusalsOf(log)), ...section('Its last output', output)];
  throw new CodedError('no-work', parts.join('\n\n'));
}

function requireInjected({ faults }: ProgramRun, wanted: readonly RequestFault[]): void {
  const caused = faults.map(formatRequestFault);
  const missed = wanted.map(formatRequestFault).find((fault) => !caused.includes(fault));
  if (missed) throw new CodedError('bad-options', `inject '${missed}': the operator has sent no such request.`);
}

/** Adds the differences between the two runs to `varying`. */
function comparisonWith(
  first: ProgramRun,
  second: ProgramRun,
  varying: Set<string>,
  ignoreFields: readonly string[],
): RunPlan['compare'] {
  for (const [step, { result }] of second.ended.entries())
    for (const { key } of compareResults(first.ended[step]?.result ?? result, result)) varying.add(key);
  const isIgnored = (key: string): boolean =>
    ignoreFields.some((field) => [' ', '.', '['].some((next) => `${key} `.includes(` ${field}${next}`)));
  return (step, result) =>
    compareResults(first.ended[step]?.result ?? result, result, varying).find(({ key }) => !isIgnored(key))?.violation;
}

function drawnFrom(seed: number, baseline: ProgramRun, options: ProgramSettings): RunPlan['faultsOf'] {
  const random = seededFor(seed, 'kinds of faults');
  const faults = Array.from({ length: kindsPerSeed }, () => random.pick(options.faults));
  return (step) => {
    // A step has only a few faults, which must be spread over all its requests. A power of two rarely changes with their number.
    const probability = Math.min(0.5, 4 / 2 ** Math.ceil(Math.log2(baseline.ended[step]?.writes || 1)));
    return (request, occurrence) => drawFault({ seed, faults, probability }, request, occurrence);
  };
}

function exactly(faults: readonly RequestFault[]): RunPlan['faultsOf'] {
  return () => (request, occurrence) =>
    faults.find((fault) => fault.request === request.text && fault.occurrence === occurrence);
}

async function explain(failed: Failed, run: Run, options: ProgramSettings): Promise<ProgramFailure> {
  const { violation, step, faults } = failed;
  const name = violation.object?.split(' ')[1] ?? '';
  const suspects = faults
    .toReversed()
    .sort((a, b) => Number(b.request.includes(name)) - Number(a.request.includes(name)));
  const shrunk = await shrink(suspects, async (some) => {
    options.onProgress(`shrinking: ${some.map(formatRequestFault).join('; ')}`);
    const again = await run({ faultsOf: exactly(some), lastStep: step });
    return hasFailed(again) && again.violation.checker === violation.checker ? again : undefined;
  });
  return { ...failureOf(shrunk?.failed ?? failed), faultsAtFirst: faults.length, isRepeatable: shrunk !== undefined };
}

/** An unguarded update does harm only if another write comes first. Conflicts show that. */
async function explainWithoutFaults(failed: Failed, run: Run): Promise<ProgramFailure> {
  const update = failed.violation.checker === 'guarded-updates' ? findUnguardedUpdate(failed.log) : undefined;
  if (!update) return failureOf(failed);
  // The collision may have happened while the run ended.
  if (update.hasCollided) return failureOf({ ...failed, violation: update.violation });
  const { text } = update.request;
  const conflict: PickFault = (request, occurrence) =>
    request.text === text ? { name: 'conflicts', request: text, occurrence } : undefined;
  const again = await run({ faultsOf: () => conflict, lastStep: failed.step });
  return failureOf(hasFailed(again) && again.violation.checker === 'guarded-updates' ? again : failed);
}

function failureOf({ violation, stepName, faults, log, output }: Failed): ProgramFailure {
  return {
    seed: undefined,
    check: violation.checker,
    what: violation.what,
    object: violation.object,
    step: stepName,
    faults: faults.map(formatRequestFault),
    faultsAtFirst: faults.length,
    isRepeatable: true,
    writes: writesOf(log, violation),
    refusals: refusalsOf(log),
    output,
  };
}
