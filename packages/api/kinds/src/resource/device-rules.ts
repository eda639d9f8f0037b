import { type FieldPath, fieldErrors, labelValueErrors, qualifiedNameErrors } from '@trireme/api-machinery';
import { isJsonObject, isRepeatedAt } from '@trireme/base';
import { compileSelector } from '@trireme/rules/devices';
import { formatJson } from '@trireme/schema';
import type {
  DeviceSelector,
  DeviceTaint,
  DeviceToleration,
  OpaqueDeviceConfiguration,
} from '@trireme/schema/types/resource/v1';
import { type Findings, mustBeOneOf, mustBeOneOfIfSet, mustFit, mustFitIfSet } from '../field-rules.ts';
import { mustBeDriverName } from '../pod-template/validate-storage-volume.ts';
import { validateItems } from './list-rules.ts';

const maxExpressionBytes = 10 * 1024;
const maxCost = 1_000_000;

/** Checks an expression that selects devices. */
function* validateExpression(expression: string, path: FieldPath): Findings {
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

export const maxConfigs = 32;
const maxSelectors = 32;
const maxParameterBytes = 10 * 1024;
const maxConditions = 4;

const taintEffects = ['NoExecute', 'NoSchedule', 'None'];

export function validateSelectors(selectors: readonly DeviceSelector[] | undefined, path: FieldPath): Findings {
  return validateItems(selectors, maxSelectors, path, validateSelector);
}

function* validateSelector({ cel }: DeviceSelector, path: FieldPath): Findings {
  if (cel) yield* validateExpression(cel.expression, path.child('cel', 'expression'));
  else yield fieldErrors.required(path.child('cel'));
}

/** Checks parameters for a driver, which only the driver understands. */
export function* validateConfiguration(
  { opaque }: { readonly opaque?: OpaqueDeviceConfiguration | undefined },
  path: FieldPath,
): Findings {
  const field = path.child('opaque');
  if (!opaque) {
    yield fieldErrors.required(field);
    return;
  }
  yield* mustBeDriverName(field.child('driver'), opaque.driver);
  yield* mustBeJsonObject(field.child('parameters'), opaque.parameters);
}

/** The value must be a JSON object of at most 10 KiB. */
export function* mustBeJsonObject(path: FieldPath, value: unknown): Findings {
  if (value === undefined || value === null) yield fieldErrors.required(path);
  else if (formatJson(value).length > maxParameterBytes) yield fieldErrors.tooLong(path, maxParameterBytes);
  else if (!isJsonObject(value)) yield fieldErrors.invalid(path, '<value omitted>', 'must be a valid JSON object');
}

export function* validateTaint({ key, value, effect }: DeviceTaint, path: FieldPath): Findings {
  yield* mustFit(qualifiedNameErrors, path.child('key'), key);
  yield* mustFitIfSet(labelValueErrors, path.child('value'), value);
  yield* mustBeOneOf(path.child('effect'), effect, taintEffects);
}

export function* validateToleration(toleration: DeviceToleration, path: FieldPath): Findings {
  const { key, operator, value = '', effect } = toleration;
  yield* mustFitIfSet(qualifiedNameErrors, path.child('key'), key);
  if (operator === 'Exists' && value !== '') {
    yield fieldErrors.invalid(path.child('value'), value, 'must be empty for operator `Exists`');
  }
  if (operator === 'Equal') yield* mustFit(labelValueErrors, path.child('value'), value);
  yield* mustBeOneOf(path.child('operator'), operator, ['Equal', 'Exists']);
  if (effect) yield* mustBeOneOfIfSet(path.child('effect'), effect, taintEffects);
}

interface Binding {
  readonly bindingConditions?: readonly string[] | undefined;
  readonly bindingFailureConditions?: readonly string[] | undefined;
}

/** Checks the conditions that a pod waits for before it is bound, and those that end the wait. */
export function* validateBinding(
  { bindingConditions: wanted = [], bindingFailureConditions: failed = [] }: Binding,
  path: FieldPath,
): Findings {
  const [wantedPath, failedPath] = [path.child('bindingConditions'), path.child('bindingFailureConditions')];
  const isName = (name: string, field: FieldPath): Findings => mustFit(qualifiedNameErrors, field, name);
  yield* validateItems(wanted, maxConditions, wantedPath, isName);
  yield* validateItems(failed, maxConditions, failedPath, isName);
  for (const [i, name] of wanted.entries()) {
    if (isRepeatedAt(wanted, i)) yield fieldErrors.duplicate(wantedPath.index(i), name);
  }
  for (const [i, name] of failed.entries()) {
    if (isRepeatedAt(failed, i)) yield fieldErrors.duplicate(failedPath.index(i), name);
    if (!wanted.includes(name)) continue;
    const message = 'bindingFailureConditions must not overlap with bindingConditions';
    yield fieldErrors.invalid(failedPath.index(i), name, message);
  }
  if (wanted.length === 0 && failed.length > 0) {
    const message = 'bindingConditions are required to use bindingFailureConditions';
    yield fieldErrors.invalid(wantedPath, null, message);
  }
  if (failed.length === 0 && wanted.length > 0) {
    const message = 'bindingFailureConditions are required to use bindingConditions';
    yield fieldErrors.invalid(failedPath, null, message);
  }
}
