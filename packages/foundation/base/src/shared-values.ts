/**
 * Clients create many objects from one template, and most updates leave the spec as it is. So equal parts of objects are one value
 * in memory, and functions that read only such a part compute their result once for it. Sharing never changes a result.
 */

/** The size limit of each of the two generations, in characters of JSON. A pod's spec has a few thousand. */
const generationLength = 1_000_000;

let recent = new Map<string, object>();
let earlier: ReadonlyMap<string, object> = new Map();
let recentTexts = new Map<unknown, string>();
let recentLength = 0;
/** All shared values. Those of `extendShared` have their parts. */
const shared = new WeakMap<object, Extension | undefined>();

export interface Extension {
  readonly base: object;
  readonly added: Readonly<Record<string, string>>;
}

/**
 * Returns the value that all callers with an equal JSON value share. Neither it nor the argument may change afterwards. Values that
 * were not used for long are forgotten.
 */
export function shareValue<T extends object>(value: T): T {
  if (shared.has(value)) return value;
  const text = textOf(value);
  if (text === undefined) return value;
  const known = recent.get(text);
  if (known) return known as T;
  const found = earlier.get(text) ?? value;
  if (recentLength + text.length > generationLength) {
    earlier = recent;
    recent = new Map();
    recentTexts = new Map();
    recentLength = 0;
  }
  recent.set(text, found);
  recentTexts.set(found, text);
  recentLength += text.length;
  shared.set(found, undefined);
  return found as T;
}

/**
 * A shared value with more fields, such as the spec of a template with the name of one pod's node. The added
 * texts must be valid as they are, and no default may depend on them.
 */
export function extendShared<T extends object>(base: T, added: Extension['added']): T {
  const value = { ...base, ...added };
  const isAppended = !Object.keys(added).some((name) => name in base) && Object.keys(base).length > 0;
  if (isAppended && shared.has(base)) shared.set(value, { base, added });
  return value;
}

export function extensionOf(value: unknown): Extension | undefined {
  return shared.get(value as object);
}

/** The value with this JSON, if it was shared recently. */
export function sharedValueOf(text: string): object | undefined {
  return recent.get(text);
}

/** The JSON of a value that was shared recently. */
export function sharedTextOf(value: unknown): string | undefined {
  const extension = extensionOf(value);
  const text = recentTexts.get(extension?.base ?? value);
  return text && extension ? `${text.slice(0, -1)},${JSON.stringify(extension.added).slice(1)}` : text;
}

/** Undefined for a value with integers beyond 2^53, which has no text in plain JSON. */
function textOf(value: object): string | undefined {
  try {
    return JSON.stringify(value);
  } catch {
    return undefined;
  }
}

export function isShared(value: unknown): value is object {
  return typeof value === 'object' && value !== null && shared.has(value);
}

/**
 * Memoizes `compute` for shared values, in a WeakMap; other values are computed each time. For each value it keeps only
 * the result for the last `context`, such as a schema.
 */
export function rememberShared<Value, Result, Context = void>(
  compute: (value: Value, context: Context) => Result,
): (value: Value, context: Context) => Result {
  const known = new WeakMap<object, { readonly context: Context; readonly result: Result }>();
  return (value, context) => {
    if (!isShared(value)) return compute(value, context);
    const found = known.get(value);
    if (found && found.context === context) return found.result;
    const result = compute(value, context);
    known.set(value, { context, result });
    return result;
  };
}

/**
 * Returns a function that applies `change` once to all equal values. Its result is shared, too. A value that does not change is
 * returned itself.
 */
export function changeShared<Value extends object>(change: (value: Value) => Value): (value: Value) => Value {
  const remembered = rememberShared((value: Value, _context: undefined) => shareValue(change(value)));
  return (value) => {
    const base = extensionOf(value)?.base as Value | undefined;
    if (base && remembered(base, undefined) === base) return value;
    const common = shareValue(value);
    const changed = remembered(common, undefined);
    return changed === common ? value : changed;
  };
}
