import { countSteps } from '@trireme/base';

/** Ends an evaluation that costs too much. Errors inside of expressions are `Failure` values instead. */
export class CostLimitExceeded extends Error {
  override readonly message = 'operation cancelled: actual cost limit exceeded';
}

const maxWork = 20_000_000;
let work = 0;
let counted: Set<string> | undefined;

/**
 * Counts items or characters that a single function visits. Costs are those of upstream and count a function as a
 * whole, but short expressions can build values with billions of repeated parts. Evaluation is synchronous, so one
 * counter is enough.
 */
export function countWork(steps: number): void {
  countSteps(steps);
  work += steps;
  if (work > maxWork) throw new CostLimitExceeded();
}

/** For work whose result is cached. It counts once in an evaluation, so the outcome does not depend on the state of the cache. */
export function countWorkOnce(key: string, steps: number): void {
  counted ??= new Set();
  if (counted.has(key)) return;
  counted.add(key);
  work += steps;
  countWork(0);
}

/** Runs an evaluation with a count of its own. */
export function withWorkLimit<T>(run: () => T): T {
  const [before, countedBefore] = [work, counted];
  work = 0;
  counted = undefined;
  try {
    return run();
  } finally {
    work = before;
    counted = countedBefore;
  }
}
