import { fieldErrors, fieldPath } from '@trireme/api-machinery';
import { isRepeatedAt } from '@trireme/base';
import type { ValidatingAdmissionPolicyBinding } from '@trireme/schema/types/admissionregistration/v1';
import { type Findings, mustBeOneOfIfSet } from '../../field-rules.ts';
import { validateBinding } from '../validate-binding.ts';

export function* validateValidatingBinding({ spec }: ValidatingAdmissionPolicyBinding): Findings {
  yield* validateBinding(spec);
  const path = fieldPath('spec', 'validationActions');
  const { validationActions: actions } = spec;
  for (const [i, action] of actions.entries()) {
    yield* mustBeOneOfIfSet(path.index(i), action, ['Audit', 'Deny', 'Warn']);
    if (isRepeatedAt(actions, i)) yield fieldErrors.duplicate(path.index(i), action);
  }
  if (actions.includes('Deny') && actions.includes('Warn')) {
    const message =
      'must not contain both Deny and Warn (repeating the same validation failure information in the API response and headers serves no purpose)';
    yield fieldErrors.invalid(path, actions, message);
  }
  if (actions.length === 0) yield fieldErrors.required(path, 'at least one validation action is required');
}
