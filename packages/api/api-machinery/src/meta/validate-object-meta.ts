import { equalJson, utf8Length } from '@trireme/base';
import { parseGvk } from '@trireme/schema';
import type { ObjectMeta, OwnerReference } from '@trireme/schema/types/meta/v1';
import { type FieldError, fieldErrors } from '../errors/field-error.ts';
import type { FieldPath } from '../errors/field-path.ts';
import { goQuote } from '../errors/go-quote.ts';
import {
  dnsLabelErrors,
  labelValueErrors,
  type ObjectNameRule,
  objectNameErrors,
  qualifiedNameErrors,
  type TextRule,
} from './names.ts';
import { validateManagedFieldsEntries } from './validate-managed-fields.ts';

type StringMap = { readonly [key: string]: string } | undefined;

/** The limit for the keys and values of all annotations of an object together: 256 KiB. */
const maxAnnotationsBytes = 256 * 1024;

export const fieldImmutableMessage = 'field is immutable';
export const nonNegativeMessage = 'must be greater than or equal to 0';

function check(rule: TextRule, path: FieldPath, value: string): readonly FieldError[] {
  return rule(value).map((message) => fieldErrors.invalid(path, value, message));
}

/** Checks keys and values of labels. Also for matchLabels and nodeSelector. */
export function validateLabels(labels: StringMap, path: FieldPath): readonly FieldError[] {
  return Object.entries(labels ?? {}).flatMap(([key, value]) => [
    ...check(qualifiedNameErrors, path, key),
    ...check(labelValueErrors, path, value),
  ]);
}

export function validateAnnotations(annotations: StringMap, path: FieldPath): readonly FieldError[] {
  const errors: FieldError[] = [];
  let sizeBytes = 0;
  for (const [key, value] of Object.entries(annotations ?? {})) {
    for (const message of qualifiedNameErrors(key.toLowerCase())) errors.push(fieldErrors.invalid(path, key, message));
    sizeBytes += utf8Length(key) + utf8Length(value);
  }
  if (sizeBytes > maxAnnotationsBytes) errors.push(fieldErrors.tooLong(path, maxAnnotationsBytes));
  return errors;
}

function validateOwnerReference(reference: OwnerReference, path: FieldPath): readonly FieldError[] {
  const errors: FieldError[] = [];
  const gvk = parseGvk(reference.apiVersion, reference.kind);
  if (!reference.apiVersion) errors.push(fieldErrors.required(path.child('apiVersion'), 'must not be empty'));
  else if (!gvk?.version) {
    errors.push(fieldErrors.invalid(path.child('apiVersion'), reference.apiVersion, 'version must not be empty'));
  }
  for (const name of ['kind', 'name', 'uid'] as const) {
    if (!reference[name]) errors.push(fieldErrors.required(path.child(name), 'must not be empty'));
  }
  if (reference.apiVersion === 'v1' && reference.kind === 'Event') {
    errors.push(fieldErrors.invalid(path, reference, '/v1, Kind=Event is disallowed from being an owner'));
  }
  return errors;
}

function validateOwnerReferences(
  references: readonly OwnerReference[] | undefined,
  path: FieldPath,
): readonly FieldError[] {
  const errors: FieldError[] = [];
  let controller: string | undefined;
  for (const [i, reference] of (references ?? []).entries()) {
    errors.push(...validateOwnerReference(reference, path.index(i)));
    if (reference.controller !== true) continue;
    const named = `${reference.kind}/${reference.name}`;
    if (controller !== undefined) {
      const message = `Only one reference can have Controller set to true. Found "true" in references for ${controller} and ${named}`;
      errors.push(fieldErrors.invalid(path, references, message));
    } else controller = named;
  }
  return errors;
}

const standardFinalizers: ReadonlySet<string> = new Set(['kubernetes', 'orphan', 'foregroundDeletion']);

/** Upstream reports a name without a domain at `whole`: in metadata.finalizers its index, elsewhere `path` again. */
export function validateFinalizer(finalizer: string, path: FieldPath, whole: FieldPath): readonly FieldError[] {
  const errors = check(qualifiedNameErrors, path, finalizer);
  if (finalizer.includes('/') || standardFinalizers.has(finalizer)) return errors;
  const message = 'name is neither a standard finalizer name nor is it fully qualified';
  return [...errors, fieldErrors.invalid(whole, finalizer, message)];
}

function validateFinalizers(
  finalizers: readonly string[] | undefined,
  path: FieldPath,
  { plainFinalizers }: FinalizerRules,
): readonly FieldError[] {
  const all = finalizers ?? [];
  const errors = all.flatMap((finalizer, i) =>
    plainFinalizers ? check(qualifiedNameErrors, path, finalizer) : validateFinalizer(finalizer, path, path.index(i)),
  );
  if (all.includes('orphan') && all.includes('foregroundDeletion')) {
    const message = 'finalizer orphan and foregroundDeletion cannot be both set';
    errors.push(fieldErrors.invalid(path, finalizers, message));
  }
  return errors;
}

export interface FinalizerRules {
  /** True: any finalizer may lack a slash, as 'finalizers.example.com' does. Default: only those of Kubernetes. */
  readonly plainFinalizers?: boolean | undefined;
}

export interface ObjectMetaRules extends FinalizerRules {
  readonly namespaced: boolean;
  readonly nameRule: ObjectNameRule;
  readonly path: FieldPath;
}

/** Checks the metadata of a new object. Call `fillForCreate` first. */
export function validateObjectMeta(meta: ObjectMeta, rules: ObjectMetaRules): readonly FieldError[] {
  const { path, nameRule } = rules;
  const errors: FieldError[] = [];
  const { generateName = '', namespace = '', generation = 0 } = meta;
  const name = meta.name ?? '';
  if (generateName !== '') {
    errors.push(...check((value) => objectNameErrors(nameRule, value, true), path.child('generateName'), generateName));
  }
  if (name === '') errors.push(fieldErrors.required(path.child('name'), 'name or generateName is required'));
  else errors.push(...check((value) => objectNameErrors(nameRule, value), path.child('name'), name));
  if (!rules.namespaced) {
    if (namespace !== '') errors.push(fieldErrors.forbidden(path.child('namespace'), 'not allowed on this type'));
  } else if (namespace === '') errors.push(fieldErrors.required(path.child('namespace')));
  else errors.push(...check(dnsLabelErrors, path.child('namespace'), namespace));
  if (generation < 0) errors.push(fieldErrors.invalid(path.child('generation'), generation, nonNegativeMessage));
  return [...errors, ...validateSharedMeta(meta, path, rules)];
}

function validateSharedMeta(meta: ObjectMeta, path: FieldPath, rules: FinalizerRules): readonly FieldError[] {
  return [
    ...validateLabels(meta.labels, path.child('labels')),
    ...validateAnnotations(meta.annotations, path.child('annotations')),
    ...validateOwnerReferences(meta.ownerReferences, path.child('ownerReferences')),
    ...validateManagedFieldsEntries(meta.managedFields, path.child('managedFields')),
    ...validateFinalizers(meta.finalizers, path.child('finalizers'), rules),
  ];
}

/** An error if the values differ. For fields that no update may change. */
export function validateImmutable(next: unknown, old: unknown, path: FieldPath | string): readonly FieldError[] {
  return equalJson(next, old) ? [] : [fieldErrors.invalid(path, next ?? null, fieldImmutableMessage)];
}

const immutableFields = [
  ['name', ''],
  ['namespace', ''],
  ['uid', ''],
  ['creationTimestamp', null],
  ['deletionTimestamp', null],
  ['deletionGracePeriodSeconds', null],
] as const;

function validateNoNewFinalizers(meta: ObjectMeta, old: ObjectMeta, path: FieldPath): readonly FieldError[] {
  if (old.deletionTimestamp === undefined) return [];
  const known = new Set(old.finalizers ?? []);
  const added = [...new Set(meta.finalizers ?? [])].filter((finalizer) => !known.has(finalizer)).sort();
  if (added.length === 0) return [];
  const list = `[]string{${added.map(goQuote).join(', ')}}`;
  const message = `no new finalizers can be added if the object is being deleted, found new finalizers ${list}`;
  return [fieldErrors.forbidden(path.child('finalizers'), message)];
}

/** Checks the metadata of an update. Call `fillForUpdate` and set `resourceVersion` first. */
export function validateObjectMetaUpdate(
  meta: ObjectMeta,
  old: ObjectMeta,
  path: FieldPath,
  rules: FinalizerRules = {},
): readonly FieldError[] {
  const errors: FieldError[] = [...validateNoNewFinalizers(meta, old, path)];
  if (!meta.resourceVersion) {
    errors.push(fieldErrors.invalid(path.child('resourceVersion'), '', 'must be specified for an update'));
  }
  if ((meta.generation ?? 0) < (old.generation ?? 0)) {
    errors.push(fieldErrors.invalid(path.child('generation'), meta.generation ?? 0, 'must not be decremented'));
  }
  for (const [name, zero] of immutableFields) {
    errors.push(...validateImmutable(meta[name] ?? zero, old[name] ?? zero, path.child(name)));
  }
  return [...errors, ...validateSharedMeta(meta, path, rules)];
}
