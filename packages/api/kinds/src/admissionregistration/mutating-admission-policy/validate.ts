import { type FieldPath, fieldErrors, fieldPath } from '@trireme/api-machinery';
import type { MutatingAdmissionPolicy, Mutation } from '@trireme/schema/types/admissionregistration/v1';
import { type Findings, mustBeOneOf } from '../../field-rules.ts';
import { validatePolicy } from '../validate-policy.ts';
import { mustNotMutateDeletes } from '../validate-rules.ts';

const fieldOfType = { ApplyConfiguration: 'applyConfiguration', JSONPatch: 'jsonPatch' } as const;

/** A mutation has the field of its type and no other. */
function* validateMutation(mutation: Mutation, path: FieldPath): Findings {
  const { patchType } = mutation;
  yield* mustBeOneOf(path.child('patchType'), patchType, Object.keys(fieldOfType));
  if (!Object.hasOwn(fieldOfType, patchType)) return;
  const expected = fieldOfType[patchType];
  const other = expected === 'jsonPatch' ? 'applyConfiguration' : 'jsonPatch';
  const patch = mutation[expected];
  if (!patch) yield fieldErrors.required(path.child(expected), `must be specified when patchType is ${patchType}`);
  else if ((patch.expression ?? '').trim() === '') yield fieldErrors.required(path.child(expected, 'expression'));
  if (mutation[other]) {
    yield fieldErrors.invalid(path.child(other), `{${other}}`, `must not be specified when patchType is ${patchType}`);
  }
}

/** `old` is absent for a new policy. */
export function* validateMutatingPolicy({ spec }: MutatingAdmissionPolicy, old?: MutatingAdmissionPolicy): Findings {
  const path = fieldPath('spec');
  yield* validatePolicy(spec, old?.spec);
  yield* mustNotMutateDeletes(spec.matchConstraints?.resourceRules, path.child('matchConstraints'));
  const { mutations = [] } = spec;
  if (mutations.length === 0) {
    yield fieldErrors.required(path.child('mutations'), 'mutations must contain at least one item');
  }
  for (const [i, mutation] of mutations.entries()) yield* validateMutation(mutation, path.child('mutations').index(i));
  yield* mustBeOneOf(path.child('reinvocationPolicy'), spec.reinvocationPolicy, ['IfNeeded', 'Never']);
}
