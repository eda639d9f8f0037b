import {
  extendShared,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  sharedTextOf,
  sharedValueOf,
  shareValue,
} from '@trireme/base';
import { formatJson, parseExactJson } from './json/exact-json.ts';
import type { ApiObject } from './object.ts';

/** Returns an object with the shared copy of its spec, which is most of an object. See `shareValue`. */
export function shareSpec(value: JsonValue): JsonValue {
  if (!isJsonObject(value) || !isJsonObject(value.spec) || isUnique(value.spec)) return value;
  const spec = shareValue(value.spec);
  return spec === value.spec ? value : { ...value, spec };
}

/** The spec of a Lease has a time, and the fields of a pod's status name its address. To share them would only displace other parts. */
function isUnique(part: JsonObject): boolean {
  return part.renewTime !== undefined || (part['f:status'] as JsonObject | undefined)?.['f:podIPs'] !== undefined;
}

/** Replaces the parts that objects share: the fields of each manager, and then the spec. */
function mapParts(object: ApiObject & { readonly spec?: unknown }, change: (part: unknown) => unknown): ApiObject {
  const next: Record<string, unknown> = { ...object };
  const managedFields = object.metadata.managedFields?.map((entry) =>
    entry.fieldsV1 === undefined ? entry : { ...entry, fieldsV1: change(entry.fieldsV1) },
  );
  if (managedFields) next.metadata = { ...object.metadata, managedFields };
  if (object.spec !== undefined) next.spec = change(object.spec);
  return next as unknown as ApiObject;
}

/** Stands for a part whose value and JSON are both known. An object that contains it is handled as a whole. */
const gap = '\0';
const gapJson = JSON.stringify(gap);

/** Parses a stored object and shares its parts. Parts that are shared already, often most of the text, are not parsed again. */
export function parseSharingParts(text: string): ApiObject {
  const parse = (json: string) => parseExactJson(json) as unknown as ApiObject;
  const isPod = text.startsWith(podHead);
  const share = (part: unknown): unknown =>
    isJsonObject(part) && !isUnique(part) ? (isPod ? shareOfPod : shareValue)(part) : part;
  const known: object[] = [];
  let [rest, from] = ['', 0];
  for (const [start, end] of likelyParts(text)) {
    const value = (isPod ? knownOfPod : sharedValueOf)(text.slice(start, end));
    if (!value) continue;
    known.push(value);
    rest += text.slice(from, start) + gapJson;
    from = end;
  }
  rest += text.slice(from);
  if (known.length > 0 && rest.split(gapJson).length === known.length + 1) {
    const object = mapParts(parse(rest), (part) => (part === gap ? known.shift() : share(part)));
    // Otherwise a field of the same name stood elsewhere.
    if (known.length === 0) return object;
  }
  return mapParts(parse(text), share);
}

const podHead = '{"kind":"Pod","apiVersion":"v1",';
/** A binding appends this field. The rest of the spec stays equal to that of the other pods of its template. */
const nodeMark = ',"nodeName":"';

function knownOfPod(text: string): object | undefined {
  if (text.startsWith('{"f:status"')) return undefined;
  const at = text.endsWith('"}') ? text.lastIndexOf(',') : -1;
  if (at < 0 || !text.startsWith(nodeMark, at)) return sharedValueOf(text);
  const template = sharedValueOf(`${text.slice(0, at)}}`);
  // A slice would keep the whole text in memory.
  const added =
    template && /^[\w.-]+"\}$/.test(text.slice(at + nodeMark.length)) && JSON.parse(`{${text.slice(at + 1)}`);
  return added ? extendShared(template, added) : undefined;
}

function shareOfPod(part: JsonObject): object {
  const names = Object.keys(part);
  if (names.length < 2 || names.at(-1) !== 'nodeName') return shareValue(part);
  const { nodeName, ...template } = part;
  return typeof nodeName === 'string' && nodeName ? extendShared(shareValue(template), { nodeName }) : part;
}

const [fieldsMark, specMark] = [',"fieldsV1":', ',"spec":'];
const afterFields = /\}\]|\},\{|,"subresource"/g;

/** Guesses where the parts are, without overlap. A wrong end is harmless, because such a text is no JSON value. */
function likelyParts(text: string): readonly (readonly [start: number, end: number])[] {
  const parts: [number, number][] = [];
  const specAt = text.indexOf(specMark);
  const head = specAt < 0 ? text : text.slice(0, specAt);
  for (let at = head.indexOf(fieldsMark); at >= 0; ) {
    afterFields.lastIndex = at;
    const end = afterFields.exec(head)?.index ?? head.length;
    parts.push([at + fieldsMark.length, end]);
    at = head.indexOf(fieldsMark, end);
  }
  if (specAt < 0) return parts;
  const statusAt = text.lastIndexOf(',"status":{');
  return [...parts, [specAt + specMark.length, statusAt > specAt ? statusAt : text.length - 1]];
}

/** `formatJson` for an object whose metadata precedes its spec. Reuses the JSON of shared parts. */
export function formatSharingParts(object: ApiObject): string {
  const known: string[] = [];
  const outer = mapParts(object, (part) => {
    const text = sharedTextOf(part);
    if (text === undefined) return part;
    known.push(text);
    return gap;
  });
  const pieces = known.length > 0 ? formatJson(outer).split(gapJson) : [];
  if (pieces.length !== known.length + 1) return formatJson(object);
  return pieces.reduce((text, piece, i) => text + known[i - 1] + piece);
}
