import { equalJson, isJsonObject, type JsonValue } from '@trireme/base';
import { type NoiseOptions, withoutNoise } from './without-noise.ts';

export interface ChangedField {
  /** Items of lists go by their name or type if they have one: 'spec.containers[web].image'. */
  readonly path: string;
  readonly before?: JsonValue | undefined;
  readonly after?: JsonValue | undefined;
}

/** The innermost fields that differ between two versions of an object, without noise. */
export function changedFields(before: object, after: object, options: NoiseOptions = {}): readonly ChangedField[] {
  return compare('', withoutNoise(before, options), withoutNoise(after, options));
}

function compare(path: string, before: JsonValue | undefined, after: JsonValue | undefined): readonly ChangedField[] {
  if (before !== undefined && after !== undefined && equalJson(before, after)) return [];
  const [old, current] = [partsOf(before), partsOf(after)];
  const isList = Array.isArray(before ?? after);
  const keys = new Set([...(old?.keys() ?? []), ...(current?.keys() ?? [])]);
  const isSameShape =
    old && current && (before === undefined || after === undefined ? !isList : isList === Array.isArray(after));
  const inner = [...(isSameShape ? keys : [])].flatMap((key) =>
    compare(isList ? `${path}[${key}]` : `${path && `${path}.`}${key}`, old?.get(key), current?.get(key)),
  );
  return inner.length > 0 ? inner : [{ path, before, after }];
}

/** Undefined for a value that is compared as a whole. */
function partsOf(value: JsonValue | undefined): ReadonlyMap<string, JsonValue | undefined> | undefined {
  if (value === undefined) return new Map();
  if (isJsonObject(value)) return new Map(Object.entries(value));
  if (!Array.isArray(value) || !value.every(isJsonObject)) return undefined;
  const named = new Map(value.map((item, at) => [String(item.name ?? item.type ?? at), item]));
  return named.size === value.length ? named : new Map(value.map((item, at) => [String(at), item]));
}

/** One line: 'spec.replicas: 2 → 3'. Long values are left out. */
export function formatField({ path, before, after }: ChangedField): string {
  const [old, current] = [shortText(before), shortText(after)];
  if (after === undefined) return `${path} removed`;
  if (before === undefined) return current === undefined ? `${path} added` : `${path}: ${current}`;
  return old === undefined || current === undefined ? `${path} changed` : `${path}: ${old} → ${current}`;
}

function shortText(value: JsonValue | undefined): string | undefined {
  if (value === undefined || (typeof value === 'object' && value !== null)) return undefined;
  const text = value === '' ? '""' : String(value);
  return text.length <= 80 && !text.includes('\n') ? text : undefined;
}
