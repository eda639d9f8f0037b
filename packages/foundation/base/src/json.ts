/** A JSON value. */
export type JsonValue = string | number | boolean | null | readonly JsonValue[] | JsonObject;
export interface JsonObject {
  readonly [key: string]: JsonValue | undefined;
}

export function isJsonObject(value: unknown): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Compares JSON values. Ignores the order of object keys. An absent field equals an undefined one. */
export function equalJson(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (typeof a === 'bigint' || typeof b === 'bigint') return isSameNumber(a, b);
  if (Array.isArray(a)) {
    return Array.isArray(b) && a.length === b.length && a.every((item, i) => equalJson(item, b[i]));
  }
  if (!isJsonObject(a) || !isJsonObject(b)) return false;
  // Counting is faster than asking for each key whether it is inherited. Only '__proto__' inherits a JSON value.
  let unmatched = 0;
  for (const key of Object.keys(a)) {
    const item = a[key];
    if (item === undefined) continue;
    if (!equalJson(item, key === '__proto__' ? getOwn(b, key) : b[key])) return false;
    unmatched++;
  }
  for (const key of Object.keys(b)) if (b[key] !== undefined) unmatched--;
  return unmatched === 0;
}

/** A large double, such as 1e18, is written without an exponent, and is a bigint once it is read again. */
function isSameNumber(a: unknown, b: unknown): boolean {
  return (typeof a === 'number' || typeof b === 'number') && Number(a) === Number(b);
}

/** A copy that shares nothing with the original. Undefined fields are dropped. */
export function cloneJson<T>(value: T): T {
  if (Array.isArray(value)) return value.map((item) => cloneJson(item)) as T;
  if (!isJsonObject(value)) return value;
  const copy: Record<string, unknown> = {};
  for (const key of Object.keys(value)) {
    const item = value[key];
    if (item !== undefined) setOwn(copy, key, cloneJson(item));
  }
  return copy as T;
}

/** Freezes a value with everything in it. Tests freeze cached objects, so that code that changes them fails. */
export function deepFreeze<T>(value: T): T {
  if (typeof value === 'object' && value !== null && !Object.isFrozen(value)) {
    Object.freeze(value);
    for (const item of Object.values(value)) deepFreeze(item);
  }
  return value;
}

/** Sets an own property. Plain assignment of the key '__proto__', which users may send, would set the prototype. */
export function setOwn<Value>(target: Record<string, Value>, key: string, value: NoInfer<Value>): void {
  if (key === '__proto__') {
    Object.defineProperty(target, key, { value, enumerable: true, configurable: true, writable: true });
  } else target[key] = value;
}

/** Reads a key that a user chose, which may be 'constructor'. */
export function getOwn<Value>(source: Readonly<Record<string, Value>> | undefined, key: string): Value | undefined {
  return source && Object.hasOwn(source, key) ? source[key] : undefined;
}
