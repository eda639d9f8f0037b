import { compareText } from '@trireme/base';

/**
 * A set of paths in an object, as a tree of path elements in the form of FieldsV1: 'f:name' a field, 'k:{...}' an
 * element of a keyed list, 'v:...' a value of a set, 'i:0' an index. Immutable; a child is never empty.
 */
export interface FieldSet {
  /** True if the path of this node is itself in the set. */
  readonly member: boolean;
  readonly children: ReadonlyMap<string, FieldSet>;
}

const noChildren: ReadonlyMap<string, FieldSet> = new Map();

export const emptyFieldSet: FieldSet = { member: false, children: noChildren };
/** The set that has only the path of its node. */
export const leafFieldSet: FieldSet = { member: true, children: noChildren };

export function isEmptyFieldSet(set: FieldSet): boolean {
  return !set.member && set.children.size === 0;
}

/** A set with these children, without the empty ones. */
export function fieldSetOf(member: boolean, children: Iterable<readonly [string, FieldSet]>): FieldSet {
  const kept = new Map<string, FieldSet>();
  for (const [element, child] of children) if (!isEmptyFieldSet(child)) kept.set(element, child);
  if (kept.size === 0) return member ? leafFieldSet : emptyFieldSet;
  return { member, children: kept };
}

export function asMember(set: FieldSet): FieldSet {
  return set.member ? set : { member: true, children: set.children };
}

/** The set of these paths, each a list of path elements. */
export function fieldSetOfPaths(paths: Iterable<readonly string[]>): FieldSet {
  let set = emptyFieldSet;
  for (const path of paths) {
    set = unionFieldSets(
      set,
      path.reduceRight<FieldSet>(
        (inner, element) => ({ member: false, children: new Map([[element, inner]]) }),
        leafFieldSet,
      ),
    );
  }
  return set;
}

export function unionFieldSets(a: FieldSet, b: FieldSet): FieldSet {
  if (a === b || isEmptyFieldSet(b)) return a;
  if (isEmptyFieldSet(a)) return b;
  const children = new Map(a.children);
  for (const [element, child] of b.children) {
    const other = children.get(element);
    children.set(element, other ? unionFieldSets(other, child) : child);
  }
  return { member: a.member || b.member, children };
}

/** Joins halves, because each union copies its first set: one after another would take quadratic time. */
export function unionOfAll(sets: readonly FieldSet[]): FieldSet {
  if (sets.length <= 1) return sets[0] ?? emptyFieldSet;
  const half = sets.length >> 1;
  return unionFieldSets(unionOfAll(sets.slice(0, half)), unionOfAll(sets.slice(half)));
}

export function intersectFieldSets(a: FieldSet, b: FieldSet): FieldSet {
  if (a === b) return a;
  const children: [string, FieldSet][] = [];
  for (const [element, child] of a.children) {
    const other = b.children.get(element);
    if (other) children.push([element, intersectFieldSets(child, other)]);
  }
  return fieldSetOf(a.member && b.member, children);
}

/** The paths of `a` that are not in `b`. Keeps paths below a path of `b`. Returns `a` itself if nothing is removed. */
export function subtractFieldSets(a: FieldSet, b: FieldSet): FieldSet {
  if (a === b) return emptyFieldSet;
  let children: Map<string, FieldSet> | undefined;
  // One large set may be subtracted from the small sets of many managers.
  for (const element of (a.children.size < b.children.size ? a : b).children.keys()) {
    const child = a.children.get(element);
    const other = b.children.get(element);
    const left = child && other && subtractFieldSets(child, other);
    if (!left || left === child) continue;
    children ??= new Map(a.children);
    if (isEmptyFieldSet(left)) children.delete(element);
    else children.set(element, left);
  }
  const member = a.member && !b.member;
  if (!children && member === a.member) return a;
  const kept = children ?? a.children;
  return kept.size > 0 ? { member, children: kept } : fieldSetOf(member, kept);
}

/** The paths of `a` that are neither in `b` nor below a path of `b`. */
export function subtractFieldSetsDeep(a: FieldSet, b: FieldSet): FieldSet {
  if (b.member) return emptyFieldSet;
  if (isEmptyFieldSet(b)) return a;
  const children = [...a.children].map(([element, child]): [string, FieldSet] => {
    const other = b.children.get(element);
    return [element, other ? subtractFieldSetsDeep(child, other) : child];
  });
  return fieldSetOf(a.member, children);
}

export function equalFieldSets(a: FieldSet, b: FieldSet): boolean {
  if (a === b) return true;
  if (a.member !== b.member || a.children.size !== b.children.size) return false;
  for (const [element, child] of a.children) {
    const other = b.children.get(element);
    if (!other || !equalFieldSets(child, other)) return false;
  }
  return true;
}

export function hasPath(set: FieldSet, path: readonly string[]): boolean {
  let at: FieldSet | undefined = set;
  for (const element of path) at = at?.children.get(element);
  return at?.member ?? false;
}

const isIndex = (element: string): boolean => element.charCodeAt(0) === 105;

/** Fields ('f:'), then keys ('k:'), then values ('v:'), then indexes ('i:'), each in the order of their text. */
export function sortedChildren(set: FieldSet): readonly (readonly [string, FieldSet])[] {
  const children = [...set.children];
  if (children.length < 2) return children;
  return children.sort(([a], [b]) => (isIndex(a) === isIndex(b) ? compareText(a, b) : isIndex(a) ? 1 : -1));
}

/**
 * Every path of the set in the order in which upstream lists conflicts: at each node first its members, then theirs.
 */
export function* fieldPathsOf(set: FieldSet): Generator<readonly string[]> {
  if (set.member) yield [];
  yield* pathsBelow(set, []);
}

function* pathsBelow(set: FieldSet, prefix: readonly string[]): Generator<readonly string[]> {
  const children = sortedChildren(set);
  for (const [element, child] of children) if (child.member) yield [...prefix, element];
  for (const [element, child] of children) yield* pathsBelow(child, [...prefix, element]);
}
