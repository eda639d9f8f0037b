import { type FieldError, type FieldPath, fieldErrorMessage, fieldErrors } from '@trireme/api-machinery';
import { equalJson, getOwn } from '@trireme/base';
import { compilePattern, Failure } from '@trireme/cel';
import type { JSONSchemaProps } from '@trireme/schema/types/apiextensions/v1';
import { intOrString } from '../schema-node.ts';
import { schemaAt, someSchema } from './subschemas.ts';

type Errors = Iterable<FieldError>;
type Level = 'root' | 'item' | 'field';

/**
 * The rules that make a schema structural: every part of a value has one known type, and `allOf`, `anyOf`, `oneOf` and
 * `not` only restrict fields that are declared outside of them. Sorted as upstream does. Undefined for a schema with fields that
 * the general rules refuse anyway.
 */
export function structuralErrors(schema: JSONSchemaProps, at: FieldPath): readonly FieldError[] | undefined {
  if (someSchema(schema, isUnsupported)) return undefined;
  const errors: FieldError[] = [];
  addInvariantErrors(schema, 'root', at, errors);
  errors.push(...junctorGaps(schema, schema, at, at));
  const text = new Map(errors.map((error) => [error, fieldErrorMessage(error)]));
  return errors.sort((a, b) => ((text.get(a) ?? '') < (text.get(b) ?? '') ? -1 : 1));
}

/** True for fields that the general rules of schemas refuse anyway. */
function isUnsupported(schema: JSONSchemaProps): boolean {
  return (
    !!schema.id ||
    !!schema.$schema ||
    !!schema.$ref ||
    schema.patternProperties !== undefined ||
    schema.dependencies !== undefined ||
    schema.additionalItems !== undefined ||
    schema.definitions !== undefined ||
    Array.isArray(schema.items) ||
    schema['x-kubernetes-preserve-unknown-fields'] === false
  );
}

/** Adds the errors of a schema and of those within it. Calls the generators only if they may find something. */
function addInvariantErrors(schema: JSONSchemaProps, level: Level, at: FieldPath, errors: FieldError[]): void {
  const { type = '', properties, additionalProperties } = schema;
  const items = schemaAt(schema.items);
  if (type === 'array' && !items) errors.push(fieldErrors.required(at.child('items'), 'must be specified'));
  if (items) addInvariantErrors(items, 'item', at.child('items'), errors);
  for (const name in properties) {
    addInvariantErrors(properties[name] as JSONSchemaProps, 'field', at.child('properties').key(name), errors);
  }
  if (additionalProperties !== undefined) {
    const path = at.child('additionalProperties');
    if (level === 'root') errors.push(fieldErrors.forbidden(path, 'must not be used at the root'));
    const values = schemaAt(additionalProperties);
    if (values) addInvariantErrors(values, 'field', path, errors);
  }
  const isResource = schema['x-kubernetes-embedded-resource'] === true;
  const isIntOrString = schema['x-kubernetes-int-or-string'] === true;
  if (isIntOrString) errors.push(...intOrStringErrors(schema, at));
  if (schema.anyOf || schema.allOf || schema.oneOf || schema.not || schema.pattern) {
    const form = {
      anyOf: equalJson(schema.anyOf, intOrString),
      allOf: equalJson(schema.allOf?.[0]?.anyOf, intOrString),
    };
    errors.push(...junctorErrors(schema, at, form));
  }
  if (type === '' || isResource) errors.push(...typeErrors(schema, level, at));
  if (isResource) errors.push(...resourceErrors(schema, at));
  if (level === 'root' && type !== '' && type !== 'object') {
    errors.push(fieldErrors.invalid(at.child('type'), type, 'must be object at the root'));
  }
  if (properties && (level === 'root' || isResource)) {
    errors.push(...headerErrors(properties, level, at.child('properties')));
  }
}

function* intOrStringErrors(schema: JSONSchemaProps, at: FieldPath): Errors {
  for (const name of ['x-kubernetes-preserve-unknown-fields', 'x-kubernetes-embedded-resource'] as const) {
    if (!schema[name]) continue;
    yield fieldErrors.invalid(at.child(name), true, 'must be false if x-kubernetes-int-or-string is true');
  }
}

function* resourceErrors(schema: JSONSchemaProps, at: FieldPath): Errors {
  if (schema.additionalProperties !== undefined) {
    const detail = 'must not be used if x-kubernetes-embedded-resource is set';
    yield fieldErrors.forbidden(at.child('additionalProperties'), detail);
  }
  if (schema['x-kubernetes-preserve-unknown-fields'] || Object.keys(schema.properties ?? {}).length > 0) return;
  const detail =
    'must not be empty if x-kubernetes-embedded-resource is true without x-kubernetes-preserve-unknown-fields';
  yield fieldErrors.required(at.child('properties'), detail);
}

const missingType: Readonly<Record<Level, string>> = {
  root: 'must not be empty at the root',
  item: 'must not be empty for specified array items',
  field: 'must not be empty for specified object fields',
};

function* typeErrors(schema: JSONSchemaProps, level: Level, at: FieldPath): Errors {
  const { type = '' } = schema;
  const path = at.child('type');
  if (schema['x-kubernetes-embedded-resource'] && type !== 'object') {
    const detail = 'must be object if x-kubernetes-embedded-resource is true';
    yield type === '' ? fieldErrors.required(path, detail) : fieldErrors.invalid(path, type, detail);
  } else if (type === '' && !schema['x-kubernetes-int-or-string'] && !schema['x-kubernetes-preserve-unknown-fields']) {
    yield fieldErrors.required(path, missingType[level]);
  }
}

/** The fields that every object has. A schema may only restrict the names in metadata. */
function* headerErrors(properties: Readonly<Record<string, JSONSchemaProps>>, level: Level, at: FieldPath): Errors {
  const { kind, apiVersion, metadata } = properties;
  const mustHaveType = function* (name: string, schema: JSONSchemaProps | undefined, type: string): Errors {
    if (!schema || schema.type === type) return;
    yield fieldErrors.invalid(at.key(name).child('type'), schema.type ?? '', `must be ${type}`);
  };
  yield* mustHaveType('kind', kind, 'string');
  yield* mustHaveType('apiVersion', apiVersion, 'string');
  yield* mustHaveType('metadata', metadata, 'object');
  if (!metadata || level !== 'root') return;
  const { type: _type, default: _default, properties: names = {}, ...rest } = metadata;
  const isOther = Object.keys(names).some((name) => name !== 'name' && name !== 'generateName');
  if (isOther || Object.values(rest).some((value) => value !== undefined && value !== false)) {
    const detail = 'must not specify anything other than name and generateName, but metadata is implicitly specified';
    yield fieldErrors.forbidden(at.key('metadata'), detail);
  }
}

/** Junctors may repeat the types of an int-or-string: in their own anyOf, or in that of their first allOf. */
interface IntOrStringForm {
  readonly anyOf: boolean;
  readonly allOf: boolean;
}

const noException: IntOrStringForm = { anyOf: false, allOf: false };

function* junctorErrors(schema: JSONSchemaProps, at: FieldPath, form: IntOrStringForm): Errors {
  if (!form.anyOf) yield* eachNested(schema.anyOf, at.child('anyOf'));
  for (const [i, inner] of (schema.allOf ?? []).entries()) {
    yield* nestedErrors(inner, at.child('allOf').index(i), { anyOf: form.allOf && i === 0, allOf: false });
  }
  yield* eachNested(schema.oneOf, at.child('oneOf'));
  if (schema.not) yield* nestedErrors(schema.not, at.child('not'), noException);
  const compiled = schema.pattern ? compilePattern(schema.pattern) : undefined;
  if (compiled instanceof Failure) {
    const detail = `must be a valid regular expression, but isn't: ${compiled.message}`;
    yield fieldErrors.invalid(at.child('pattern'), schema.pattern, detail);
  }
}

function* eachNested(schemas: readonly JSONSchemaProps[] | undefined, at: FieldPath): Errors {
  for (const [i, inner] of (schemas ?? []).entries()) yield* nestedErrors(inner, at.index(i), noException);
}

/** The fields that a schema within a junctor cannot have, in upstream's order. */
const onlyOutside = [
  ['type', 'must be empty to be structural'],
  ['additionalProperties', 'must be undefined to be structural'],
  ['default', 'must be undefined to be structural'],
  ['title', 'must be empty to be structural'],
  ['description', 'must be empty to be structural'],
  ['nullable', 'must be false to be structural'],
  ['x-kubernetes-preserve-unknown-fields', 'must be false to be structural'],
  ['x-kubernetes-embedded-resource', 'must be false to be structural'],
  ['x-kubernetes-int-or-string', 'must be false to be structural'],
  ['x-kubernetes-list-map-keys', 'must be empty to be structural'],
  ['x-kubernetes-list-type', 'must be undefined to be structural'],
  ['x-kubernetes-map-type', 'must be undefined to be structural'],
  ['x-kubernetes-validations', 'must be empty to be structural'],
] as const;

function* nestedErrors(schema: JSONSchemaProps, at: FieldPath, form: IntOrStringForm): Errors {
  yield* junctorErrors(schema, at, form);
  const items = schemaAt(schema.items);
  if (items) yield* nestedErrors(items, at.child('items'), noException);
  for (const [name, property] of Object.entries(schema.properties ?? {})) {
    yield* nestedErrors(property, at.child('properties').key(name), noException);
  }
  for (const [name, detail] of onlyOutside) {
    const value = schema[name];
    const isSet = Array.isArray(value) ? value.length > 0 : value !== undefined && value !== '' && value !== false;
    if (isSet) yield fieldErrors.forbidden(at.child(name), detail);
  }
  if (schema.properties?.metadata) {
    yield fieldErrors.forbidden(at.child('properties').key('metadata'), 'must not be specified in a nested context');
  }
}

/** Errors for places that a junctor in `nested` restricts, but that `outside` does not declare. */
function* junctorGaps(nested: JSONSchemaProps, outside: JSONSchemaProps, at: FieldPath, nestedAt: FieldPath): Errors {
  if (nested.not) yield* gaps(nested.not, outside, at, nestedAt.child('not'));
  for (const name of ['allOf', 'anyOf', 'oneOf'] as const) {
    for (const [i, inner] of (nested[name] ?? []).entries()) {
      yield* gaps(inner, outside, at, nestedAt.child(name).index(i));
    }
  }
}

function* gaps(
  nested: JSONSchemaProps,
  outside: JSONSchemaProps | undefined,
  at: FieldPath,
  nestedAt: FieldPath,
): Errors {
  if (!outside) {
    yield fieldErrors.required(at, `because it is defined in ${nestedAt}`);
    return;
  }
  yield* junctorGaps(nested, outside, at, nestedAt);
  const items = schemaAt(nested.items);
  if (items) yield* gaps(items, schemaAt(outside.items), at.child('items'), nestedAt.child('items'));
  for (const [name, property] of Object.entries(nested.properties ?? {})) {
    const declared = getOwn(outside.properties, name);
    const path = (from: FieldPath): FieldPath => from.child('properties').key(name);
    yield* gaps(property, declared, path(at), path(nestedAt));
  }
}
