import { runtimeCostBudget } from '@trireme/cel';
import { type CompiledExpression, createExpressionScope } from '@trireme/kinds';
import type { ValidatingAdmissionPolicy, Validation } from '@trireme/schema/types/admissionregistration/v1';
import { type ExpressionError, errorsOf, type NamedExpression, type Outcome } from './evaluate-expressions.ts';
import { BudgetExceeded, type Evaluate } from './evaluator.ts';
import { compileConditions, evaluateConditions } from './match-conditions.ts';
import type { RequestData } from './request-data.ts';

/** The expressions of a ValidatingAdmissionPolicy. */
export interface ValidatingExpressions {
  readonly variables: readonly NamedExpression[];
  readonly conditions: readonly CompiledExpression[];
  readonly validations: readonly (Validation & { readonly compiled: CompiledExpression })[];
  /** One for each validation. */
  readonly messages: readonly (CompiledExpression | undefined)[];
  readonly annotations: readonly { readonly key: string; readonly compiled: CompiledExpression }[];
}

export function compileValidating({ spec }: ValidatingAdmissionPolicy): ValidatingExpressions {
  const scope = createExpressionScope({ hasParams: spec.paramKind !== undefined, hasVariables: true });
  const { validations = [], auditAnnotations = [], variables = [] } = spec;
  return {
    variables: variables.map(({ name, expression }) => ({ name, compiled: scope.addVariable(name, expression) })),
    conditions: compileConditions(spec.matchConditions, scope),
    validations: validations.map((each) => ({
      ...each,
      compiled: scope.compile(each.expression, { returns: ['bool'] }),
    })),
    messages: validations.map(({ messageExpression }) =>
      messageExpression ? scope.compile(messageExpression, { returns: ['string'], hasAuthorizer: false }) : undefined,
    ),
    annotations: auditAnnotations.map(({ key, valueExpression }) => ({
      key,
      compiled: scope.compile(valueExpression, { returns: ['string', 'null'] }),
    })),
  };
}

/** A validation that refuses the object. */
export interface Objection extends Pick<ExpressionError, 'errorType'> {
  /** The position of the validation. */
  readonly index: number;
  readonly message: string;
  readonly reason: string;
}

export interface ValidatingResult {
  readonly objections: readonly Objection[];
  readonly annotations: readonly { readonly key: string; readonly value: string }[];
  /** Errors of annotations, which refuse the request whatever the actions of the binding are. */
  readonly annotationErrors: readonly ExpressionError[];
  /** Errors of conditions and validations that have no effect because of the failurePolicy. */
  readonly ignoredErrors: readonly ExpressionError[];
}

const nothing: ValidatingResult = { objections: [], annotations: [], annotationErrors: [], ignoredErrors: [] };

/** Evaluates a policy for one request and one parameter object. With `ignoresErrors`, expressions with errors have no effect. */
export async function validateWith(
  evaluate: Evaluate,
  policy: ValidatingExpressions,
  data: RequestData,
  ignoresErrors: boolean,
): Promise<ValidatingResult> {
  const failed = (error: ExpressionError): ValidatingResult =>
    ignoresErrors ? { ...nothing, ignoredErrors: [error] } : { ...nothing, objections: [objectionOf(error, 0)] };
  const matched = await evaluateConditions(evaluate, policy.conditions, data, policy.variables);
  if (matched.type === 'excluded') return nothing;
  if (matched.type === 'failed') return failed(matched);
  try {
    const found = await findObjections(evaluate, policy, data, ignoresErrors);
    return { ...(await annotate(evaluate, policy, data, ignoresErrors)), ...found };
  } catch (error) {
    if (!(error instanceof BudgetExceeded)) throw error;
    return failed({ error: error.message, errorType: 'out_of_budget' });
  }
}

async function findObjections(
  evaluate: Evaluate,
  policy: ValidatingExpressions,
  data: RequestData,
  ignoresErrors: boolean,
): Promise<Pick<ValidatingResult, 'objections' | 'ignoredErrors'>> {
  const { validations, messages, variables } = policy;
  const expressions = validations.map((validation) => validation.compiled);
  const { outcomes, remainingBudget } = await evaluate({ expressions, variables, budget: runtimeCostBudget }, data);
  const objecting = outcomes.map((outcome) => !outcome || 'error' in outcome || outcome.value !== true);
  if (!objecting.includes(true)) return { objections: [], ignoredErrors: [] };
  const wanted = messages.map((message, i) => (objecting[i] ? message : undefined));
  const { outcomes: texts } = await evaluate({ expressions: wanted, variables, budget: remainingBudget }, data);
  const objections = validations.flatMap((validation, index): readonly Objection[] => {
    const outcome = outcomes[index];
    if (!objecting[index]) return [];
    if (outcome && 'error' in outcome) return ignoresErrors ? [] : [objectionOf(outcome, index)];
    return [{ index, message: messageOf(validation, texts[index]), reason: validation.reason ?? '' }];
  });
  return { objections, ignoredErrors: ignoresErrors ? errorsOf(outcomes) : [] };
}

function objectionOf({ error, errorType }: ExpressionError, index: number): Objection {
  return { index, message: error, reason: '', errorType };
}

const longestMessage = 5 * 1024;

/** The evaluated message. If it is not usable: the fixed one, or the expression. */
function messageOf({ message = '', expression }: Validation, evaluated: Outcome | undefined): string {
  const value = evaluated && 'value' in evaluated ? evaluated.value : undefined;
  const text = typeof value === 'string' ? value.trim() : '';
  if (text !== '' && text.length <= longestMessage && !text.includes('\n')) return text;
  return message.trim() || `failed expression: ${expression.trim()}`;
}

async function annotate(
  evaluate: Evaluate,
  { annotations, variables }: ValidatingExpressions,
  data: RequestData,
  ignoresErrors: boolean,
): Promise<Pick<ValidatingResult, 'annotations' | 'annotationErrors'>> {
  if (annotations.length === 0) return { annotations: [], annotationErrors: [] };
  const expressions = annotations.map((annotation) => annotation.compiled);
  const { outcomes } = await evaluate({ expressions, variables, budget: runtimeCostBudget }, data);
  return {
    annotations: annotations.flatMap(({ key }, i) => {
      const value = textOf(outcomes[i]);
      return value === '' ? [] : [{ key, value }];
    }),
    annotationErrors: ignoresErrors ? [] : errorsOf(outcomes),
  };
}

function textOf(outcome: Outcome | undefined): string {
  const value = outcome && 'value' in outcome ? outcome.value : undefined;
  return typeof value === 'string' ? value.trim() : '';
}
