import { matchConditionsBudget } from '@trireme/cel';
import { type CompiledExpression, createExpressionScope, type ExpressionScope } from '@trireme/kinds';
import type { MatchCondition } from '@trireme/schema/types/admissionregistration/v1';
import type { NamedExpression } from './evaluate-expressions.ts';
import { BudgetExceeded, type Evaluate } from './evaluator.ts';
import type { RequestData } from './request-data.ts';

/** Compiles the match conditions of a webhook, or those of a policy in its scope. */
export function compileConditions(
  conditions: readonly MatchCondition[] = [],
  scope: ExpressionScope = createExpressionScope(),
): readonly CompiledExpression[] {
  return conditions.map(({ expression }) => scope.compile(expression, { returns: ['bool'] }));
}

/** 'failed' if a condition has an error and none is false. The failurePolicy then decides. */
export type ConditionResult =
  | { readonly type: 'matches' }
  | { readonly type: 'excluded' }
  | { readonly type: 'failed'; readonly errors: readonly string[] };

const matches: ConditionResult = { type: 'matches' };

export async function evaluateConditions(
  evaluate: Evaluate,
  conditions: readonly CompiledExpression[],
  data: RequestData,
  variables: readonly NamedExpression[] = [],
): Promise<ConditionResult> {
  if (conditions.length === 0) return matches;
  try {
    const { outcomes } = await evaluate({ expressions: conditions, variables, budget: matchConditionsBudget }, data);
    if (outcomes.some((outcome) => outcome && 'value' in outcome && outcome.value === false))
      return { type: 'excluded' };
    const errors = outcomes.flatMap((outcome) => (outcome && 'error' in outcome ? [outcome.error] : []));
    return errors.length === 0 ? matches : { type: 'failed', errors };
  } catch (error) {
    if (!(error instanceof BudgetExceeded)) throw error;
    return { type: 'failed', errors: [error.message] };
  }
}

/** Several errors as upstream's aggregate prints them. */
export function joinErrors(errors: readonly string[]): string {
  const different = [...new Set(errors)];
  return different.length === 1 ? different.join() : `[${different.join(', ')}]`;
}
