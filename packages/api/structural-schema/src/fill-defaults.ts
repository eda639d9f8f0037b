import { getOwn, isJsonObject, type JsonValue, setOwn } from '@trireme/base';
import type { SchemaNode } from './schema-node.ts';

/**
 * Sets the defaults of absent fields, and of null where the schema does not allow it. A default may have fields with
 * defaults of their own. Returns the same value if nothing changes.
 */
export function fillDefaults(value: JsonValue, node: SchemaNode | undefined): JsonValue {
  if (!node || typeof value !== 'object' || value === null) return value;
  return isJsonObject(value) ? fillObject(value, node) : fillList(value, node);
}

function fillObject(value: Readonly<Record<string, JsonValue | undefined>>, node: SchemaNode): JsonValue {
  let copy: Record<string, unknown> | undefined;
  const set = (name: string, next: JsonValue): void => {
    copy ??= { ...value };
    setOwn(copy, name, next);
  };
  for (const { name, node: field, fallback } of node.propertiesWithDefault) {
    const present = getOwn(value, name);
    if (present === undefined || (present === null && !field.nullable)) set(name, fillDefaults(fallback, field));
  }
  for (const name in value) {
    const item = value[name];
    if (item === undefined) continue;
    const defaulted = fillChild(item, node.field(name));
    if (defaulted !== item) set(name, defaulted);
  }
  return (copy as JsonValue | undefined) ?? value;
}

function fillList(value: readonly JsonValue[], node: SchemaNode): JsonValue {
  const { items } = node;
  if (!items) return value;
  let copy: JsonValue[] | undefined;
  for (let i = 0; i < value.length; i++) {
    const item = value[i] as JsonValue;
    const defaulted = fillChild(item, items);
    if (defaulted === item) continue;
    copy ??= [...value];
    copy[i] = defaulted;
  }
  return copy ?? value;
}

function fillChild(item: JsonValue, node: SchemaNode | undefined): JsonValue {
  const present = item === null && node && !node.nullable ? (node.fallback ?? null) : item;
  return fillDefaults(present, node);
}
