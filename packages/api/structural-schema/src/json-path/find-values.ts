import { getOwn, isJsonObject, type JsonValue } from '@trireme/base';
import { isNumber } from '@trireme/schema';
import type { FilterOperator, JsonPathStep } from './parse-json-path.ts';

/** The values at a JSONPath. Undefined where kubectl reports an error, such as an index beyond the list. */
export function findValues(value: JsonValue, steps: readonly JsonPathStep[]): readonly JsonValue[] | undefined {
  let found: readonly JsonValue[] | undefined = [value];
  for (const step of steps) found = found && take(found, step);
  return found;
}

function take(values: readonly JsonValue[], step: JsonPathStep): readonly JsonValue[] | undefined {
  switch (step.kind) {
    case 'field':
      return values.flatMap((value) => fieldOf(value, step.name));
    case 'wildcard':
      return values.flatMap(contentOf);
    case 'descend':
      return values.flatMap(containersIn);
    case 'literal':
      return values.map(() => step.value);
    case 'union':
      return collect(step.paths, (path) => followAll(values, path));
    case 'slice':
      return collect(values, (value) => slice(value, step.start, step.end));
    case 'filter':
      return collect(values, (value) => filter(value, step));
  }
}

function followAll(values: readonly JsonValue[], path: readonly JsonPathStep[]): readonly JsonValue[] | undefined {
  return collect(values, (value) => findValues(value, path));
}

/** Joins the results. Undefined if one of them is. */
function collect<T>(
  items: readonly T[],
  find: (item: T) => readonly JsonValue[] | undefined,
): readonly JsonValue[] | undefined {
  const results: JsonValue[] = [];
  for (const item of items) {
    const found = find(item);
    if (!found) return undefined;
    results.push(...found);
  }
  return results;
}

function fieldOf(value: JsonValue, name: string): readonly JsonValue[] {
  const found = isJsonObject(value) ? getOwn(value, name) : undefined;
  return found === undefined ? [] : [found];
}

function contentOf(value: JsonValue): readonly JsonValue[] {
  if (Array.isArray(value)) return value as readonly JsonValue[];
  if (!isJsonObject(value)) return [];
  return Object.values(value).flatMap((item) => (item === undefined ? [] : [item]));
}

function containersIn(value: JsonValue): readonly JsonValue[] {
  const content = contentOf(value);
  return content.length === 0 ? [] : [value, ...content.flatMap(containersIn)];
}

function slice(value: JsonValue, from: number, to: number | 'next' | 'open'): readonly JsonValue[] | undefined {
  if (value === null) return [];
  if (!Array.isArray(value)) return undefined;
  const items = value as readonly JsonValue[];
  const start = from < 0 ? from + items.length : from;
  const limit = to === 'next' ? from + 1 : to;
  // A single item from the end: -1 has the limit 0, which means the end here.
  const end =
    limit === 'open' || (to === 'next' && limit === 0) ? items.length : limit < 0 ? limit + items.length : limit;
  if (start === end) return [];
  return start < 0 || start >= items.length || end > items.length || end < start ? undefined : items.slice(start, end);
}

function filter(
  value: JsonValue,
  { left, operator, right }: Extract<JsonPathStep, { readonly kind: 'filter' }>,
): readonly JsonValue[] | undefined {
  if (!Array.isArray(value)) return undefined;
  const results: JsonValue[] = [];
  for (const item of value as readonly JsonValue[]) {
    const lefts = findValues(item, left);
    if (operator === 'exists') {
      if (lefts?.length) results.push(item);
      continue;
    }
    const rights = findValues(item, right);
    const fits = lefts?.length === 1 && rights?.length === 1 ? compare(lefts[0], rights[0], operator) : undefined;
    if (fits === undefined) return undefined;
    if (fits) results.push(item);
  }
  return results;
}

/** Undefined for values that cannot be compared. */
function compare(
  left: JsonValue | undefined,
  right: JsonValue | undefined,
  operator: Exclude<FilterOperator, 'exists'>,
): boolean | undefined {
  const isAlike = typeof left === typeof right || (isNumber(left) && isNumber(right));
  if (!isAlike || typeof left === 'object' || left === undefined || right === undefined) {
    return undefined;
  }
  if (operator === '==') return left === right;
  if (operator === '!=') return left !== right;
  if (typeof left === 'boolean' || right === null) return undefined;
  if (operator === '<') return left < right;
  if (operator === '<=') return left <= right;
  return operator === '>' ? left > right : left >= right;
}
