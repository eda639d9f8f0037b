import { countSteps } from '@trireme/base';
import { fixedCosts } from '../cost/cost-factors.ts';
import type { Value } from '../values/value.ts';
import { CostLimitExceeded } from '../values/work-limit.ts';

/** The greatest cost of one evaluation. */
export const perCallLimit = 1_000_000;

/** The state of one evaluation. */
export class Frame {
  /** Variables of the environment, then those of macros. */
  readonly slots: Value[] = [];
  readonly costLimit: number;
  cost = 0;

  constructor(costLimit: number) {
    this.costLimit = costLimit;
  }

  spend(cost: number): void {
    // The cost of an authorization check stands for a wait, and not for work.
    countSteps(cost === fixedCosts.check ? 1 : cost);
    this.cost += cost;
    if (this.cost > this.costLimit) throw new CostLimitExceeded();
  }
}

/** A part of an expression, ready to run. */
export type Step = (frame: Frame) => Value;
