import { type FieldPath, fieldErrors, goQuote, qualifiedNameErrors } from '@trireme/api-machinery';
import { isRepeatedAt } from '@trireme/base';
import type {
  JobSpec,
  PodFailurePolicyOnExitCodesRequirement,
  PodFailurePolicyOnPodConditionsPattern,
  PodFailurePolicyRule,
  SuccessPolicyRule,
} from '@trireme/schema/types/batch/v1';
import { type Findings, mustFit, mustHaveAtMost, mustNotBeNegative } from '../../field-rules.ts';
import { countIndexes, parseIndexes } from './completion-indexes.ts';

const maxRules = 20;
const maxConditions = 20;
const maxExitCodes = 255;
const maxIndexesBytes = 64 * 1024;

/** As `mustBeOneOf`, with upstream's list of the valid values for an absent field. */
function* mustBeChosen(path: FieldPath, value: string | undefined, supported: readonly string[]): Findings {
  if (!value) yield fieldErrors.required(path, `valid values: [${supported.map(goQuote).join(' ')}]`);
  else if (!supported.includes(value)) yield fieldErrors.notSupported(path, value, supported);
}

function* validateExitCodes(
  { containerName, operator, values }: PodFailurePolicyOnExitCodesRequirement,
  containerNames: readonly string[],
  path: FieldPath,
): Findings {
  yield* mustBeChosen(path.child('operator'), operator, ['In', 'NotIn']);
  if (containerName !== undefined && !containerNames.includes(containerName)) {
    const message = 'must be one of the container or initContainer names in the pod template';
    yield fieldErrors.invalid(path.child('containerName'), containerName, message);
  }
  const valuesPath = path.child('values');
  if (values.length === 0) yield fieldErrors.invalid(valuesPath, values, 'at least one value is required');
  yield* mustHaveAtMost(valuesPath, values, maxExitCodes);
  for (const [i, value] of values.entries()) {
    if (operator === 'In' && value === 0) {
      yield fieldErrors.invalid(valuesPath.index(i), value, 'must not be 0 for the In operator');
    }
    if (isRepeatedAt(values, i)) yield fieldErrors.duplicate(valuesPath.index(i), value);
  }
  if (values.some((value, i) => (values[i - 1] ?? value) > value)) {
    yield fieldErrors.invalid(valuesPath, values, 'must be ordered');
  }
}

function* validateConditions(patterns: readonly PodFailurePolicyOnPodConditionsPattern[], path: FieldPath): Findings {
  yield* mustHaveAtMost(path, patterns, maxConditions);
  for (const [i, { type, status }] of patterns.entries()) {
    yield* mustFit(qualifiedNameErrors, path.index(i).child('type'), type);
    yield* mustBeChosen(path.index(i).child('status'), status, ['False', 'True', 'Unknown']);
  }
}

function* validateFailureRule(
  { action, onExitCodes, onPodConditions = [] }: PodFailurePolicyRule,
  spec: JobSpec,
  path: FieldPath,
): Findings {
  if (action === 'FailIndex' && spec.backoffLimitPerIndex === undefined) {
    yield fieldErrors.invalid(path.child('action'), action, 'requires the backoffLimitPerIndex to be set');
  }
  yield* mustBeChosen(path.child('action'), action, ['Count', 'FailIndex', 'FailJob', 'Ignore']);
  if (onExitCodes) {
    const { containers = [], initContainers = [] } = spec.template.spec ?? {};
    const names = [...containers, ...initContainers].map(({ name }) => name);
    yield* validateExitCodes(onExitCodes, names, path.child('onExitCodes'));
  }
  yield* validateConditions(onPodConditions, path.child('onPodConditions'));
  const message = onExitCodes
    ? 'specifying both OnExitCodes and OnPodConditions is not supported'
    : 'specifying one of OnExitCodes and OnPodConditions is required';
  if ((onExitCodes !== undefined) === onPodConditions.length > 0) yield fieldErrors.invalid(path, undefined, message);
}

export function* validateFailurePolicy(spec: JobSpec, path: FieldPath): Findings {
  const rules = spec.podFailurePolicy?.rules ?? [];
  yield* mustHaveAtMost(path.child('rules'), rules, maxRules);
  for (const [i, rule] of rules.entries()) yield* validateFailureRule(rule, spec, path.child('rules').index(i));
}

function* validateSuccessRule(
  { succeededCount, succeededIndexes }: SuccessPolicyRule,
  completions: number,
  path: FieldPath,
): Findings {
  if (succeededCount === undefined && succeededIndexes === undefined) {
    yield fieldErrors.required(path, 'at least one of succeededCount or succeededIndexes must be specified');
  }
  let indexes = 0;
  if (succeededIndexes !== undefined) {
    const field = path.child('succeededIndexes');
    if (succeededIndexes.length > maxIndexesBytes) yield fieldErrors.tooLong(field, maxIndexesBytes);
    const parsed = parseIndexes(succeededIndexes, completions);
    if ('error' in parsed) {
      yield fieldErrors.invalid(field, succeededIndexes, `error parsing succeededIndexes: ${parsed.error}`);
    } else indexes = countIndexes(parsed.ranges);
  }
  if (succeededCount === undefined) return;
  const field = path.child('succeededCount');
  yield* mustNotBeNegative(field, succeededCount);
  if (succeededCount > completions) {
    const message = `must be less than or equal to ${completions} (the number of specified completions)`;
    yield fieldErrors.invalid(field, succeededCount, message);
  }
  if (succeededIndexes !== undefined && succeededCount > indexes) {
    const message = `must be less than or equal to ${indexes} (the number of indexes in the specified succeededIndexes field)`;
    yield fieldErrors.invalid(field, succeededCount, message);
  }
}

export function* validateSuccessPolicy(spec: JobSpec, path: FieldPath): Findings {
  const rules = spec.successPolicy?.rules ?? [];
  const rulesPath = path.child('rules');
  if (rules.length === 0) {
    yield fieldErrors.required(rulesPath, 'at least one rules must be specified when the successPolicy is specified');
  }
  yield* mustHaveAtMost(rulesPath, rules, maxRules);
  for (const [i, rule] of rules.entries()) {
    yield* validateSuccessRule(rule, spec.completions ?? 0, rulesPath.index(i));
  }
}
