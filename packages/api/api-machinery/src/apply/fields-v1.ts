import { CodedError, isJsonObject, type JsonObject, type JsonValue, remember } from '@trireme/base';
import { formatJson, parseExactJson, parseJson } from '@trireme/schema';
import { emptyFieldSet, type FieldSet, leafFieldSet, sortedChildren } from './field-set.ts';

/** The path element of a list item with these keys. Sorts the keys, so that equal keys give equal texts. */
export function keyElement(key: Readonly<Record<string, JsonValue>>): string {
  const sorted = Object.keys(key)
    .sort()
    .map((name) => `${JSON.stringify(name)}:${formatJson(key[name])}`);
  return `k:{${sorted.join(',')}}`;
}

export function valueElement(value: JsonValue): string {
  return `v:${formatJson(value)}`;
}

function malformed(element: string): never {
  throw new CodedError('invalid-fields', `parse FieldsV1: ${JSON.stringify(element)} is no path element`);
}

function valueIn(text: string, element: string): JsonValue {
  try {
    return parseJson(text).value;
  } catch {
    return malformed(element);
  }
}

function canonical(element: string): string {
  const text = element.slice(2);
  switch (element.slice(0, 2)) {
    case 'k:': {
      const key = valueIn(text, element);
      return isJsonObject(key) ? keyElement(key as Record<string, JsonValue>) : malformed(element);
    }
    case 'v:':
      return valueElement(valueIn(text, element));
    case 'i:':
      return /^\d+$/.test(text) ? element : malformed(element);
    default:
      return malformed(element);
  }
}

/** {'f:a': {'.': {}, 'f:b': {}}} -> the paths a and a.b. Throws a CodedError 'invalid-fields'. */
export function parseFieldsV1(fields: unknown): FieldSet {
  return isJsonObject(fields) ? parseObject(fields) : malformed(formatJson(fields) ?? 'undefined');
}

const parseObject = remember((fields: JsonObject) => parseNode(fields, emptyFieldSet));

function parseNode(fields: unknown, whenEmpty: FieldSet): FieldSet {
  if (!isJsonObject(fields)) return malformed(formatJson(fields) ?? 'undefined');
  const elements = Object.keys(fields);
  if (elements.length === 0) return whenEmpty;
  const children = new Map<string, FieldSet>();
  let member = false;
  for (const element of elements) {
    if (element === '.') member = true;
    else
      children.set(element.startsWith('f:') ? element : canonical(element), parseNode(fields[element], leafFieldSet));
  }
  if (children.size > 0) return { member, children };
  return member ? leafFieldSet : whenEmpty;
}

/** A set in the form of `managedFields[].fieldsV1`. */
export function formatFieldsV1(set: FieldSet): JsonObject {
  return formatChildren(set, formatOnce);
}

/** The sets of the fields at the top, such as the spec, are often those of an earlier object. */
const formatOnce = remember(formatNode);

function formatNode(set: FieldSet): JsonObject {
  return set.children.size === 0 ? {} : formatChildren(set, formatNode, set.member ? { '.': {} } : {});
}

function formatChildren(
  set: FieldSet,
  format: (child: FieldSet) => JsonObject,
  result: Record<string, JsonObject> = {},
): JsonObject {
  for (const [element, child] of sortedChildren(set)) result[element] = format(child);
  return result;
}

function elementText(element: string): string {
  const text = element.slice(2);
  switch (element.charAt(0)) {
    case 'k': {
      const key = parseExactJson(text) as Record<string, JsonValue>;
      return `[${Object.entries(key)
        .map(([name, value]) => `${name}=${formatJson(value)}`)
        .join(',')}]`;
    }
    case 'v':
      return `[=${text}]`;
    case 'i':
      return `[${text}]`;
    default:
      return `.${text}`;
  }
}

/** A path as conflicts print it: '.spec.containers[name="web"].image'. */
export function fieldPathText(path: readonly string[]): string {
  return path.map(elementText).join('');
}
