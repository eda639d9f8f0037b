import { optionalOf } from '../check/type-relations.ts';
import type { CelType } from '../types/cel-type.ts';
import { readJson } from '../values/read-json.ts';
import { Failure, noSuchOverload, Optional, type Value } from '../values/value.ts';
import { CostLimitExceeded, withWorkLimit } from '../values/work-limit.ts';
import { Frame, perCallLimit } from './frame.ts';
import type { Plan } from './plan.ts';

/** The greatest cost of all validation rules of one object together. */
export const runtimeCostBudget = 10_000_000;
/** The greatest cost of all match conditions of a webhook or a policy binding for one request. */
export const matchConditionsBudget = 2_500_000;

export interface EvaluationError {
  /** 'cost-limit' if the evaluation was ended because of its cost. 'no-overload' if a call got arguments of wrong types. */
  readonly reason: 'failed' | 'cost-limit' | 'no-overload';
  readonly message: string;
}

/** The cost is also known if the evaluation failed. */
export type Evaluation = { readonly cost: number } & ({ readonly value: Value } | { readonly error: EvaluationError });

export function evaluate(
  { run, variables: names }: Plan,
  types: ReadonlyMap<string, CelType>,
  variables: Readonly<Record<string, unknown>>,
  costLimit = perCallLimit,
): Evaluation {
  const frame = new Frame(costLimit);
  try {
    const value = withWorkLimit(() => {
      for (const name of names) frame.slots.push(readVariable(name, variables[name], types.get(name) as CelType));
      return run(frame);
    });
    const { cost } = frame;
    if (!(value instanceof Failure)) return { cost, value };
    return { cost, error: { reason: value === noSuchOverload ? 'no-overload' : 'failed', message: value.message } };
  } catch (error) {
    if (!(error instanceof CostLimitExceeded)) throw error;
    return { cost: frame.cost, error: { reason: 'cost-limit', message: error.message } };
  }
}

/** A variable of an optional type has no value if it is undefined. */
function readVariable(name: string, json: unknown, type: CelType): Value {
  const inner = optionalOf(type);
  if (inner && !(json instanceof Optional))
    return json === undefined ? Optional.none : new Optional(readJson(json, inner));
  return json === undefined ? new Failure(`no such attribute(s): ${name}`) : readJson(json, type);
}
