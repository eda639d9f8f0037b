import { type Bytes, fromUtf8, type JsonValue } from '@trireme/base';
import { parseExactJson } from './exact-json.ts';
import type { JsonPath } from './json-path.ts';
import { JsonSyntaxError, scanJson } from './json-scanner.ts';

/** The limit for nested objects and lists. Upstream allows 10,000, but our later steps recurse. API types nest a few dozen levels. */
export const maxJsonDepth = 1000;

export interface ParseJsonOptions {
  /** True: find repeated keys, of which the last one wins. Doubles the cost. */
  readonly findDuplicates?: boolean;
  /** Default: `maxJsonDepth`. */
  readonly maxDepth?: number;
}

export interface ParsedJson {
  readonly value: JsonValue;
  readonly duplicates: readonly JsonPath[];
}

/**
 * Parses JSON and keeps large integers exact (see `exactInteger`). Throws `JsonSyntaxError` with the message of Go's
 * decoder if the text is not JSON.
 */
export function parseJson(input: Bytes | string, options: ParseJsonOptions = {}): ParsedJson {
  const { findDuplicates = false, maxDepth = maxJsonDepth } = options;
  const text = withoutLoneSurrogates(typeof input === 'string' ? input : fromUtf8(input).replace(/^\ufeff/, ''));
  const shape = findDuplicates || text.length > 2 * maxDepth ? shapeOf(text) : undefined;
  if (shape && shape.depth > maxDepth) scanJson(text, maxDepth);
  let value: JsonValue;
  try {
    value = parseExactJson(text);
  } catch {
    scanJson(text, maxDepth);
    // Unreachable as long as the scanner and the engine accept the same grammar.
    throw new JsonSyntaxError('invalid JSON');
  }
  const repeated = findDuplicates && shape !== undefined && countKeys(value) !== shape.keys;
  return { value, duplicates: repeated ? scanJson(text, maxDepth) : [] };
}

const escapes = /\\(?:ud[89ab][\da-f]{2}\\ud[c-f][\da-f]{2}|(ud[89a-f][\da-f]{2})|\\)/gi;

/** As in Go, the escape of half a pair stands for U+FFFD. No encoding can carry such a half, and `encodeURIComponent` throws for it. */
function withoutLoneSurrogates(text: string): string {
  if (!text.includes('\\ud') && !text.includes('\\uD')) return text;
  return text.replaceAll(escapes, (found, half?: string) => (half?.startsWith('u') ? '\\ufffd' : found));
}

interface Shape {
  readonly depth: number;
  /** The number of keys in the text. Larger than in the parsed value if a key repeats. */
  readonly keys: number;
}

const quote = 34;
const backslash = 92;

/** Measures the text in one pass and skips strings. The result has a meaning only if the text is valid JSON. */
function shapeOf(text: string): Shape {
  let depth = 0;
  let deepest = 0;
  let keys = 0;
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    if (code === quote) {
      i = endOfString(text, i);
    } else if (code === 123 || code === 91) {
      if (++depth > deepest) deepest = depth;
    } else if (code === 125 || code === 93) {
      depth--;
    } else if (code === 58) {
      keys++;
    }
  }
  return { depth: deepest, keys };
}

function endOfString(text: string, start: number): number {
  for (let i = start + 1; i < text.length; i++) {
    const code = text.charCodeAt(i);
    if (code === quote) return i;
    if (code === backslash) i++;
  }
  return text.length;
}

function countKeys(value: JsonValue): number {
  if (typeof value !== 'object' || value === null) return 0;
  let count = 0;
  if (Array.isArray(value)) {
    for (const item of value as readonly JsonValue[]) count += countKeys(item);
    return count;
  }
  const object = value as Readonly<Record<string, JsonValue>>;
  for (const key in object) {
    count += 1;
    const item = object[key] as JsonValue;
    if (typeof item === 'object') count += countKeys(item);
  }
  return count;
}
