import { CodedError } from '@trireme/base';
import { type OptionNames, refuseUnknownOptions } from '../known-options.ts';
import { parseServiceAccount } from '../service-account-name.ts';
import { createPermissionUse } from './checks/permissions.ts';
import { explainSeed } from './explain-seed.ts';
import { faultNames } from './faults/inflict-faults.ts';
import { createSeedJudge, type OptionalCheck, optionalChecks } from './judge-seed.ts';
import { section } from './object-story.ts';
import { listSeeds } from './seeds.ts';
import type { ClusterOptionName, SeedOptions, SeedReport } from './simulate-seed.ts';
import type { Operator } from './simulation.ts';

export interface SimulateOptions extends SeedOptions {
  /** A number: the seeds from 1 to it. A list: only these seeds. Default 20. */
  readonly seeds?: number | readonly number[] | undefined;
  /** Further built-in checks. 'permissions-used' needs `serviceAccount`. Default: none. */
  readonly checks?: readonly OptionalCheck[] | undefined;
}

const optionNames: OptionNames<SimulateOptions> = {
  seeds: true,
  checks: true,
  setup: true,
  scenario: true,
  faults: true,
  onlyFaults: true,
  faultsMs: true,
  quietMs: true,
  settleMs: true,
  serviceAccount: true,
  cluster: true,
  trace: true,
};
const clusterOptionNames: Readonly<Record<ClusterOptionName, true>> = {
  members: true,
  nodes: true,
  images: true,
  delays: true,
  capacity: true,
  gatewayApi: true,
  store: true,
};

/**
 * Runs an operator in a simulated cluster with faults, once for each seed, and returns a report for each. At the first seed that
 * violates a check, it rejects with a CodedError 'violation'. The message has the faults that matter, the writes to the object
 * and the last events; the cause is the seed's report.
 *
 * @example
 * await simulate(startOperator, {
 *   seeds: 100,
 *   async scenario({ apply, always }) {
 *     always('one job', (state) => state.list(jobs).length <= 1);
 *     await apply(backup);
 *   },
 * });
 */
export async function simulate(operator: Operator, options: SimulateOptions = {}): Promise<readonly SeedReport[]> {
  refuseUnknownOptions('simulate', options, optionNames);
  refuseUnknownOptions('simulate: cluster', options.cluster ?? {}, clusterOptionNames);
  const problem = problemOf(operator, options);
  if (problem) throw new CodedError('bad-options', `simulate: ${problem}`);
  const { checks = [], serviceAccount = '' } = options;
  const use = checks.includes('permissions-used')
    ? createPermissionUse(parseServiceAccount(serviceAccount))
    : undefined;
  const reports: SeedReport[] = [];
  for (const seed of listSeeds(options.seeds)) {
    const judge = createSeedJudge(seed, options, checks, operator);
    const run = await judge.run(options);
    if (run.report.violation)
      throw new CodedError('violation', await explainSeed(run, judge, options), { cause: run.report });
    use?.add(run.state, run.log);
    reports.push(run.report);
  }
  const [unused] = section('no seed has used these permissions', use?.unused() ?? []);
  if (unused) throw new CodedError('violation', `the operator violates "permissions-used": ${unused}`);
  return reports;
}

function problemOf(operator: Operator, options: SimulateOptions): string | undefined {
  if (typeof operator !== 'function') return 'the first argument must be a function that starts the operator.';
  const unknown = options.faults?.find((name) => !faultNames.includes(name));
  if (unknown !== undefined) return `there is no fault '${unknown}'. Choose from ${faultNames.join(', ')}.`;
  const check = options.checks?.find((name) => !optionalChecks.includes(name));
  if (check !== undefined) return `there is no optional check '${check}'. Choose from ${optionalChecks.join(', ')}.`;
  if (options.checks?.includes('permissions-used') && !options.serviceAccount)
    return "the check 'permissions-used' needs the option serviceAccount.";
  const isDuration = (ms = 0): boolean => Number.isFinite(ms) && ms >= 0;
  const wrong = (['faultsMs', 'quietMs', 'settleMs'] as const).find((name) => !isDuration(options[name]));
  return wrong && `${wrong} must be a number of milliseconds, not ${options[wrong]}.`;
}
