import { matchConditionsBudget } from '@trireme/cel';
import { type CompiledExpression, createExpressionScope, type ExpressionScope } from '@trireme/kinds';
import type { MatchCondition } from '@trireme/schema/types/admissionregistration/v1';
import { type ExpressionError, errorsOf, type NamedExpression } from './evaluate-expressions.ts';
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
  | ({ readonly type: 'failed' } & ExpressionError);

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
    const errors = errorsOf(outcomes);
    return errors[0] ? { type: 'failed', error: joinErrors(errors), errorType: errors[0].errorType } : matches;
  } catch (error) {
    if (!(error instanceof BudgetExceeded)) throw error;
    return { type: 'failed', error: error.message, errorType: 'out_of_budget' };
  }
}

/** Several errors as upstream's aggregate prints them. */
function joinErrors(errors: readonly ExpressionError[]): string {
  const different = [...new Set(errors.map(({ error }) => error))];
  return different.length === 1 ? different.join() : `[${different.join(', ')}]`;
}
