import { equalJson, getOwn, isJsonObject, type JsonValue, setOwn } from '@trireme/base';
import type { FieldSet } from './field-set.ts';
import { type Shape, shapeBelow } from './shape.ts';
import { childrenOf, elementsOf, type View, viewOf, viewPair } from './typed-value.ts';

/** An entry of a merged list: an element of the configuration, or the index of a live item that is not in it. */
type Place = { readonly applied: string } | { readonly live: number };

/**
 * The order of a merged list. Elements of the configuration keep their order. Live elements that are not in the
 * configuration keep their places between them. Live elements may repeat.
 */
function mergedOrder(live: readonly string[], applied: readonly string[]): readonly Place[] {
  const inApplied = new Set(applied);
  const inLive = new Set(live);
  const shared = applied.filter((element) => inLive.has(element));
  const result: Place[] = [];
  const taken = new Set<string>();
  let sharedAt = 0;
  let i = 0;
  let j = 0;
  const take = (element: string): void => {
    result.push({ applied: element });
    taken.add(element);
    if (element === shared[sharedAt]) sharedAt++;
  };
  while (i < live.length || j < applied.length) {
    const left = live[i];
    const right = applied[j];
    if (left !== undefined && left === right) {
      take(left);
      i++;
      j++;
    } else if (left !== undefined && !inApplied.has(left)) {
      result.push({ live: i });
      i++;
    } else if (left !== undefined && (taken.has(left) || (right !== undefined && shared[sharedAt] !== left))) i++;
    else if (right !== undefined) {
      take(right);
      j++;
    } else i++;
  }
  return result;
}

function mergeLists(live: View, applied: View, shape: Shape): readonly JsonValue[] {
  const items = live.kind === 'list' ? live.items : [];
  const elements = elementsOf(items, shape);
  const under = childrenOf(live, shape);
  const over = childrenOf(applied, shape);
  return mergedOrder(elements, [...over.keys()]).flatMap((place) => {
    if ('live' in place) return [items[place.live] as JsonValue];
    const same = under.get(place.applied);
    // If live items repeat, there is no single item to merge with, so the configuration replaces all of them.
    const old = same?.length === 1 ? same[0] : undefined;
    const item = mergeValues(old, over.get(place.applied)?.[0], shapeBelow(shape, place.applied));
    return item === undefined ? [] : [item];
  });
}

/**
 * Merges an applied configuration into the live value. Undefined means an absent value. Returns the live value itself if nothing
 * changes.
 */
export function mergeValues(
  live: JsonValue | undefined,
  applied: JsonValue | undefined,
  shape: Shape,
): JsonValue | undefined {
  if (applied === undefined || live === applied) return live;
  if (live === undefined) return applied;
  const pair = viewPair(live, applied, shape);
  if (pair.kind === 'leaf') return equalJson(live, applied) ? live : applied;
  if (pair.kind === 'list') {
    const items = mergeLists(pair.left, pair.right, shape);
    const isSame = Array.isArray(live) && live.length === items.length && items.every((item, i) => item === live[i]);
    return isSame ? live : items;
  }
  const before = isJsonObject(live) ? live : {};
  let merged: Record<string, JsonValue | undefined> | undefined;
  for (const [element, [child]] of childrenOf(pair.right, shape, pair.left)) {
    const name = element.slice(2);
    const old = getOwn(before, name);
    const value = mergeValues(old, child, shapeBelow(shape, element));
    if (value === old) continue;
    merged ??= { ...before };
    setOwn(merged, name, value);
  }
  return merged ?? before;
}

/** The value without the members of `gone`. A list or map that loses all its items stays as an empty one. */
export function removeItems(value: JsonValue, gone: FieldSet, shape: Shape): JsonValue {
  const view = viewOf(value, shape);
  if (view.kind === 'leaf' || gone.children.size === 0) return value;
  const keep = (element: string, child: JsonValue): JsonValue | undefined => {
    const below = gone.children.get(element);
    if (below?.member) return undefined;
    return below ? removeItems(child, below, shapeBelow(shape, element)) : child;
  };
  if (view.kind === 'list') {
    const elements = elementsOf(view.items, shape);
    const items = view.items.flatMap((item, i) => {
      const next = keep(elements[i] as string, item);
      return next === undefined ? [] : [next];
    });
    return items;
  }
  const kept = Object.entries(view.entries).flatMap(([name, child]) => {
    const next = child === undefined ? undefined : keep(`f:${name}`, child);
    return next === undefined ? [] : [[name, next] as const];
  });
  return Object.fromEntries(kept);
}
