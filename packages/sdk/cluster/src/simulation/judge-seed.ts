import { findUnguardedUpdate } from './checks/guarded-updates.ts';
import { compareResults } from './checks/results.ts';
import type { Violation } from './journal.ts';
import { runSeed, type SeedOptions, type SeedRun } from './simulate-seed.ts';
import type { Operator } from './simulation.ts';

/** Checks that a correct operator may violate on purpose, so a test asks for them. */
export const optionalChecks = ['has-owner', 'guarded-updates', 'same-result', 'permissions-used'] as const;
export type OptionalCheck = (typeof optionalChecks)[number];

/** Runs one seed with the optional checks, as often as an explanation needs. */
export interface SeedJudge {
  run(options: SeedOptions): Promise<SeedRun>;
  /** How the result of a run differs from that of the same seed without faults. */
  differences(run: SeedRun): Promise<readonly Violation[]>;
}

export function createSeedJudge(
  seed: number,
  given: SeedOptions,
  checks: readonly OptionalCheck[],
  operator: Operator,
): SeedJudge {
  const withoutFaults = async () => {
    const options = { ...given, faults: [], trace: undefined };
    const { result } = await runSeed(seed, options, operator);
    // The same scenario with other random numbers in the cluster shows which fields are random.
    const other = await runSeed(seed, options, operator, { worldSeed: -seed });
    if (!result || !other.result) return undefined;
    return { result, varying: new Set(compareResults(result, other.result).map(({ key }) => key)) };
  };
  let baseline: ReturnType<typeof withoutFaults> | undefined;
  const differences: SeedJudge['differences'] = async ({ result }) => {
    if (!result) return [];
    baseline ??= withoutFaults();
    const expected = await baseline;
    return expected ? compareResults(expected.result, result, expected.varying).map(({ violation }) => violation) : [];
  };
  return {
    differences,
    async run(options) {
      const run = await runSeed(seed, options, operator, { cleansUp: checks.includes('has-owner') });
      const violation =
        (checks.includes('guarded-updates') ? findUnguardedUpdate(run.log)?.violation : undefined) ??
        run.report.violation ??
        (checks.includes('same-result') ? (await differences(run))[0] : undefined);
      return { ...run, report: { ...run.report, violation } };
    },
  };
}
