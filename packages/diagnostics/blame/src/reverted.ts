import { equalJson, getOwn, isJsonObject, type JsonObject, type JsonValue } from '@trireme/base';

type Value = JsonValue | undefined;

/** Maps that others add to. Any other part that a write has added goes as a whole. */
const sharedMaps = ['labels', 'annotations', 'data', 'binaryData'];

/** The present object without the effect of one update: each field that the update changed gets its earlier value. */
export function reverted(before: JsonObject, after: JsonObject, current: JsonObject): JsonObject {
  return revertValue(written(before), written(after), current, '') as JsonObject;
}

/** The parts that clients write. */
function written({ status: _status, metadata, ...rest }: JsonObject): JsonObject {
  const { labels, annotations, finalizers } = isJsonObject(metadata) ? metadata : ({} as JsonObject);
  return { ...rest, metadata: { labels, annotations, finalizers } as JsonObject };
}

function revertValue(before: Value, after: Value, current: Value, key: string): Value {
  if (before === undefined ? after === undefined : after !== undefined && equalJson(before, after)) return current;
  const [old, changed, present] = [before, after, current].map((each) =>
    sharedMaps.includes(key) ? (each ?? {}) : each,
  );
  if (isJsonObject(old) && isJsonObject(changed) && isJsonObject(present)) return revertMap(old, changed, present);
  const [oldItems, changedItems, presentItems] = [before, after, current].map(byName);
  if (!oldItems || !changedItems || !presentItems || equalJson(after ?? null, current ?? null)) return before;
  return Object.values(revertMap(oldItems, changedItems, presentItems)) as JsonValue[];
}

function revertMap(before: JsonObject, after: JsonObject, current: JsonObject): JsonObject {
  const keys = new Set([...Object.keys(current), ...Object.keys(before)]);
  return Object.fromEntries(
    [...keys].flatMap((key) => {
      const value = revertValue(getOwn(before, key), getOwn(after, key), getOwn(current, key), key);
      return value === undefined ? [] : [[key, value]];
    }),
  );
}

/** Undefined unless it is a list whose items have distinct names. */
function byName(value: Value = []): JsonObject | undefined {
  if (!Array.isArray(value)) return undefined;
  // The prefix keeps the order of names that look like numbers.
  const entries = value.flatMap((item) =>
    isJsonObject(item) && typeof item.name === 'string' ? [[`:${item.name}`, item] as const] : [],
  );
  const map = Object.fromEntries(entries);
  return Object.keys(map).length === value.length ? map : undefined;
}
