import { getOwn, isJsonObject, type JsonObject, type JsonValue, setOwn } from '@trireme/base';
import { keyElement, valueElement } from './fields-v1.ts';
import type { Shape } from './shape.ts';

/** A value as its shape divides it: a map or list with children, or a leaf that has one owner. */
export type View =
  | { readonly kind: 'leaf' }
  | { readonly kind: 'map'; readonly entries: JsonObject; readonly names: readonly string[] }
  | { readonly kind: 'list'; readonly items: readonly JsonValue[] };

const leaf = { kind: 'leaf' } as const;

/** Empty and null lists and maps are leaves, and so are values that do not fit their shape. */
export function viewOf(value: JsonValue | undefined, shape: Shape): View {
  if (shape.kind === 'leaf') return leaf;
  if (shape.kind === 'list' || shape.kind === 'set') {
    return Array.isArray(value) && value.length > 0 ? { kind: 'list', items: value } : leaf;
  }
  if (!isJsonObject(value)) return leaf;
  const names = Object.keys(value);
  return names.length > 0 ? { kind: 'map', entries: value, names } : leaf;
}

function fits(value: JsonValue | undefined, kind: 'map' | 'list'): boolean {
  if (value === undefined || value === null) return true;
  return kind === 'map' ? isJsonObject(value) : Array.isArray(value);
}

/**
 * Two versions of a value. They are compared by their children if at least one version has children and the other does
 * not have another type.
 */
export function viewPair(
  left: JsonValue | undefined,
  right: JsonValue | undefined,
  shape: Shape,
): { readonly kind: 'leaf' } | { readonly kind: 'map' | 'list'; readonly left: View; readonly right: View } {
  const [a, b] = [viewOf(left, shape), viewOf(right, shape)];
  const kind = a.kind === 'leaf' ? b.kind : a.kind;
  if (kind === 'leaf' || !fits(left, kind) || !fits(right, kind)) return leaf;
  return { kind, left: a, right: b };
}

/** The path element of a list item; undefined if the item lacks its keys or has the wrong type. */
export function itemElement(item: JsonValue, shape: Shape): string | undefined {
  if (shape.kind === 'set') return typeof item === 'object' ? undefined : valueElement(item);
  if (shape.kind !== 'list' || !isJsonObject(item)) return undefined;
  const key: Record<string, JsonValue> = {};
  for (const { name, default: missing } of shape.keys) {
    const value = getOwn(item, name) ?? missing;
    if (value !== undefined && value !== null) setOwn(key, name, value);
  }
  return Object.keys(key).length === 0 ? undefined : keyElement(key);
}

/** The path elements of list items, in order. An item without keys gets its index. */
export function elementsOf(items: readonly JsonValue[], shape: Shape): readonly string[] {
  return items.map((item, i) => itemElement(item, shape) ?? `i:${i}`);
}

const noChildren: ReadonlyMap<string, readonly JsonValue[]> = new Map();

/** Path elements of field names. The same text each time, because a Map finds known text faster than new text. */
const fieldElements = new Map<string, string>();
const mostFieldElements = 10_000;
const longestKeptName = 100;

function fieldElement(name: string): string {
  const known = fieldElements.get(name);
  if (known !== undefined) return known;
  const element = `f:${name}`;
  // Keys of maps are not limited.
  if (fieldElements.size < mostFieldElements && name.length <= longestKeptName) fieldElements.set(name, element);
  return element;
}

/**
 * Children by path element, in order. An element may have several items: a stored pod may repeat names in `env`,
 * although an applied configuration may not. Leaves out the entries of a map that are identical in `except`.
 */
export function childrenOf(view: View, shape: Shape, except?: View): ReadonlyMap<string, readonly JsonValue[]> {
  if (view.kind === 'leaf') return noChildren;
  const children = new Map<string, JsonValue[]>();
  if (view.kind === 'map') {
    const others = except?.kind === 'map' ? except.entries : undefined;
    for (const name of view.names) {
      const value = view.entries[name];
      if (value !== undefined && value !== others?.[name]) children.set(fieldElement(name), [value]);
    }
  } else {
    for (const [i, element] of elementsOf(view.items, shape).entries()) {
      const item = view.items[i] as JsonValue;
      const others = children.get(element);
      if (others) others.push(item);
      else children.set(element, [item]);
    }
  }
  return children;
}
