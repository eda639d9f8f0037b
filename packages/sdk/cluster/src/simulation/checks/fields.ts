import { isJsonObject } from '@trireme/base';
import { formatJson } from '@trireme/schema';

/**
 * The values of an object as JSON texts, by paths such as 'spec.replicas'. Items of a list have their name or type in the path, or else
 * their position. Empty objects and lists have no entry.
 */
export function fieldsOf(value: unknown, path = '', fields = new Map<string, string>()): Map<string, string> {
  if (isJsonObject(value)) {
    for (const [name, child] of Object.entries(value)) fieldsOf(child, path ? `${path}.${name}` : name, fields);
  } else if (Array.isArray(value)) {
    const names = value.map((item) => (isJsonObject(item) ? (item.name ?? item.type) : undefined));
    const isNamed = names.every((name) => typeof name === 'string') && new Set(names).size === names.length;
    for (const [i, item] of value.entries()) fieldsOf(item, `${path}[${isNamed ? names[i] : i}]`, fields);
  } else if (value !== undefined) fields.set(path, formatJson(value));
  return fields;
}
