import { type FieldError, type FieldPath, fieldErrors } from '@trireme/api-machinery';
import { getOwn, isRepeatedAt } from '@trireme/base';
import type { JSONSchemaProps } from '@trireme/schema/types/apiextensions/v1';
import { schemaAt } from './subschemas.ts';

type Errors = Iterable<FieldError>;

const listTypes = ['atomic', 'set', 'map'];

/** The rules for x-kubernetes-list-type. */
export function* listErrors(schema: JSONSchemaProps, at: FieldPath): Errors {
  const listType = schema['x-kubernetes-list-type'];
  const keys = schema['x-kubernetes-list-map-keys'] ?? [];
  const path = at.child('x-kubernetes-list-type');
  if (listType !== undefined && schema.type !== 'array') {
    const detail = 'must be array if x-kubernetes-list-type is specified';
    const type = at.child('type');
    yield schema.type ? fieldErrors.invalid(type, schema.type, detail) : fieldErrors.required(type, detail);
  } else if (listType === 'set') yield* setErrors(schema, at);
  if (listType !== undefined && !listTypes.includes(listType)) {
    yield fieldErrors.notSupported(path, listType, listTypes);
  }
  if (keys.length > 0 && listType !== 'map') {
    const detail = 'must be map if x-kubernetes-list-map-keys is non-empty';
    yield listType === undefined ? fieldErrors.required(path, detail) : fieldErrors.invalid(path, listType, detail);
  }
  if (listType === 'map') yield* associativeErrors(schema, keys, at);
}

function* setErrors(schema: JSONSchemaProps, at: FieldPath): Errors {
  const items = schemaAt(schema.items);
  const detail = 'must be atomic as item of a list with x-kubernetes-list-type=set';
  const listType = items?.['x-kubernetes-list-type'];
  if (items?.type === 'array' && listType !== undefined && listType !== 'atomic') {
    yield fieldErrors.invalid(at.child('items', 'x-kubernetes-list-type'), listType, detail);
  }
  if (items?.type === 'object' && items['x-kubernetes-map-type'] !== 'atomic') {
    yield fieldErrors.invalid(at.child('items', 'x-kubernetes-map-type'), listType ?? null, detail);
  }
}

function* associativeErrors(schema: JSONSchemaProps, keys: readonly string[], at: FieldPath): Errors {
  const path = at.child('x-kubernetes-list-map-keys');
  const items = schemaAt(schema.items);
  if (keys.length === 0) yield fieldErrors.required(path, 'must not be empty if x-kubernetes-list-type is map');
  if (schema.items === undefined) {
    yield fieldErrors.required(at.child('items'), 'must have a schema if x-kubernetes-list-type is map');
  }
  if (!items) return;
  if (items.type !== 'object') {
    const detail = "must be object if parent array's x-kubernetes-list-type is map";
    yield fieldErrors.invalid(at.child('items', 'type'), items.type ?? '', detail);
    return;
  }
  for (const [i, key] of keys.entries()) {
    const property = getOwn(items.properties, key);
    if (!property) yield fieldErrors.invalid(path, keys, 'entries must all be names of item properties');
    else if (property.type === 'array' || property.type === 'object') {
      const detail = "must be a scalar type if parent array's x-kubernetes-list-type is map";
      yield fieldErrors.invalid(at.child('items', 'properties').key(key).child('type'), items.type, detail);
    }
    if (isRepeatedAt(keys, i)) yield fieldErrors.invalid(path, keys, 'must not contain duplicate entries');
  }
}

/** Items and their keys must always have a value, so that they can be compared. */
export function* keyErrors(schema: JSONSchemaProps, at: FieldPath): Errors {
  const listType = schema['x-kubernetes-list-type'];
  const items = schemaAt(schema.items);
  if (!items || (listType !== 'set' && listType !== 'map')) return;
  if (items.nullable) {
    const detail = `cannot be nullable when x-kubernetes-list-type is ${listType}`;
    yield fieldErrors.forbidden(at.child('items', 'nullable'), detail);
  }
  if (listType === 'set') return;
  for (const key of schema['x-kubernetes-list-map-keys'] ?? []) {
    const property = getOwn(items.properties, key);
    if (!property) continue;
    const path = at.child('items', 'properties').key(key);
    if (!items.required?.includes(key) && property.default === undefined) {
      const detail =
        'this property is in x-kubernetes-list-map-keys, so it must have a default or be a required property';
      yield fieldErrors.required(path.child('default'), detail);
    }
    if (property.nullable) {
      const detail = 'this property is in x-kubernetes-list-map-keys, so it cannot be nullable';
      yield fieldErrors.forbidden(path.child('nullable'), detail);
    }
  }
}
