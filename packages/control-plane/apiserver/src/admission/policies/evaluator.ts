import { withinSteps } from '@trireme/base';
import { type CompiledExpression, createExpressionScope, type ExpressionSource } from '@trireme/kinds';
import { type Attributes, type Authorizer, noOpinion, type Verdict } from '../../authz/authorizer.ts';
import { mostStepsOnLoop } from '../../registry/check-object.ts';
import { type ExpressionGroup, evaluateExpressions, type Outcomes } from './evaluate-expressions.ts';
import { inputsOf, type RequestData } from './request-data.ts';

/** Evaluates expressions of admission. Rejects with BudgetExceeded. */
export type Evaluate = (group: ExpressionGroup, data: RequestData) => Promise<Outcomes>;

/** All expressions of a group together cost too much. */
export class BudgetExceeded extends Error {
  override readonly name = 'BudgetExceeded';

  constructor() {
    super('validation failed due to running out of cost budget, no further validation rules will be run');
  }
}

/** An evaluation as plain data, which another thread can receive. */
export interface EvaluationMessage {
  readonly expressions: readonly (ExpressionSource | undefined)[];
  readonly variables: readonly (ExpressionSource & { readonly name: string })[];
  readonly budget: number;
  readonly data: RequestData;
  /** The authorizer's answers so far, by the JSON of the question. */
  readonly verdicts: ReadonlyMap<string, Verdict>;
}

/** The outcomes are valid only if the expressions had no open question for the authorizer. */
export interface EvaluationAnswer extends Outcomes {
  readonly questions: readonly Attributes[];
}

/** Answers an evaluation in another thread, with `answerEvaluation`. */
export type EvaluateElsewhere = (message: EvaluationMessage) => Promise<EvaluationAnswer>;

export interface EvaluatorDeps {
  readonly authorizer: Authorizer;
  readonly pause: () => Promise<void>;
  readonly elsewhere: EvaluateElsewhere | undefined;
}

/**
 * Expressions are synchronous, and an authorizer may have to ask another server. So they are evaluated again when its answers are
 * there. An evaluation that would hold up the event loop starts again in another thread.
 */
export function createEvaluator({ authorizer, pause, elsewhere }: EvaluatorDeps): Evaluate {
  return async (group, data) => {
    const verdicts = new Map<string, Verdict>();
    const here = (): EvaluationAnswer => evaluateWith(group, data, verdicts);
    for (;;) {
      await pause();
      const answer = elsewhere
        ? (withinSteps(mostStepsOnLoop, here) ?? (await elsewhere(messageOf(group, data, verdicts))))
        : here();
      if (answer.questions.length === 0) {
        if (answer.remainingBudget < 0) throw new BudgetExceeded();
        return answer;
      }
      const ask = async (question: Attributes) =>
        verdicts.set(JSON.stringify(question), await authorizer.authorize(question));
      await Promise.all(answer.questions.map(ask));
    }
  };
}

function evaluateWith(
  group: ExpressionGroup,
  data: RequestData,
  verdicts: ReadonlyMap<string, Verdict>,
): EvaluationAnswer {
  const open = new Map<string, Attributes>();
  const ask = (question: Attributes): Verdict => {
    const key = JSON.stringify(question);
    const verdict = verdicts.get(key);
    if (!verdict) open.set(key, question);
    return verdict ?? noOpinion;
  };
  const outcomes = evaluateExpressions(group, inputsOf(data, ask));
  return { ...outcomes, questions: [...open.values()] };
}

function messageOf(
  { expressions, variables, budget }: ExpressionGroup,
  data: RequestData,
  verdicts: ReadonlyMap<string, Verdict>,
): EvaluationMessage {
  const sourceOf = ({ source, use, scope }: CompiledExpression): ExpressionSource => ({ source, use, scope });
  return {
    expressions: expressions.map((expression) => expression && sourceOf(expression)),
    variables: variables.map(({ name, compiled }) => ({ name, ...sourceOf(compiled) })),
    budget,
    data,
    verdicts,
  };
}

/** Compiles and evaluates the expressions of a message. */
export function answerEvaluation({
  expressions,
  variables,
  budget,
  data,
  verdicts,
}: EvaluationMessage): EvaluationAnswer {
  const scope = createExpressionScope(expressions.find(Boolean)?.scope);
  const group = {
    variables: variables.map(({ name, source }) => ({ name, compiled: scope.addVariable(name, source) })),
    expressions: expressions.map((expression) => expression && scope.compile(expression.source, expression.use)),
    budget,
  };
  return evaluateWith(group, data, verdicts);
}
