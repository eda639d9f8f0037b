import { findUnguardedUpdate } from './checks/guarded-updates.ts';
import type { Violation } from './journal.ts';
import type { SeedJudge } from './judge-seed.ts';
import { refusalsOf, section, writesOf } from './object-story.ts';
import { shrink } from './shrink.ts';
import type { SeedOptions, SeedRun } from './simulate-seed.ts';

const shownLines = 10;
const shownHints = 3;

interface Traced extends SeedRun {
  readonly lines: readonly string[];
}

/** Runs a failed seed again: once to see that the code under test is deterministic, and then with fewer and fewer faults. */
export async function explainSeed(failed: SeedRun, judge: SeedJudge, options: SeedOptions): Promise<string> {
  const { seed, digest, violation } = failed.report;
  const headOf = (found: Violation | undefined): string => `seed ${seed} violates "${found?.checker}": ${found?.what}`;
  const trace = async (onlyFaults: readonly number[] | undefined): Promise<Traced> => {
    const lines: string[] = [];
    return { ...(await judge.run({ ...options, onlyFaults, trace: (line) => lines.push(line) })), lines };
  };
  const whole = await trace(options.onlyFaults);
  if (whole.report.digest !== digest)
    return `${headOf(violation)}\n\nA second run of this seed went differently. Use the given time and random instead of setTimeout, Date and Math.random, and keep no state from one seed to the next.`;

  const replay = async (faults: readonly number[]): Promise<Traced | undefined> => {
    const again = await trace(faults);
    const isSame = again.report.violation?.checker === violation?.checker;
    // The faults that make two writes collide matter, although the update is unguarded without them too.
    return isSame && (hasCollision(again) || !hasCollision(whole)) ? again : undefined;
  };
  const calm = await replay([]);
  const shrunk = calm ? { faults: [], failed: calm } : await shrink(whole.faults, replay);
  const { faults, failed: run } = shrunk ?? { faults: whole.faults, failed: whole };
  const found = run.report.violation;
  const hints = found?.object ? [] : await hintsOf(run, judge);
  const subject = [found, ...hints].find((each) => each?.object);
  const played = run.lines.slice(run.lines.findIndex((line) => /^ *\S+ test /.test(line)) + 1);
  const faultLines = played.filter((line) => /^ *\S+ fault /.test(line));
  const ofOperator = played.filter((line) => /^ *\S+ request operator:|\(process=operator/.test(line));
  const last = new Set([...ofOperator.slice(-shownLines), ...(subject ? [] : played.slice(-shownLines))]);
  return [
    headOf(found),
    ...(calm
      ? ['It needs no fault.']
      : section(`The faults that matter (${faults.length} of ${whole.faults.length})`, faultLines)),
    ...section(
      'Possible causes',
      hints.map(({ what }) => `  ${what}`),
    ),
    ...(subject ? section(`The last writes to ${subject.object}`, writesOf(run.log, subject)) : []),
    ...section('Refused requests of the operator', refusalsOf(run.log)),
    ...section(
      'The last events',
      played.filter((line) => last.has(line)),
    ),
    `To see all events: { seeds: [${seed}], onlyFaults: [${faults.join(', ')}], trace: console.log }`,
  ].join('\n\n');
}

function hasCollision({ log }: SeedRun): boolean {
  return findUnguardedUpdate(log)?.hasCollided ?? false;
}

/** A check of the test does not say which object is wrong, but the built-in ones may. */
async function hintsOf(run: SeedRun, judge: SeedJudge): Promise<readonly Violation[]> {
  const update = findUnguardedUpdate(run.log);
  const differences = run.faults.length > 0 ? await judge.differences(run) : [];
  return [...(update?.hasCollided ? [update.violation] : []), ...differences].slice(0, shownHints);
}
