import type { JsonValue } from '@trireme/base';

// The API has 64-bit integers, but a double is exact only up to 2^53. In memory a larger integer is a bigint, although
// its type says number. It compares as a number does, and arithmetic on it throws instead of giving a wrong result.

/** Finds integers of 16 or more digits outside of strings. */
const longInteger = /(?:^|[:,[])\s*-?[1-9]\d{15}/;
/** Rules out most texts several times faster, because V8 skips ahead in a search for characters that are written out. */
const sixteenDigits = new RegExp('\\d'.repeat(16));

/** A string, or a number without its sign. */
const stringOrNumber = /"[^"\\]*(?:\\.[^"\\]*)*"|(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/g;

// JSON.parse and JSON.stringify of Node.js 20 cannot see or write the digits of a number. So each number from 2^53 on passes
// them as a placeholder, which is such a number too, and the index of the true one in a list.
const firstPlaceholder = 2 ** 53;
const isLarge = (value: number): boolean => Math.abs(value) >= firstPlaceholder;
const placeholderOf = (index: number): number => firstPlaceholder + 2 * index;
const indexOf = (placeholder: number): number => (Math.abs(placeholder) - firstPlaceholder) / 2;

function replaceLarge(text: string, replace: (digits: string) => string): string {
  return text.replaceAll(stringOrNumber, (token) =>
    token[0] !== '"' && isLarge(Number(token)) ? replace(token) : token,
  );
}

/** Reads an integer: a number up to 2^53, a bigint beyond. */
export function exactInteger(digits: string | bigint): number {
  const value = Number(digits);
  return Number.isSafeInteger(value) ? value : (BigInt(digits) as unknown as number);
}

/** `JSON.parse` that keeps large integers. Takes a tenth longer than `JSON.parse`, or several times as long if there are any. */
export function parseExactJson(text: string): JsonValue {
  const plain = JSON.parse(text) as JsonValue;
  if (!sixteenDigits.test(text) || !longInteger.test(text)) return plain;
  const large: string[] = [];
  const marked = replaceLarge(text, (digits) => String(placeholderOf(large.push(digits) - 1)));
  if (large.length === 0) return plain;
  return JSON.parse(marked, (_key, value: unknown) => {
    if (typeof value !== 'number' || !isLarge(value)) return value;
    const source = `${value < 0 ? '-' : ''}${large[indexOf(value)]}`;
    return /^-?\d{1,308}$/.test(source) ? exactInteger(source) : Number(source);
  }) as JsonValue;
}

/** `JSON.stringify` for values that may hold large integers. */
export function formatJson(value: unknown, indent?: number): string {
  try {
    return JSON.stringify(value, undefined, indent);
  } catch (error) {
    // JSON.stringify throws only for bigints here.
    if (!(error instanceof TypeError)) throw error;
  }
  const large: string[] = [];
  const mark = (_key: string, item: unknown): unknown =>
    typeof item === 'bigint' || (typeof item === 'number' && Number.isFinite(item) && isLarge(item))
      ? placeholderOf(large.push(String(item)) - 1)
      : item;
  return replaceLarge(JSON.stringify(value, mark, indent), (digits) => large[indexOf(Number(digits))] ?? digits);
}
