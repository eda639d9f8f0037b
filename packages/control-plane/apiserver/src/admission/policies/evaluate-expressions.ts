import { goQuote } from '@trireme/api-machinery';
import type { JsonValue } from '@trireme/base';
import { type Evaluation, Failure, lazyFields, misplacedPatchType, toJson, type Value } from '@trireme/cel';
import type { CompiledExpression } from '@trireme/kinds';

/** A variable of a policy. */
export interface NamedExpression {
  readonly name: string;
  readonly compiled: CompiledExpression;
}

/** Expressions that share a budget. Variables are evaluated on their first use, once for the group. */
export interface ExpressionGroup {
  readonly expressions: readonly (CompiledExpression | undefined)[];
  readonly variables: readonly NamedExpression[];
  readonly budget: number;
}

/** `error` is in upstream's words. `errorType` is the label of upstream's metrics; absent: 'invalid_error'. */
export interface ExpressionError {
  readonly error: string;
  readonly errorType?: 'compile_error' | 'out_of_budget' | undefined;
}

/** Plain data. */
export type Outcome = ({ readonly value: JsonValue } | ExpressionError) & {
  /** Describes an object of a mutation whose type does not fit its place. */
  readonly misplaced?: string | undefined;
};

export interface Outcomes {
  /** One for each expression. Undefined for an absent expression. */
  readonly outcomes: readonly (Outcome | undefined)[];
  /** Negative if the group costs too much. The later expressions then have no outcome. */
  readonly remainingBudget: number;
}

type Inputs = Readonly<Record<string, unknown>>;

/** `inputs`: the values that expressions can use, by name. */
export function evaluateExpressions({ expressions, variables, budget }: ExpressionGroup, inputs: Inputs): Outcomes {
  let remainingBudget = budget;
  const spend = (cost: number): void => {
    remainingBudget -= cost;
  };
  const all: Record<string, unknown> = { ...inputs };
  all.variables = lazyFields(
    Object.fromEntries(variables.map((variable) => [variable.name, () => evaluateVariable(variable, all, spend)])),
  );
  const outcomes = expressions.map((expression): Outcome | undefined => {
    if (!expression || remainingBudget < 0) return undefined;
    if ('error' in expression) return { error: `compilation error: ${expression.error}`, errorType: 'compile_error' };
    const result = expression.program.evaluate(all);
    spend(result.cost);
    if ('error' in result)
      return { error: `expression '${expression.source}' resulted in error: ${result.error.message}` };
    if (remainingBudget < 0) return undefined;
    if (expression.use.hasPatchTypes) return mutationOf(result.value);
    // Other expressions are of use only if they give a boolean or a string.
    return { value: typeof result.value === 'boolean' || typeof result.value === 'string' ? result.value : null };
  });
  return { outcomes, remainingBudget };
}

export function errorsOf(outcomes: Outcomes['outcomes']): readonly ExpressionError[] {
  return outcomes.flatMap((outcome) => (outcome && 'error' in outcome ? [outcome] : []));
}

function mutationOf(value: Value): Outcome {
  const misplaced = misplacedPatchType(value);
  const json = toJson(value);
  return json instanceof Failure ? { error: json.message, misplaced } : { value: json, misplaced };
}

function evaluateVariable(
  { name, compiled }: NamedExpression,
  inputs: Inputs,
  spend: (cost: number) => void,
): Evaluation {
  const failed = (what: string, reason: string): Evaluation => ({
    cost: 0,
    error: { reason: 'failed', message: `composited variable ${goQuote(name)} fails to ${what}: ${reason}` },
  });
  if ('error' in compiled) return failed('compile', compiled.error);
  const result = compiled.program.evaluate(inputs);
  spend(result.cost);
  return 'error' in result ? failed('evaluate', result.error.message) : result;
}
