import { equalJson, getOwn, isJsonObject } from '@trireme/base';

function isEmpty(value: unknown): boolean {
  if (value === undefined || value === null) return true;
  if (Array.isArray(value)) return value.length === 0;
  return isJsonObject(value) && Object.keys(value).length === 0;
}

/**
 * Compares two JSON values without their type: absent, null, [] and {} are equal. To compare user input whose type is
 * known, such as pod templates, use `equalAsType`.
 */
export function semanticEqual(a: unknown, b: unknown): boolean {
  if (a === b || (isEmpty(a) && isEmpty(b))) return true;
  if (Array.isArray(a)) {
    return Array.isArray(b) && a.length === b.length && a.every((item, i) => semanticEqual(item, b[i]));
  }
  if (!isJsonObject(a) || !isJsonObject(b)) return equalJson(a, b);
  for (const key of Object.keys(a)) if (!semanticEqual(a[key], getOwn(b, key))) return false;
  for (const key of Object.keys(b)) if (!Object.hasOwn(a, key) && !isEmpty(b[key])) return false;
  return true;
}
