import { equalJson, isJsonObject, isShared, type JsonValue, rememberShared } from '@trireme/base';
import { emptyFieldSet, type FieldSet, isEmptyFieldSet, leafFieldSet, subtractFieldSetsDeep } from './field-set.ts';
import { type Shape, shapeBelow } from './shape.ts';
import { childrenOf, viewPair } from './typed-value.ts';

/** The paths that differ between two versions of an object. */
export interface Comparison {
  readonly added: FieldSet;
  readonly removed: FieldSet;
  readonly modified: FieldSet;
}

const same: Comparison = { added: emptyFieldSet, removed: emptyFieldSet, modified: emptyFieldSet };
const addedLeaf: Comparison = { ...same, added: leafFieldSet };
const removedLeaf: Comparison = { ...same, removed: leafFieldSet };
const modifiedLeaf: Comparison = { ...same, modified: leafFieldSet };

export function isSame({ added, removed, modified }: Comparison): boolean {
  return isEmptyFieldSet(added) && isEmptyFieldSet(removed) && isEmptyFieldSet(modified);
}

/** Items that share a path element have one owner, so they are compared as a whole. */
function compareItems(old: readonly JsonValue[], next: readonly JsonValue[], shape: Shape): Comparison {
  if (old.length <= 1 && next.length <= 1) return compareValues(old[0], next[0], shape);
  if (old.length > 1 && next.length > 1) return equalJson(old, next) ? same : modifiedLeaf;
  return {
    added: next.length > 1 ? leafFieldSet : compareValues(undefined, next[0], shape).added,
    removed: old.length > 1 ? leafFieldSet : compareValues(old[0], undefined, shape).removed,
    modified: emptyFieldSet,
  };
}

const noFields: ReadonlyMap<string, JsonValue> = new Map();

/**
 * Compares two versions of a stored object; undefined means an absent value. Fields that Go structs always have count
 * as present in both versions. Otherwise a manager that sets a field inside such a struct would also own the struct.
 */
export function compareValues(old: JsonValue | undefined, next: JsonValue | undefined, shape: Shape): Comparison {
  if (old === next) return same;
  if (typeof old === 'string' && typeof next === 'string') return modifiedLeaf;
  if (!isShared(next)) return compareDifferent(old, next, shape);
  if (old === undefined) return compareWithAbsent(next, shape);
  // Every new object is compared with an object whose spec is empty.
  return isEmptyObject(old) ? compareWithEmpty(next, shape) : compareDifferent(old, next, shape);
}

const compareWithAbsent = rememberShared((next: JsonValue, shape: Shape) => compareDifferent(undefined, next, shape));
const compareWithEmpty = rememberShared((next: JsonValue, shape: Shape) => compareDifferent({}, next, shape));

function isEmptyObject(value: JsonValue): boolean {
  return isJsonObject(value) && Object.keys(value).length === 0;
}

function compareDifferent(old: JsonValue | undefined, next: JsonValue | undefined, shape: Shape): Comparison {
  const pair = viewPair(old, next, shape);
  if (pair.kind === 'leaf') {
    if (old === undefined) return addedLeaf;
    if (next === undefined) return removedLeaf;
    return equalJson(old, next) ? same : modifiedLeaf;
  }
  const [before, after] = [childrenOf(pair.left, shape, pair.right), childrenOf(pair.right, shape, pair.left)];
  const unset = shape.kind === 'struct' ? shape.unset : noFields;
  const unsetIn = (whole: JsonValue | undefined, element: string): readonly JsonValue[] => {
    const value = whole === undefined ? undefined : unset.get(element);
    return value === undefined ? [] : [value];
  };
  // Decoding fills in these structs. So if one is absent in the new version, an apply has removed it.
  const isGone = (element: string): boolean => before.has(element) && isJsonObject(unset.get(element));
  // If both versions have the parent, a field that neither of them sets is equal in both.
  const comesOrGoes = old === undefined || next === undefined;
  const changes = {
    added: new Map<string, FieldSet>(),
    removed: new Map<string, FieldSet>(),
    modified: new Map<string, FieldSet>(),
  };
  const compareChild = (element: string): void => {
    const left = before.get(element) ?? unsetIn(old, element);
    const right = after.get(element) ?? (isGone(element) ? [] : unsetIn(next, element));
    const { added, removed, modified } = compareItems(left, right, shapeBelow(shape, element));
    if (!isEmptyFieldSet(added)) changes.added.set(element, added);
    if (!isEmptyFieldSet(removed)) changes.removed.set(element, removed);
    if (!isEmptyFieldSet(modified)) changes.modified.set(element, modified);
  };
  for (const element of before.keys()) compareChild(element);
  for (const element of after.keys()) if (!before.has(element)) compareChild(element);
  if (comesOrGoes)
    for (const element of unset.keys()) if (!before.has(element) && !after.has(element)) compareChild(element);
  return {
    added: parentOf(old === undefined, changes.added),
    removed: parentOf(next === undefined, changes.removed),
    modified: parentOf(false, changes.modified),
  };
}

/** `children` has no empty sets. */
function parentOf(member: boolean, children: ReadonlyMap<string, FieldSet>): FieldSet {
  if (children.size > 0) return { member, children };
  return member ? leafFieldSet : emptyFieldSet;
}

/** The comparison without the paths in `ignored` and all paths below them. */
export function ignoreFields(comparison: Comparison, ignored: FieldSet): Comparison {
  if (isEmptyFieldSet(ignored)) return comparison;
  return {
    added: subtractFieldSetsDeep(comparison.added, ignored),
    removed: subtractFieldSetsDeep(comparison.removed, ignored),
    modified: subtractFieldSetsDeep(comparison.modified, ignored),
  };
}
