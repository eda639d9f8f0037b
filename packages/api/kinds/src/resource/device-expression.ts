import { type FieldPath, fieldErrors } from '@trireme/api-machinery';
import { compileSelector } from '@trireme/rules/devices';
import type { Findings } from '../field-rules.ts';

const maxExpressionBytes = 10 * 1024;
const maxCost = 1_000_000;

/** Checks an expression that selects devices. */
export function* validateExpression(expression: string, path: FieldPath): Findings {
  if (expression.length > maxExpressionBytes) {
    yield fieldErrors.tooLong(path, maxExpressionBytes);
    return;
  }
  const program = compileSelector(expression);
  if ('error' in program) yield fieldErrors.invalid(path, expression, `compilation failed: ${program.error}`);
  else if (program.typeName !== 'bool' && program.typeName !== 'any') {
    const message = `must evaluate to bool or the unknown type, not ${program.typeName}`;
    yield fieldErrors.invalid(path, expression, message);
  } else if (program.estimateCost().max > maxCost) {
    yield fieldErrors.forbidden(path, 'too complex, exceeds cost limit');
  }
}
