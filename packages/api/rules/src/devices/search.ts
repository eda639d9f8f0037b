import type { ResourceClaim } from '@trireme/schema/types/resource/v1';
import type { Candidate, Demand, Option } from './demands.ts';
import type { PoolDevice } from './inventory.ts';
import { exceededCapacity, exceededCounter, type Usage } from './usage.ts';

/** A device for a request. */
export interface Choice {
  readonly claim: ResourceClaim;
  readonly option: Option;
  readonly candidate: Candidate;
}

export type SearchFailure =
  | { readonly type: 'none' }
  /** The search reached its limit of steps, so a solution may exist. */
  | { readonly type: 'gave-up' }
  | { readonly type: 'error'; readonly message: string };

type Result = { readonly type: 'found'; readonly choices: readonly Choice[] } | SearchFailure;

/** The most devices of one claim. */
const maxDevices = 32;
const none: Result = { type: 'none' };

/**
 * Finds the first choice of devices that satisfies all demands, by backtracking in the order of demands, options and candidates.
 * A step is one look at a candidate.
 */
export function search(demands: readonly Demand[], usage: Usage, maxSteps: number): Result {
  // Without this check, the search would try every choice for the earlier demands before it fails.
  const hopeless = demands.find(({ options }) => options.every(({ count, candidates }) => candidates.length < count));
  if (hopeless) return shortage(hopeless.options.flatMap(({ candidates }) => candidates));
  const kinds = kindsOf(demands);
  const choices: Choice[] = [];
  let steps = 0;

  const satisfy = (at: number): Result => {
    const demand = demands[at];
    if (!demand) return { type: 'found', choices };
    const room = maxDevices - choices.filter(({ claim }) => claim === demand.claim).length;
    for (const option of demand.options) {
      if (option.count > room && option.count <= option.candidates.length) continue;
      const result = choose(at, demand.claim, option, option.count, 0);
      if (result !== none) return result;
    }
    return none;
  };

  /** Chooses `missing` more devices, out of the candidates that begin at `from`. */
  const choose = (at: number, claim: ResourceClaim, option: Option, missing: number, from: number): Result => {
    if (missing === 0) return satisfy(at + 1);
    const { candidates } = option;
    if (candidates.length - from < missing) return shortage(candidates);
    const failedKinds = new Set<string | undefined>();
    for (let i = from; i <= candidates.length - missing; i++) {
      const candidate = candidates[i] as Candidate;
      if (++steps > maxSteps) return { type: 'gave-up' };
      if (candidate.error) return { type: 'error', message: candidate.error };
      const [choice, kind] = [{ claim, option, candidate }, kinds.get(candidate.device)];
      if (failedKinds.has(kind) || !fits(choice, choices, usage)) continue;
      choices.push(choice);
      const result = choose(at, claim, option, missing - 1, i + 1);
      if (result !== none) return result;
      choices.pop();
      failedKinds.add(kind);
    }
    return none;
  };

  return satisfy(0);
}

function shortage(candidates: readonly Candidate[]): Result {
  const message = candidates.find(({ error }) => error)?.error;
  return message ? { type: 'error', message } : none;
}

/**
 * Two free devices of one kind can swap places in any solution, so the search tries only one of them in each place. This keeps
 * it short on a node with many equal devices and too few for all claims.
 */
function kindsOf(demands: readonly Demand[]): ReadonlyMap<PoolDevice, string> {
  const kinds = new Map<PoolDevice, string>();
  for (const [i, { request, candidates }] of demands.flatMap(({ options }) => options).entries()) {
    for (const { device, share, values, error } of candidates) {
      const isUnique = share || error || device.counters.size > 0 || request.adminAccess;
      kinds.set(device, `${kinds.get(device) ?? ''}${JSON.stringify([i, isUnique ? device.id : values])}`);
    }
  }
  return kinds;
}

/** Whether a choice agrees with the earlier choices. Its candidate is known to agree with the other claims of the cluster. */
function fits({ claim, option, candidate }: Choice, earlier: readonly Choice[], usage: Usage): boolean {
  const { pool, device, share, values } = candidate;
  const same = earlier.filter((other) => other.candidate.device === device);
  if (!share && same.some((other) => other.claim === claim)) return false;
  const isAllowed = option.constraints.every((constraint, i) =>
    earlier.every((other) => {
      const value = other.claim === claim && other.candidate.values[other.option.constraints.indexOf(constraint)];
      return !value || (value === values[i]) === (constraint.matchAttribute !== undefined);
    }),
  );
  if (!isAllowed || option.request.adminAccess) return isAllowed;
  const takes = (other: Choice): boolean => !other.option.request.adminAccess;
  const shares = [...(usage.get(device.id) ?? []), ...same.filter(takes).map((other) => other.candidate)];
  if (shares.length > 0) return !!share && !exceededCapacity(device, [share, ...shares.map((each) => each.share)]);
  const isUsed = (id: string) =>
    usage.has(id) || earlier.some((each) => each.candidate.device.id === id && takes(each));
  return !exceededCounter(pool, device, isUsed);
}
