/**
 * A map from text that never changes: `with` and `without` return a new map. They copy one path of a tree, so they are
 * cheap for large maps too.
 */
export interface ImmutableMap<V> {
  get(key: string): V | undefined;
  with(key: string, value: V): ImmutableMap<V>;
  without(key: string): ImmutableMap<V>;
}

/** A leaf has entries. The levels above it have a child for each value of `bitsPerLevel` bits of the key's hash. */
type Tree<V> = readonly (Tree<V> | undefined)[] | Leaf<V>;
type Leaf<V> = readonly { readonly key: string; readonly value: V }[];

const bitsPerLevel = 5;
const levels = 3;
const width = 1 << bitsPerLevel;

export function createImmutableMap<V>(tree?: Tree<V>): ImmutableMap<V> {
  const replace = (key: string, entries: Leaf<V>): ImmutableMap<V> =>
    createImmutableMap(
      withLeaf(tree, hashOf(key), levels, (leaf) => leaf.filter((entry) => entry.key !== key).concat(entries)),
    );
  return {
    get: (key) => leafAt(tree, hashOf(key), levels).find((entry) => entry.key === key)?.value,
    with: (key, value) => replace(key, [{ key, value }]),
    without: (key) => replace(key, []),
  };
}

function leafAt<V>(tree: Tree<V> | undefined, hash: number, depth: number): Leaf<V> {
  if (!tree || depth === 0) return (tree ?? []) as Leaf<V>;
  return leafAt(tree[hash % width] as Tree<V> | undefined, hash >>> bitsPerLevel, depth - 1);
}

function withLeaf<V>(
  tree: Tree<V> | undefined,
  hash: number,
  depth: number,
  change: (leaf: Leaf<V>) => Leaf<V>,
): Tree<V> {
  if (depth === 0) return change((tree ?? []) as Leaf<V>);
  const children = (tree?.slice() ?? new Array(width)) as (Tree<V> | undefined)[];
  children[hash % width] = withLeaf(children[hash % width], hash >>> bitsPerLevel, depth - 1, change);
  return children;
}

export function hashOf(key: string): number {
  let hash = 0;
  for (let i = 0; i < key.length; i++) hash = (Math.imul(hash, 31) + key.charCodeAt(i)) | 0;
  return (hash ^ (hash >>> 15)) & (width ** levels - 1);
}
