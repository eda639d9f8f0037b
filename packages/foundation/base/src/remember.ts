/** Memoizes `compute` by the identity of its argument, in a WeakMap. Arguments must be immutable. */
export function remember<Argument extends object, Result extends object>(
  compute: (argument: Argument) => Result,
): (argument: Argument) => Result {
  const known = new WeakMap<Argument, Result>();
  return (argument) => {
    const found = known.get(argument);
    if (found) return found;
    const result = compute(argument);
    known.set(argument, result);
    return result;
  };
}

const firstIndexes = remember(
  (items: readonly unknown[]) => new Map(items.map((item, i) => [item, i] as const).reverse()),
);

/** True if an earlier item equals the item at `index`. Asking for all items takes linear time. The list must not change. */
export function isRepeatedAt(items: readonly unknown[], index: number): boolean {
  const item = items[index];
  return (items.length < 32 ? items.indexOf(item) : firstIndexes(items).get(item)) !== index;
}
