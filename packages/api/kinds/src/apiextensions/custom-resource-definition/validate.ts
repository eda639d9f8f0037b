import {
  dns1035LabelErrors,
  dnsSubdomainErrors,
  type FieldError,
  type FieldPath,
  fieldErrors,
  fieldPath,
  goQuote,
  isConditionTrue,
  validateImmutable,
} from '@trireme/api-machinery';
import { equalJson, utf8, utf8Length } from '@trireme/base';
import type {
  CustomResourceDefinition,
  CustomResourceDefinitionNames,
  CustomResourceDefinitionSpec,
} from '@trireme/schema/types/apiextensions/v1';
import { type Findings, mustBeOneOf, mustBeSet } from '../../field-rules.ts';
import { validateConversion } from './validate-conversion.ts';
import { sharedParts, validateParts } from './validate-version.ts';

const annotation = 'api-approved.kubernetes.io';
const seeAlso = 'see https://github.com/kubernetes/enhancements/pull/1111';

type Approval = 'missing' | 'bypassed' | 'approved' | 'invalid';

const spec = fieldPath('spec');

type Version = CustomResourceDefinitionSpec['versions'][number];

export function* validateNewDefinition(definition: CustomResourceDefinition): Findings {
  const { group, names } = definition.spec;
  const { name } = definition.metadata;
  if (name !== `${names.plural}.${group}`) {
    yield fieldErrors.invalid('metadata.name', name, 'must be spec.names.plural+"."+spec.group');
  }
  yield* validateSpec(definition.spec, undefined, true);
  yield* validateRest(definition, undefined);
}

export function* validateUpdatedDefinition(
  definition: CustomResourceDefinition,
  old: CustomResourceDefinition,
): Findings {
  const { group, names, scope } = definition.spec;
  const isEstablished = isConditionTrue(old.status?.conditions, 'Established');
  yield* validateSpec(definition.spec, old.spec, !isEstablished || hasInvalidBundle(old));
  // The stored objects depend on these.
  if (isEstablished) {
    yield* validateImmutable(scope, old.spec.scope, spec.child('scope'));
    yield* validateImmutable(names.kind, old.spec.names.kind, spec.child('names', 'kind'));
  }
  yield* validateImmutable(group, old.spec.group, spec.child('group'));
  yield* validateImmutable(names.plural, old.spec.names.plural, spec.child('names', 'plural'));
  yield* validateRest(definition, old);
}

export function* validateStatus({ status }: CustomResourceDefinition): Findings {
  if (status?.acceptedNames) yield* validateNames(status.acceptedNames, fieldPath('status', 'acceptedNames'));
}

/** An invalid certificate is accepted if it was there before. */
function hasInvalidBundle({ spec: { conversion } }: CustomResourceDefinition): boolean {
  return [...validateConversion(conversion, spec, { withBundle: true })].some(({ field }) =>
    field.endsWith('caBundle'),
  );
}

function* validateRest(definition: CustomResourceDefinition, old: CustomResourceDefinition | undefined): Findings {
  yield* validateStatus(definition);
  yield* validateStoredVersions(definition);
  yield* validateApproval(definition, old);
  if (definition.spec.preserveUnknownFields) {
    const detail =
      'cannot set to true, set x-kubernetes-preserve-unknown-fields to true in spec.versions[*].schema instead';
    yield fieldErrors.invalid(spec.child('preserveUnknownFields'), true, detail);
  }
}

function* validateSpec(
  definition: CustomResourceDefinitionSpec,
  old: CustomResourceDefinitionSpec | undefined,
  anyBundle: boolean,
): Findings {
  const { group, names, scope, versions = [], conversion } = definition;
  yield* validateGroup(group);
  yield* mustBeOneOf(spec.child('scope'), scope, ['Cluster', 'Namespaced']);
  for (const [i, { schema }] of versions.entries()) {
    const path = spec.child('versions').index(i).child('schema', 'openAPIV3Schema');
    if (!schema?.openAPIV3Schema) yield fieldErrors.required(path);
  }
  const { own, shared } = sharedParts(versions);
  const hasStatus = versions.some(({ subresources }) => subresources?.status !== undefined);
  const isUnchanged = ({ name, schema }: Partial<Version> = {}): boolean =>
    old?.versions.some((before) => before.name === name && equalJson(before.schema, schema)) === true;
  for (const [i, version] of versions.entries()) {
    const path = spec.child('versions').index(i);
    const messages = dns1035LabelErrors(version.name);
    if (messages.length > 0) yield fieldErrors.invalid(path.child('name'), version.name, messages.join(','));
    yield* validateDeprecation(version, path);
    const options = { hasStatus: version.subresources?.status !== undefined, isUnchanged: isUnchanged(version) };
    yield* validateParts(own[i] ?? {}, path, options);
  }
  yield* validateVersionSet(definition);
  // Upstream also keeps the first name in a field of its own, from before definitions had several versions.
  const first = versions[0]?.name ?? '';
  const messages = first === '' ? [] : dns1035LabelErrors(first);
  if (messages.length > 0) yield fieldErrors.invalid(spec.child('version'), first, messages.join(','));
  for (const name of ['plural', 'singular', 'kind', 'listKind'] as const) {
    yield* mustBeSet(spec.child('names', name), names[name]);
  }
  yield* validateNames(names, spec.child('names'));
  yield* validateParts(shared, spec, { hasStatus, isUnchanged: isUnchanged(versions[0]) });
  if (definition.preserveUnknownFields && conversion && conversion.strategy !== 'None') {
    const detail = 'must be None if spec.preserveUnknownFields is true';
    yield fieldErrors.invalid(spec.child('conversion', 'strategy'), conversion.strategy, detail);
  }
  yield* validateConversion(conversion, spec, { withBundle: !anyBundle });
}

function* validateGroup(group: string): Findings {
  const path = spec.child('group');
  const messages = dnsSubdomainErrors(group);
  if (group === '') yield fieldErrors.required(path);
  else if (messages.length > 0) yield fieldErrors.invalid(path, group, messages.join(','));
  else if (!group.includes('.')) yield fieldErrors.invalid(path, group, 'should be a domain with at least one dot');
}

function* validateVersionSet({ versions = [] }: CustomResourceDefinitionSpec): Findings {
  const path = spec.child('versions');
  if (new Set(versions.map(({ name }) => name)).size < versions.length) {
    yield fieldErrors.invalid(path, versions.map(asInGo), 'must contain unique version names');
  }
  if (versions.filter(({ storage }) => storage).length !== 1) {
    yield fieldErrors.invalid(path, versions.map(asInGo), 'must have exactly one version marked as storage version');
  }
}

/** A version as upstream's errors print it, without the parts that all versions share. */
function asInGo({ name, served, storage, deprecated, deprecationWarning }: Version): object {
  const shared = { Schema: null, Subresources: null, AdditionalPrinterColumns: null, SelectableFields: null };
  const flags = { Served: served, Storage: storage, Deprecated: deprecated ?? false };
  return { Name: name, ...flags, DeprecationWarning: deprecationWarning ?? null, ...shared };
}

function* validateDeprecation({ deprecated, deprecationWarning }: Version, at: FieldPath): Findings {
  if (deprecationWarning === undefined) return;
  const invalid = (detail: string): FieldError =>
    fieldErrors.invalid(at.child('deprecationWarning'), deprecationWarning, detail);
  if (!deprecated) {
    yield invalid('can only be set for deprecated versions');
    return;
  }
  if (utf8Length(deprecationWarning) > 256) yield invalid('must be <= 256 characters long');
  if (deprecationWarning === '') yield invalid('must not be an empty string');
  const strange = /[^\p{L}\p{M}\p{N}\p{P}\p{S} ]/u.exec(deprecationWarning);
  if (!strange) return;
  const index = utf8(deprecationWarning.slice(0, strange.index)).length;
  yield invalid(`must only contain printable UTF-8 characters; non-printable character found at index ${index}`);
}

function* validateNames(names: CustomResourceDefinitionNames, at: FieldPath): Findings {
  const { kind = '', listKind = '', plural = '', singular = '', shortNames = [], categories = [] } = names;
  const mustBeLabel = function* (path: FieldPath, name: string): Findings {
    const messages = dns1035LabelErrors(name);
    if (messages.length > 0) yield fieldErrors.invalid(path, name, messages.join(','));
  };
  const mustBeKind = function* (path: FieldPath, name: string): Findings {
    const messages = name === '' ? [] : dns1035LabelErrors(name.toLowerCase());
    const detail = `may have mixed case, but should otherwise match: ${messages.join(',')}`;
    if (messages.length > 0) yield fieldErrors.invalid(path, name, detail);
  };
  if (plural !== '') yield* mustBeLabel(at.child('plural'), plural);
  if (singular !== '') yield* mustBeLabel(at.child('singular'), singular);
  yield* mustBeKind(at.child('kind'), kind);
  yield* mustBeKind(at.child('listKind'), listKind);
  for (const [i, name] of shortNames.entries()) yield* mustBeLabel(at.child('shortNames').index(i), name);
  if (kind !== '' && kind === listKind) {
    yield fieldErrors.invalid(at.child('listKind'), listKind, 'kind and listKind may not be the same');
  }
  for (const [i, name] of categories.entries()) yield* mustBeLabel(at.child('categories').index(i), name);
}

function* validateStoredVersions({ spec: { versions = [] }, status }: CustomResourceDefinition): Findings {
  const path = fieldPath('status', 'storedVersions');
  const stored = status?.storedVersions ?? [];
  if (stored.length === 0) {
    yield fieldErrors.invalid(path, null, 'must have at least one stored version');
    return;
  }
  for (const { name, storage } of versions) {
    if (storage && !stored.includes(name)) {
      yield fieldErrors.invalid(path, stored, `must have the storage version ${name}`);
    }
  }
  for (const [i, name] of stored.entries()) {
    if (versions.some((version) => version.name === name)) continue;
    const detail = `missing from spec.versions; ${name} was previously a storage version, and must remain in spec.versions until a storage migration ensures no data remains persisted in ${name} and removes ${name} from status.storedVersions`;
    yield fieldErrors.invalid(path.index(i), name, detail);
  }
}

function approvalOf({ metadata }: CustomResourceDefinition): Approval {
  const text = metadata.annotations?.[annotation] ?? '';
  if (text === '') return 'missing';
  if (text.startsWith('unapproved')) return 'bypassed';
  return /^[a-z][a-z0-9+.-]*:\/\/[^/?#\s]+/i.test(text) ? 'approved' : 'invalid';
}

/** Definitions in the groups of Kubernetes must say where their API was approved. */
function* validateApproval(definition: CustomResourceDefinition, old: CustomResourceDefinition | undefined): Findings {
  if (!/(?:^|\.)(?:k8s|kubernetes)\.io$/.test(definition.spec.group)) return;
  const approval = approvalOf(definition);
  if (old && approvalOf(old) === approval) return;
  const path = fieldPath('metadata', 'annotations').key(annotation);
  const needs = `protected groups must have approval annotation ${goQuote(annotation)}`;
  if (approval === 'missing') yield fieldErrors.required(path, `${needs}, ${seeAlso}`);
  if (approval === 'invalid') {
    const detail = `${needs} with either a URL or a reason starting with "unapproved", ${seeAlso}`;
    yield fieldErrors.invalid(path, definition.metadata.annotations?.[annotation], detail);
  }
}
