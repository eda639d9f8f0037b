import {
  dns1035LabelErrors,
  dnsSubdomainErrors,
  type FieldPath,
  fieldErrors,
  fieldPath,
  semanticEqual,
} from '@trireme/api-machinery';
import type {
  MutatingAdmissionPolicySpec,
  ParamKind,
  ValidatingAdmissionPolicySpec,
  Variable,
} from '@trireme/schema/types/admissionregistration/v1';
import { type Findings, mustBeOneOfIfSet } from '../field-rules.ts';
import { validateMatchConditions, validateMatchResources } from './validate-rules.ts';

function* validateParamKind({ apiVersion = '', kind = '' }: ParamKind, path: FieldPath): Findings {
  const versionPath = path.child('apiVersion');
  const parts = apiVersion.split('/');
  const [group, version = ''] = parts.length === 1 ? ['', apiVersion] : parts;
  if (apiVersion === '') yield fieldErrors.required(versionPath);
  else if (parts.length > 2) {
    yield fieldErrors.invalid(versionPath, apiVersion, `unexpected GroupVersion string: ${apiVersion}`);
  } else {
    const groupMessages = group ? dnsSubdomainErrors(group) : [];
    if (groupMessages.length > 0) yield fieldErrors.invalid(versionPath, group, groupMessages.join(','));
    const messages = version === '' ? [] : dns1035LabelErrors(version);
    if (version === '') yield fieldErrors.invalid(versionPath, apiVersion, 'version must be specified');
    else if (messages.length > 0) yield fieldErrors.invalid(versionPath, version, messages.join(','));
  }
  const messages = dns1035LabelErrors(kind.toLowerCase());
  if (kind === '') yield fieldErrors.required(path.child('kind'));
  else if (messages.length > 0) {
    const message = `may have mixed case, but should otherwise match: ${messages.join(',')}`;
    yield fieldErrors.invalid(path.child('kind'), kind, message);
  }
}

const reservedWords = new Set(
  'true false null in as break const continue else for function if import let loop package namespace return var void while'.split(
    ' ',
  ),
);

function* validateVariable({ name, expression }: Variable, path: FieldPath): Findings {
  if (name.trim() === '') yield fieldErrors.required(path.child('name'), 'name is not specified');
  else if (!/^[_a-zA-Z][_a-zA-Z0-9]*$/.test(name) || reservedWords.has(name)) {
    yield fieldErrors.invalid(path.child('name'), name, 'must be a valid CEL identifier');
  }
  if (expression.trim() === '') yield fieldErrors.required(path.child('expression'), 'expression is not specified');
}

type PolicySpec = ValidatingAdmissionPolicySpec | MutatingAdmissionPolicySpec;

/** Checks the fields that both kinds of policies have, but not the syntax of expressions. */
export function* validatePolicy(spec: PolicySpec, old: PolicySpec | undefined): Findings {
  const path = fieldPath('spec');
  yield* mustBeOneOfIfSet(path.child('failurePolicy'), spec.failurePolicy, ['Fail', 'Ignore']);
  if (spec.paramKind) yield* validateParamKind(spec.paramKind, path.child('paramKind'));
  const matchPath = path.child('matchConstraints');
  if (spec.matchConstraints) {
    yield* validateMatchResources(spec.matchConstraints, matchPath);
    if (!spec.matchConstraints.resourceRules?.length) yield fieldErrors.required(matchPath.child('resourceRules'));
  } else yield fieldErrors.required(matchPath);
  const keepsConditions =
    old && semanticEqual([spec.paramKind, spec.matchConditions], [old.paramKind, old.matchConditions]);
  if (!keepsConditions) yield* validateMatchConditions(spec.matchConditions, path.child('matchConditions'));
  for (const [i, variable] of (spec.variables ?? []).entries()) {
    yield* validateVariable(variable, path.child('variables').index(i));
  }
}
