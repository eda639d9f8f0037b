import type { Bytes } from '@trireme/base';

/** A field of a JSON object: its name begins at `start` with a quote, and its value is at [`valueAt`, `end`). */
export interface Field {
  readonly start: number;
  readonly valueAt: number;
  readonly end: number;
  /** The field of another outline that has the same bytes. */
  readonly twin?: Field | undefined;
}

/** The fields of an object and of its metadata. */
export interface Outline {
  readonly json: Bytes;
  readonly top: readonly Field[];
  readonly metadata: readonly Field[];
  /** The size of the end of `json` whose fields are not in `top`. */
  readonly restBytes: number;
}

const [quote, backslash, colon, comma, openBrace, closeBrace, openBracket, closeBracket] = [
  34, 92, 58, 44, 123, 125, 91, 93,
];

/**
 * Finds the fields in one pass over JSON without white space. This is several times faster than parsing it. Fields that equal those of
 * `similar` are only compared, which is faster still. Fields after kind, apiVersion and metadata are left out if they are within the last
 * `skipBytes`.
 */
export function outlineOf(json: Bytes, skipBytes: number, similar?: Outline): Outline {
  const top: Field[] = [];
  const metadata: Field[] = [];
  const end = readFields(json, 0, top, metadata, similar, json.length - skipBytes);
  return { json, top, metadata, restBytes: json.length - end };
}

/** The outlines of two versions of an object, without the last fields if both have the same ones. */
export function outlinesOf(before: Bytes, after: Bytes): [old: Outline, now: Outline] {
  const now = outlineOf(after, commonEndBytes(before, after));
  const old = outlineOf(before, now.restBytes, now);
  if (old.restBytes === now.restBytes) return [old, now];
  const whole = outlineOf(after, 0);
  return [outlineOf(before, 0, whole), whole];
}

/** Rounded down to whole words. */
function commonEndBytes(a: Bytes, b: Bytes): number {
  const [wordsA, wordsB] = [new DataView(a.buffer, a.byteOffset), new DataView(b.buffer, b.byteOffset)];
  let [atA, atB] = [a.length - 4, b.length - 4];
  while (atA >= 0 && atB >= 0 && wordsA.getInt32(atA, true) === wordsB.getInt32(atB, true)) {
    atA -= 4;
    atB -= 4;
  }
  return a.length - 4 - atA;
}

const head = ['kind', 'apiVersion', 'metadata'];

function hasHead(json: Bytes, fields: readonly Field[]): boolean {
  return fields.length >= head.length && head.every((name) => fields.some(({ start }) => hasName(json, start, name)));
}

/** Returns the position after the object that begins at `at`, or that of the first field from `stopAt` on that is left out. */
function readFields(
  json: Bytes,
  at: number,
  fields: Field[],
  metadata: Field[] | undefined,
  similar: Outline | undefined,
  stopAt = json.length,
): number {
  let next = at + 1;
  while (json[next] === quote) {
    if (next >= stopAt && hasHead(json, fields)) return next;
    const start = next;
    const valueAt = endOfString(json, start) + 1;
    if (json[valueAt - 1] !== colon) break;
    const isMetadata = metadata && json[valueAt] === openBrace && hasName(json, start, 'metadata');
    const twin =
      similar && !isMetadata ? twinOf(json, start, similar, metadata ? similar.top : similar.metadata) : undefined;
    const end = twin
      ? start + twin.end - twin.start
      : isMetadata
        ? readFields(json, valueAt, metadata, undefined, similar)
        : endOfValue(json, valueAt);
    fields.push({ start, valueAt, end, twin });
    next = json[end] === comma ? end + 1 : end;
  }
  return next + 1;
}

function twinOf(json: Bytes, start: number, similar: Outline, candidates: readonly Field[]): Field | undefined {
  for (const field of candidates) {
    const length = field.end - field.start;
    const next = json[start + length];
    if ((next === comma || next === closeBrace) && haveSameBytes(json, start, similar.json, field.start, length))
      return field;
  }
  return undefined;
}

function haveSameBytes(a: Bytes, atA: number, b: Bytes, atB: number, length: number): boolean {
  let i = 0;
  if (length > 128) {
    const [wordsA, wordsB] = [new DataView(a.buffer, a.byteOffset + atA), new DataView(b.buffer, b.byteOffset + atB)];
    for (; i + 4 <= length; i += 4) if (wordsA.getInt32(i, true) !== wordsB.getInt32(i, true)) return false;
  }
  for (; i < length; i++) if (a[atA + i] !== b[atB + i]) return false;
  return true;
}

function endOfString(json: Bytes, at: number): number {
  for (let i = at + 1; i < json.length; i++) {
    const byte = json[i];
    if (byte === quote) return i + 1;
    if (byte === backslash) i++;
  }
  return json.length;
}

function endOfValue(json: Bytes, at: number): number {
  let depth = 0;
  let i = at;
  while (i < json.length) {
    const byte = json[i];
    if (byte === quote) {
      i = endOfString(json, i);
      continue;
    }
    if (byte === openBrace || byte === openBracket) depth++;
    else if (byte === closeBrace || byte === closeBracket) {
      if (depth-- === 0) return i;
    } else if (byte === comma && depth === 0) return i;
    i++;
  }
  return i;
}

/** `name` is ASCII. `start`: that of a field. */
export function hasName(json: Bytes, start: number, name: string): boolean {
  if (json[start + name.length + 1] !== quote) return false;
  for (let i = 0; i < name.length; i++) if (json[start + 1 + i] !== name.charCodeAt(i)) return false;
  return true;
}
