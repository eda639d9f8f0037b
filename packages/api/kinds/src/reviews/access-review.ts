import {
  type FieldError,
  type FieldPath,
  fieldErrors,
  fieldPath,
  labelValueErrors,
  qualifiedNameErrors,
  validateOperands,
} from '@trireme/api-machinery';
import type {
  LocalSubjectAccessReview,
  ResourceAttributes,
  SelfSubjectAccessReview,
  SubjectAccessReview,
  SubjectAccessReviewSpec,
} from '@trireme/schema/types/authorization/v1';
import type { ObjectMeta } from '@trireme/schema/types/meta/v1';
import type { Findings } from '../field-rules.ts';
import { mustBeSet, mustFit } from '../field-rules.ts';

type Attributes = Pick<SubjectAccessReviewSpec, 'resourceAttributes' | 'nonResourceAttributes'>;

/** A review must have either resource attributes or non-resource attributes. */
function* validateAttributes(spec: Attributes, path: FieldPath): Findings {
  const { resourceAttributes: resource, nonResourceAttributes: other } = spec;
  if (resource && other) {
    const message = 'cannot be specified in combination with resourceAttributes';
    yield fieldErrors.invalid(path.child('nonResourceAttributes'), other, message);
  }
  if (!resource && !other) {
    const message = 'exactly one of nonResourceAttributes or resourceAttributes must be specified';
    yield fieldErrors.invalid(path.child('resourceAttributes'), null, message);
  }
  for (const name of ['fieldSelector', 'labelSelector'] as const) {
    if (resource) yield* validateSelector(resource, name, path.child('resourceAttributes', name));
  }
}

/** A selector is a text or a list. Newer clients may use operators that this server does not know. */
function* validateSelector(
  resource: ResourceAttributes,
  name: 'fieldSelector' | 'labelSelector',
  path: FieldPath,
): Findings {
  if (!resource[name]) return;
  const { rawSelector, requirements = [] } = resource[name];
  if (rawSelector && requirements.length > 0)
    yield fieldErrors.invalid(
      path.child('rawSelector'),
      rawSelector,
      'may not specified at the same time as requirements',
    );
  if (!rawSelector && requirements.length === 0)
    yield fieldErrors.required(
      path.child('requirements'),
      `when ${path} is specified, requirements or rawSelector is required`,
    );
  for (const [i, { key = '', operator, values = [] }] of requirements.entries()) {
    const item = path.child('requirements').index(i);
    if (name === 'fieldSelector') yield* mustBeSet(item.child('key'), key, 'must be specified');
    yield* validateOperands(operator, values, item);
    if (name === 'fieldSelector') continue;
    yield* mustFit(qualifiedNameErrors, item.child('key'), key);
    for (const [j, value] of values.entries()) yield* mustFit(labelValueErrors, item.child('values').index(j), value);
  }
}

function* validateSubject(spec: SubjectAccessReviewSpec, path: FieldPath): Findings {
  if (spec.user || (spec.groups?.length ?? 0) > 0) return;
  yield fieldErrors.invalid(path.child('user'), '', 'at least one of user or group must be specified');
}

/** Reviews are not stored, so their metadata must be empty. */
function* validateNoMetadata(metadata: ObjectMeta | undefined, allowed: readonly string[]): Findings {
  const set = Object.entries(metadata ?? {}).filter(
    ([name, value]) => value !== undefined && value !== null && value !== '' && !allowed.includes(name),
  );
  if (set.length > 0) yield fieldErrors.invalid('metadata', Object.fromEntries(set), 'must be empty');
}

const alwaysAllowed = ['managedFields', 'creationTimestamp'];

export function validateSubjectAccessReview({ spec, metadata }: SubjectAccessReview): readonly FieldError[] {
  const path = fieldPath('spec');
  return [
    ...validateAttributes(spec, path),
    ...validateSubject(spec, path),
    ...validateNoMetadata(metadata, alwaysAllowed),
  ];
}

export function validateSelfSubjectAccessReview({ spec, metadata }: SelfSubjectAccessReview): readonly FieldError[] {
  return [...validateAttributes(spec, fieldPath('spec')), ...validateNoMetadata(metadata, alwaysAllowed)];
}

export function validateLocalSubjectAccessReview(review: LocalSubjectAccessReview): readonly FieldError[] {
  const { spec, metadata } = review;
  const path = fieldPath('spec');
  const findings = [...validateAttributes(spec, path), ...validateSubject(spec, path)];
  findings.push(...validateNoMetadata(metadata, [...alwaysAllowed, 'namespace']));
  const namespace = spec.resourceAttributes?.namespace ?? '';
  if (spec.resourceAttributes && namespace !== (metadata?.namespace ?? '')) {
    const field = path.child('resourceAttributes', 'namespace');
    findings.push(fieldErrors.invalid(field, namespace, 'must match metadata.namespace'));
  }
  if (spec.nonResourceAttributes) {
    const message = 'disallowed on this kind of request';
    findings.push(fieldErrors.invalid(path.child('nonResourceAttributes'), spec.nonResourceAttributes, message));
  }
  return findings;
}
