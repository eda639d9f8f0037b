import { fromUtf8Strict, getOwn, utf8 } from '@trireme/base';
import { formatDuration, formatTimestamp } from '../values/time.ts';
import {
  Duration,
  Failure,
  List,
  Mapping,
  Timestamp,
  TypeValue,
  typeNameOf,
  Uint,
  type Value,
} from '../values/value.ts';
import { countWork } from '../values/work-limit.ts';
import { formatDouble, formatFixed, formatScientific } from './format-number.ts';

/** One clause such as `%.2f`. The index of the wrong argument is set if the clause does not fit its type. */
export interface FormatProblem {
  readonly message: string;
  readonly argument?: number;
}

const clause = /%(?:%|(?:\.(\d*))?(.)?)/gsu;
/** The types that each clause accepts, and its error for other types. */
export const clauses: Readonly<Record<string, { readonly types: readonly string[]; readonly refusal: string }>> = {
  s: {
    types: ['string', 'bool', 'bytes', 'int', 'uint', 'double', 'map', 'list', 'type', 'duration', 'timestamp', 'null'],
    refusal:
      'string clause can only be used on strings, bools, bytes, ints, doubles, maps, lists, types, durations, and timestamps',
  },
  d: { types: ['int', 'uint'], refusal: 'decimal clause can only be used on integers' },
  f: { types: ['double', 'string'], refusal: 'fixed-point clause can only be used on doubles' },
  e: { types: ['double', 'string'], refusal: 'scientific clause can only be used on doubles' },
  b: { types: ['int', 'uint', 'bool'], refusal: 'only integers and bools can be formatted as binary' },
  x: {
    types: ['int', 'uint', 'string', 'bytes'],
    refusal: 'only integers, byte buffers, and strings can be formatted as hex',
  },
  o: { types: ['int', 'uint'], refusal: 'octal clause can only be used on integers' },
};

/**
 * Goes through the clauses of a format. `format` returns the text for one argument. Returns the text, or the first
 * problem.
 */
export function eachClause(
  template: string,
  argumentCount: number,
  format: (letter: string, argument: number, precision: number) => string | FormatProblem,
): { readonly text: string; readonly used: number } | FormatProblem {
  let used = 0;
  let problem: FormatProblem | undefined;
  const text = template.replaceAll(clause, (all, precisionText: string | undefined, letter: string | undefined) => {
    if (problem || all === '%%') return '%';
    const argument = used++;
    const result = ((): string | FormatProblem => {
      if (argument >= argumentCount) return { message: `index ${argument} out of range` };
      if (letter === undefined) return { message: 'unexpected end of string' };
      if (!getOwn(clauses, letter.toLowerCase()) || (letter !== 'X' && letter !== letter.toLowerCase())) {
        return { message: `could not parse formatting clause: unrecognized formatting clause "${letter}"` };
      }
      if (precisionText === '') return { message: 'could not parse formatting clause: error while parsing precision' };
      return format(letter, argument, precisionText === undefined ? 6 : Number(precisionText));
    })();
    if (typeof result === 'string') return result;
    problem = result;
    return '';
  });
  return problem ?? { text, used };
}

/** `'%s has %d'.format([name, count])`. */
export function formatText(template: string, values: List): Value {
  const result = eachClause(template, values.size, (letter, argument, precision) => {
    const value = values.at(argument);
    const text = formatClause(letter, value, precision);
    if (text !== undefined) return text;
    const { refusal = '' } = getOwn(clauses, letter.toLowerCase()) ?? {};
    return { message: `error during formatting: ${refusal}, was given ${typeNameOf(value)}` };
  });
  return 'message' in result ? new Failure(result.message) : result.text;
}

function formatClause(letter: string, value: Value, precision: number): string | undefined {
  const integer = value instanceof Uint ? value.value : value;
  switch (letter) {
    case 's':
      return formatValue(value, false);
    case 'd':
      return typeof integer === 'bigint' ? String(integer) : undefined;
    case 'f':
    case 'e': {
      const isNamed = typeof value === 'string' && ['NaN', 'Infinity', '-Infinity'].includes(value);
      if (typeof value !== 'number' && !isNamed) return undefined;
      return letter === 'f' ? formatFixed(Number(value), precision) : formatScientific(Number(value), precision);
    }
    case 'b':
      return typeof value === 'boolean' ? String(Number(value)) : inBase(integer, 2);
    case 'o':
      return inBase(integer, 8);
    default: {
      const hex =
        typeof value === 'string'
          ? toHex(utf8(value))
          : value instanceof Uint8Array
            ? toHex(value)
            : inBase(integer, 16);
      return letter === 'X' ? hex?.toUpperCase() : hex;
    }
  }
}

function inBase(value: Value, base: number): string | undefined {
  return typeof value === 'bigint' ? value.toString(base) : undefined;
}

function toHex(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
}

/** The text of `%s`. Inside of lists and maps, texts have quotes, doubles six decimals, and times their function. */
function formatValue(value: Value, isInner: boolean): string | undefined {
  countWork(typeof value === 'string' ? value.length : 1);
  if (typeof value === 'string') return isInner ? JSON.stringify(value) : value;
  if (typeof value === 'number') return isInner ? formatFixed(value, 6) : formatDouble(value);
  if (value instanceof Uint) return String(value.value);
  if (value instanceof Uint8Array) {
    const text = fromUtf8Strict(value);
    return isInner && text !== undefined ? `b${JSON.stringify(text)}` : text;
  }
  if (value instanceof Timestamp) return inFunction('timestamp', formatTimestamp(value), isInner);
  if (value instanceof Duration) return inFunction('duration', formatDuration(value), isInner);
  if (value instanceof TypeValue) return value.name;
  if (value instanceof List)
    return formatItems(
      Array.from({ length: value.size }, (_, i) => formatValue(value.at(i), true)),
      '[',
      ']',
    );
  if (value instanceof Mapping) {
    const entries = value.keys().map((key) => {
      const [name, content] = [formatValue(key, true), formatValue(value.find(key) ?? null, true)];
      return name === undefined || content === undefined ? undefined : `${name}:${content}`;
    });
    return formatItems(entries.sort(), '{', '}');
  }
  return value === null || typeof value === 'boolean' || typeof value === 'bigint' ? String(value) : undefined;
}

function inFunction(name: string, text: string, isInner: boolean): string {
  return isInner ? `${name}("${text}")` : text;
}

function formatItems(items: readonly (string | undefined)[], open: string, close: string): string | undefined {
  return items.includes(undefined) ? undefined : `${open}${items.join(', ')}${close}`;
}
