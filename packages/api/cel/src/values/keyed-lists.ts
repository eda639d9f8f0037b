import { getOwn } from '@trireme/base';
import { formatJson } from '@trireme/schema';
import { escapeName } from '../types/escape-name.ts';
import { jsonOf } from './read-json.ts';
import { Duration, List, type ListKeys, Mapping, Optional, Timestamp, Uint, type Value, ValueList } from './value.ts';
import { countWork } from './work-limit.ts';

/** The items of a list of type set or map, by a text that is the same for equal keys. */
export function itemsByKey(list: List, keys: ListKeys): Map<string, Value> {
  const items = new Map<string, Value>();
  for (let i = 0; i < list.size; i++) {
    const item = list.at(i);
    items.set(itemKey(item, keys), item);
  }
  return items;
}

/** `a + b`: items of `b` replace those of `a` with the same key, in their places. New ones follow. */
export function mergeKeyedLists(a: List, b: List, keys: ListKeys): ValueList {
  const merged = itemsByKey(a, keys);
  for (const [key, item] of itemsByKey(b, keys)) merged.set(key, item);
  return new ValueList([...merged.values()], keys);
}

function itemKey(item: Value, keys: ListKeys): string {
  if (keys === 'set' || !(item instanceof Mapping)) return textOf(item);
  // Some names of keys cannot be written in expressions, but the data has them.
  const json = jsonOf(item) as Readonly<Record<string, unknown>> | undefined;
  return keys
    .map((key) => (json ? formatJson(getOwn(json, key)) : textOf(item.find(escapeName(key) ?? key) ?? null)))
    .join();
}

function textOf(value: Value): string {
  countWork(1);
  if (value instanceof Uint) return String(value.value);
  if (value instanceof Timestamp || value instanceof Duration) return `${value.typeName} ${value.nanos}`;
  if (value instanceof List) return `[${Array.from({ length: value.size }, (_, i) => textOf(value.at(i))).join()}]`;
  if (value instanceof Mapping) {
    const fields = value.keys().map((key) => `${textOf(key)}:${textOf(value.find(key) ?? null)}`);
    return `{${fields.sort().join()}}`;
  }
  if (value instanceof Optional) return `?${value.value === undefined ? '' : textOf(value.value)}`;
  return typeof value === 'string' ? JSON.stringify(value) : String(value);
}
