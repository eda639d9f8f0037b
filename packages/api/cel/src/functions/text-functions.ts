import { getOwn } from '@trireme/base';
import type { Pattern } from '@trireme/patterns';
import { Failure, type List, type Value, ValueList } from '../values/value.ts';
import { countWork, countWorkOnce } from '../values/work-limit.ts';
import { indexInText, lastIndexInText, sliceText, textLength } from './code-points.ts';
import { formatText } from './format-text.ts';
import { compilePattern } from './pattern.ts';
import { fn, method, type Overload } from './signature.ts';

const outOfRange = (index: bigint): Failure => new Failure(`index out of range: ${index}`);

function substring(text: string, start: bigint, end?: bigint): Value {
  const length = BigInt(textLength(text));
  if (end !== undefined && start > end) return new Failure(`invalid substring range. start: ${start}, end: ${end}`);
  if (start < 0n || start > length) return outOfRange(start);
  if (end !== undefined && end > length) return outOfRange(end);
  return sliceText(text, Number(start), end === undefined ? undefined : Number(end));
}

function charAt(text: string, index: bigint): Value {
  if (index < 0n || index > BigInt(textLength(text))) return outOfRange(index);
  return sliceText(text, Number(index), Number(index) + 1);
}

function indexOf(text: string, part: string, offset = 0n): Value {
  if (offset < 0n) return outOfRange(offset);
  const length = textLength(text);
  if (part === '') return offset > BigInt(length) ? BigInt(length) : offset;
  return offset >= BigInt(length) ? -1n : BigInt(indexInText(text, part, Number(offset)));
}

function lastIndexOf(text: string, part: string, offset?: bigint): Value {
  const length = BigInt(textLength(text));
  if (offset === undefined) return part === '' ? length : BigInt(lastIndexInText(text, part, Number(length)));
  if (offset < 0n) return outOfRange(offset);
  if (part === '') return offset > length ? length : offset;
  return offset >= length ? -1n : BigInt(lastIndexInText(text, part, Number(offset)));
}

/** A negative limit is none. An empty text is found before each character and at the end. */
function replace(text: string, from: string, to: string, limit = -1n): Value {
  const parts = from === '' ? ['', ...text, ''] : text.split(from);
  const count = limit < 0n || limit >= BigInt(parts.length) ? parts.length - 1 : Number(limit);
  countWork(count * to.length);
  const kept = parts.slice(count + 1);
  return parts.slice(0, count + 1).join(to) + (kept.length === 0 ? '' : from + kept.join(from));
}

/** With a limit, the last part is the rest of the text. A negative limit is none. */
function split(text: string, separator: string, limit = -1n): Value {
  if (limit === 0n) return new ValueList([]);
  const parts = separator === '' ? [...text] : text.split(separator);
  if (limit < 0n || BigInt(parts.length) <= limit) return new ValueList(parts);
  const kept = parts.slice(0, Number(limit) - 1);
  return new ValueList([...kept, parts.slice(kept.length).join(separator)]);
}

function join(list: List, separator = ''): Value {
  const parts: string[] = [];
  for (let i = 0; i < list.size; i++) {
    const part = list.at(i);
    if (part instanceof Failure) return part;
    if (typeof part !== 'string') return new Failure(`join: invalid input: ${String(part)}`);
    countWork(part.length + separator.length);
    parts.push(part);
  }
  return parts.join(separator);
}

const escapes: Readonly<Record<string, string>> = {
  '\u0007': '\\a',
  '\b': '\\b',
  '\f': '\\f',
  '\n': '\\n',
  '\r': '\\r',
  '\t': '\\t',
  '\v': '\\v',
  '\\': '\\\\',
  '"': '\\"',
};

function quote(text: string): string {
  return `"${text.toWellFormed().replaceAll(/["\\]|\p{Cc}/gu, (character) => getOwn(escapes, character) ?? character)}"`;
}

/** Upstream trims Go's white space, which has U+0085 but not U+FEFF. */
const spaces = '[\\t-\\r \\u0085\\u00a0\\u1680\\u2000-\\u200a\\u2028\\u2029\\u202f\\u205f\\u3000]+';
const outerSpace = new RegExp(`^${spaces}|(?<!${spaces.slice(0, -1)})${spaces}$`, 'g');

/** A function of a text and a pattern, with at most one more argument. */
const withPattern =
  (use: (pattern: Pattern, text: string, limit?: bigint) => Value) =>
  (text: string, source: string, limit?: bigint): Value => {
    countWork((text.length * source.length) / 10);
    const pattern = compilePattern(source);
    // Expressions can come from the object, so that each item of a list has another one to compile.
    countWorkOnce(source, 100 * (pattern instanceof Failure ? source.length : pattern.cost));
    return pattern instanceof Failure ? pattern : use(pattern, text, limit);
  };
const matches = withPattern((pattern, text) => pattern.test(text));
const findAll = withPattern((pattern, text, limit = -1n) => {
  return new ValueList(pattern.findAll(text, limit < 0n ? undefined : Number(limit)));
});

/** Functions of strings: CEL's own, its extension in version 2, and Kubernetes' `find` and `findAll`. */
export const textFunctions: readonly Overload[] = [
  method('contains', 'contains_string', '(string, string): bool', (text: string, part: string) => text.includes(part)),
  method('endsWith', 'ends_with_string', '(string, string): bool', (text: string, end: string) => text.endsWith(end)),
  method('startsWith', 'starts_with_string', '(string, string): bool', (text: string, start: string) =>
    text.startsWith(start),
  ),
  fn('matches', 'matches', '(string, string): bool', matches),
  method('matches', 'matches_string', '(string, string): bool', matches),
  method(
    'find',
    'string_find_string',
    '(string, string): string',
    withPattern((pattern, text) => pattern.findAll(text, 1)[0] ?? ''),
  ),
  method('findAll', 'string_find_all_string', '(string, string): list(string)', findAll),
  method('findAll', 'string_find_all_string_int', '(string, string, int): list(string)', findAll),
  method('charAt', 'string_char_at_int', '(string, int): string', charAt),
  method('indexOf', 'string_index_of_string', '(string, string): int', indexOf),
  method('indexOf', 'string_index_of_string_int', '(string, string, int): int', indexOf),
  method('lastIndexOf', 'string_last_index_of_string', '(string, string): int', lastIndexOf),
  method('lastIndexOf', 'string_last_index_of_string_int', '(string, string, int): int', lastIndexOf),
  method('lowerAscii', 'string_lower_ascii', '(string): string', (text: string) =>
    text.replaceAll(/[A-Z]+/g, (letters) => letters.toLowerCase()),
  ),
  method('upperAscii', 'string_upper_ascii', '(string): string', (text: string) =>
    text.replaceAll(/[a-z]+/g, (letters) => letters.toUpperCase()),
  ),
  method('replace', 'string_replace_string_string', '(string, string, string): string', replace),
  method('replace', 'string_replace_string_string_int', '(string, string, string, int): string', replace),
  method('split', 'string_split_string', '(string, string): list(string)', split),
  method('split', 'string_split_string_int', '(string, string, int): list(string)', split),
  method('substring', 'string_substring_int', '(string, int): string', substring),
  method('substring', 'string_substring_int_int', '(string, int, int): string', substring),
  method('trim', 'string_trim', '(string): string', (text: string) => text.replaceAll(outerSpace, '')),
  method('format', 'string_format', '(string, list(dyn)): string', formatText),
  fn('strings.quote', 'strings_quote', '(string): string', quote),
  method('join', 'list_join', '(list(string)): string', join),
  method('join', 'list_join_string', '(list(string), string): string', join),
];
