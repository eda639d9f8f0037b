import { canonicalJson, type FieldError, type FieldPath, fieldErrors, fieldPath } from '@trireme/api-machinery';
import { getOwn, isJsonObject, type JsonValue } from '@trireme/base';
import type { SchemaNode } from '../schema-node.ts';

/** Checks that sets have no equal items, and lists of type 'map' no equal keys. */
export function validateLists(value: JsonValue, node: SchemaNode | undefined, at = fieldPath()): readonly FieldError[] {
  if (!node || typeof value !== 'object' || value === null) return [];
  const errors: FieldError[] = [];
  visit(value, node, at, errors);
  return errors;
}

function visit(value: JsonValue, node: SchemaNode, at: FieldPath, errors: FieldError[]): void {
  if (typeof value !== 'object' || value === null) return;
  if (isJsonObject(value)) {
    for (const name in value) {
      const item = value[name];
      if (typeof item !== 'object' || item === null) continue;
      const property = node.property(name);
      const field = property ?? node.values;
      if (field) visit(item, field, property ? at.child(name) : at.key(name), errors);
    }
    return;
  }
  const items = value as readonly JsonValue[];
  const type = node.schema['x-kubernetes-list-type'];
  if (type === 'set') errors.push(...repeated(items, itself, itself, at));
  if (type === 'map') errors.push(...repeatedKeys(items, node, at));
  if (!node.items) return;
  for (const [i, item] of items.entries()) visit(item, node.items, at.index(i), errors);
}

const itself = (item: JsonValue): JsonValue => item;

function repeatedKeys(items: readonly JsonValue[], node: SchemaNode, at: FieldPath): readonly FieldError[] {
  const strange = items.findIndex((item) => item !== null && !isJsonObject(item));
  if (strange >= 0) {
    return [fieldErrors.invalid(at.index(strange), items[strange], 'must be an object for an array of list-type map')];
  }
  const names = node.schema['x-kubernetes-list-map-keys'] ?? [];
  const keyOf = (item: JsonValue): JsonValue[] =>
    names.map((name) => (isJsonObject(item) ? getOwn(item, name) : null) ?? null);
  const shown = (item: JsonValue): JsonValue =>
    isJsonObject(item)
      ? Object.fromEntries(names.flatMap((name) => (getOwn(item, name) === undefined ? [] : [[name, item[name]]])))
      : {};
  return repeated(items, keyOf, shown, at);
}

/** An error for the second of several items with equal keys. Further ones are not reported. */
function repeated(
  items: readonly JsonValue[],
  keyOf: (item: JsonValue) => JsonValue,
  shown: (item: JsonValue) => JsonValue,
  at: FieldPath,
): readonly FieldError[] {
  if (items.length <= 1) return [];
  const counts = new Map<string, number>();
  const errors: FieldError[] = [];
  for (const [i, item] of items.entries()) {
    const text = canonicalJson(keyOf(item));
    const count = (counts.get(text) ?? 0) + 1;
    counts.set(text, count);
    if (count === 2) errors.push(fieldErrors.duplicate(at.index(i), shown(item)));
  }
  return errors;
}
