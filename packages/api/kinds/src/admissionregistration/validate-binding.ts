import {
  dnsSubdomainErrors,
  type FieldPath,
  fieldErrors,
  fieldPath,
  pathSegmentErrors,
  validateLabelSelector,
} from '@trireme/api-machinery';
import type {
  MutatingAdmissionPolicyBindingSpec,
  ParamRef,
  ValidatingAdmissionPolicyBindingSpec,
} from '@trireme/schema/types/admissionregistration/v1';
import { type Findings, mustBeOneOf, mustBeSetAndFit, mustFitIfSet } from '../field-rules.ts';
import { validateMatchResources } from './validate-rules.ts';

function* validateParamRef({ name, selector, parameterNotFoundAction }: ParamRef, path: FieldPath): Findings {
  const exclusive = 'name and selector are mutually exclusive';
  yield* mustFitIfSet(pathSegmentErrors, path.child('name'), name);
  if (name && selector) yield fieldErrors.forbidden(path.child('name'), exclusive);
  yield* validateLabelSelector(selector, path.child('selector'));
  if (name && selector) yield fieldErrors.forbidden(path.child('selector'), exclusive);
  if (!name && !selector) yield fieldErrors.required(path, 'one of name or selector must be specified');
  yield* mustBeOneOf(path.child('parameterNotFoundAction'), parameterNotFoundAction, ['Deny', 'Allow']);
}

/** Checks the fields that the bindings of both kinds of policies have. */
export function* validateBinding(
  spec: ValidatingAdmissionPolicyBindingSpec | MutatingAdmissionPolicyBindingSpec,
): Findings {
  const path = fieldPath('spec');
  yield* mustBeSetAndFit(dnsSubdomainErrors, path.child('policyName'), spec.policyName);
  if (spec.paramRef) yield* validateParamRef(spec.paramRef, path.child('paramRef'));
  yield* validateMatchResources(spec.matchResources, path.child('matchResources'));
}
