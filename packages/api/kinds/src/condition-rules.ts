import { type FieldPath, fieldErrors, qualifiedNameErrors } from '@trireme/api-machinery';
import { isRepeatedAt } from '@trireme/base';
import type { Condition } from '@trireme/schema/types/meta/v1';
import { type Findings, mustBeOneOfIfSet, mustFit } from './field-rules.ts';

const maxReasonBytes = 1024;
const maxMessageBytes = 32 * 1024;
const reasonForm = '[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?';
const reasonMessage = `a condition reason must start with alphabetic character, optionally followed by a string of alphanumeric characters or '_,:', and must end with an alphanumeric character or '_' (e.g. 'my_name',  or 'MY_NAME',  or 'MyName',  or 'ReasonA,ReasonB',  or 'ReasonA:ReasonB', regex used for validation is '${reasonForm}')`;

function* validateReason(path: FieldPath, reason: string): Findings {
  if (reason === '') {
    yield fieldErrors.required(path);
    return;
  }
  if (!new RegExp(`^${reasonForm}$`).test(reason)) yield fieldErrors.invalid(path, reason, reasonMessage);
  if (reason.length > maxReasonBytes) yield fieldErrors.tooLong(path, maxReasonBytes);
}

/** Checks conditions of the type that all groups share, `meta/v1.Condition`. */
export function* validateConditions(conditions: readonly Condition[], path: FieldPath): Findings {
  const types = conditions.map(({ type }) => type);
  for (const [i, condition] of conditions.entries()) {
    const field = path.index(i);
    if (isRepeatedAt(types, i)) yield fieldErrors.duplicate(field.child('type'), condition.type);
    yield* mustFit(qualifiedNameErrors, field.child('type'), condition.type);
    yield* mustBeOneOfIfSet(field.child('status'), condition.status, ['False', 'True', 'Unknown']);
    if ((condition.observedGeneration ?? 0) < 0) {
      const message = 'must be greater than or equal to zero';
      yield fieldErrors.invalid(field.child('observedGeneration'), condition.observedGeneration, message);
    }
    if (!condition.lastTransitionTime) yield fieldErrors.required(field.child('lastTransitionTime'));
    yield* validateReason(field.child('reason'), condition.reason);
    if (condition.message.length > maxMessageBytes) yield fieldErrors.tooLong(field.child('message'), maxMessageBytes);
  }
}
