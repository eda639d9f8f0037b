import { type FieldPath, fieldErrors, fieldPath, qualifiedNameErrors } from '@trireme/api-machinery';
import { isRepeatedAt } from '@trireme/base';
import type {
  AuditAnnotation,
  ValidatingAdmissionPolicy,
  Validation,
} from '@trireme/schema/types/admissionregistration/v1';
import { parseJsonPath } from '@trireme/structural-schema';
import { validateConditions } from '../../condition-rules.ts';
import { type Findings, mustBeOneOfIfSet, mustFit } from '../../field-rules.ts';
import { validatePolicy } from '../validate-policy.ts';

/** Go's JSONPath allows words without a dot before them. */
const bareWord = /(^|\s)\w[^\s.,[\]$@{}]*/g;
const maxAnnotations = 20;
const maxAnnotationBytes = 5 * 1024;

function* validateValidation(validation: Validation, path: FieldPath): Findings {
  const { expression, message, messageExpression, reason } = validation;
  if (expression.trim() === '') yield fieldErrors.required(path.child('expression'), 'expression is not specified');
  const isBlank = (text: string | undefined): boolean => !!text && text.trim() === '';
  const nonEmpty = 'must be non-empty if specified';
  if (isBlank(messageExpression))
    yield fieldErrors.invalid(path.child('messageExpression'), messageExpression, nonEmpty);
  if (isBlank(message)) yield fieldErrors.invalid(path.child('message'), message, nonEmpty);
  else if (/[\n\r]/.test(message?.trim() ?? '')) {
    yield fieldErrors.invalid(path.child('message'), message, 'must not contain line breaks');
  }
  yield* mustBeOneOfIfSet(path.child('reason'), reason, ['Forbidden', 'Invalid', 'RequestEntityTooLarge']);
}

function* validateAnnotation({ key, valueExpression }: AuditAnnotation, policy: string, path: FieldPath): Findings {
  yield* mustFit(qualifiedNameErrors, path.child('key'), `${policy}/${key}`);
  const length = valueExpression.trim().length;
  if (length === 0) yield fieldErrors.required(path.child('valueExpression'), 'valueExpression is not specified');
  if (length > maxAnnotationBytes) {
    const message = `must not exceed ${maxAnnotationBytes} bytes in length`;
    yield fieldErrors.required(path.child('valueExpression'), message);
  }
}

/** `old` is absent for a new policy. */
export function* validateValidatingPolicy(
  { metadata, spec }: ValidatingAdmissionPolicy,
  old?: ValidatingAdmissionPolicy,
): Findings {
  yield* validatePolicy(spec, old?.spec);
  const path = fieldPath('spec');
  const { validations = [], auditAnnotations = [] } = spec;
  const annotationsPath = path.child('auditAnnotations');
  if (validations.length + auditAnnotations.length === 0) {
    const message = 'validations or auditAnnotations must contain at least one item';
    yield fieldErrors.required(path.child('validations'), message);
    yield fieldErrors.required(annotationsPath, message);
  }
  for (const [i, validation] of validations.entries()) {
    yield* validateValidation(validation, path.child('validations').index(i));
  }
  if (auditAnnotations.length > maxAnnotations) {
    const message = `must not have more than ${maxAnnotations} auditAnnotations`;
    yield fieldErrors.invalid(annotationsPath, auditAnnotations, message);
  }
  const keys = auditAnnotations.map(({ key }) => key);
  for (const [i, annotation] of auditAnnotations.entries()) {
    yield* validateAnnotation(annotation, metadata.name ?? '', annotationsPath.index(i));
    if (isRepeatedAt(keys, i)) yield fieldErrors.duplicate(annotationsPath.index(i).child('key'), annotation.key);
  }
}

export function* validatePolicyStatus({ status = {} }: ValidatingAdmissionPolicy): Findings {
  const path = fieldPath('status');
  const warningsPath = path.child('typeChecking', 'expressionWarnings');
  for (const [i, { warning, fieldRef }] of (status.typeChecking?.expressionWarnings ?? []).entries()) {
    if (warning === '') yield fieldErrors.required(warningsPath.index(i).child('warning'));
    const [field, text] = [warningsPath.index(i).child('fieldRef'), fieldRef.trim()];
    if (text === '') yield fieldErrors.required(field);
    else if (!parseJsonPath(text.replaceAll(bareWord, '.word')))
      yield fieldErrors.invalid(field, text, 'invalid JSONPath');
  }
  yield* validateConditions(status.conditions ?? [], path.child('conditions'));
}
