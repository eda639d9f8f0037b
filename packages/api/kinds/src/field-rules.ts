import {
  type FieldError,
  type FieldPath,
  fieldErrors,
  nonNegativeMessage,
  type TextRule,
} from '@trireme/api-machinery';

/** The errors that a rule yields. Rules are generators, so that validation reads as a list of rules. */
export type Findings = Iterable<FieldError>;

/** An error for each message of a rule. */
export function* mustFit(rule: TextRule, path: FieldPath, value: string): Findings {
  for (const message of rule(value)) yield fieldErrors.invalid(path, value, message);
}

export function* mustFitIfSet(rule: TextRule, path: FieldPath, value: string | undefined): Findings {
  if (value) yield* mustFit(rule, path, value);
}

/** As `mustFitIfSet`, for fields that are pointers in Go: '' is a value there, not an absent field. */
export function* mustFitIfGiven(rule: TextRule, path: FieldPath, value: string | undefined): Findings {
  if (value !== undefined && value !== null) yield* mustFit(rule, path, value);
}

/** The field is required and must pass the rule. */
export function* mustBeSetAndFit(rule: TextRule, path: FieldPath, value: string | undefined): Findings {
  if (value) yield* mustFit(rule, path, value);
  else yield fieldErrors.required(path);
}

export function* mustBeSet(path: FieldPath, value: unknown, detail = ''): Findings {
  if (value === undefined || value === null || value === '') yield fieldErrors.required(path, detail);
}

/** The field is required and must have one of the supported values. */
export function* mustBeOneOf(path: FieldPath, value: string | undefined, supported: readonly string[]): Findings {
  if (!value) yield fieldErrors.required(path);
  else yield* mustBeOneOfIfSet(path, value, supported);
}

export function* mustBeOneOfIfSet(path: FieldPath, value: string | undefined, supported: readonly string[]): Findings {
  if (value !== undefined && !supported.includes(value)) yield fieldErrors.notSupported(path, value, supported);
}

export function rangeMessage(min: number, max: number): string {
  return `must be between ${min} and ${max}, inclusive`;
}

export function* mustBeBetween(path: FieldPath, value: number | undefined, min: number, max: number): Findings {
  if (value !== undefined && (value < min || value > max)) {
    yield fieldErrors.invalid(path, value, rangeMessage(min, max));
  }
}

export const maxInt32 = 2 ** 31 - 1;

export function* mustNotBeNegative(path: FieldPath, value: number | undefined): Findings {
  if (value !== undefined && value < 0) yield fieldErrors.invalid(path, value, nonNegativeMessage);
}

/** The value must be a valid user or group id. */
export function* mustBeId(path: FieldPath, value: number | undefined): Findings {
  yield* mustBeBetween(path, value, 0, maxInt32);
}

/** The path must not contain '..'. */
export function* mustNotStepBack(path: FieldPath, target: string): Findings {
  if (target.split('/').includes('..')) yield fieldErrors.invalid(path, target, "must not contain '..'");
}

export function* mustDescend(path: FieldPath, target: string): Findings {
  if (target.startsWith('/')) yield fieldErrors.invalid(path, target, 'must be a relative path');
  yield* mustNotStepBack(path, target);
}

/** As `mustDescend`, and the path must not start with '..': the kubelet uses such names when it updates volumes. */
export function* mustDescendUnreserved(path: FieldPath, target: string): Findings {
  yield* mustDescend(path, target);
  if (target.startsWith('..') && !target.startsWith('../')) {
    yield fieldErrors.invalid(path, target, "must not start with '..'");
  }
}

/** The value must be a port number, or the name of a container's port. */
export function* mustBePort(
  path: FieldPath,
  port: number | string | undefined,
  rules: { readonly number: (port: number) => readonly string[]; readonly name: TextRule },
): Findings {
  const messages = typeof port === 'string' ? rules.name(port) : rules.number(port ?? 0);
  for (const message of messages) yield fieldErrors.invalid(path, port ?? 0, message);
}

/** A list of at most `max` items. */
export function* mustHaveAtMost(path: FieldPath, items: readonly unknown[], max: number): Findings {
  if (items.length > max) yield fieldErrors.tooMany(path, items.length, max);
}
