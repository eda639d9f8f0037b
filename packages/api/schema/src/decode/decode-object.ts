import { isJsonObject, type JsonObject, type JsonValue } from '@trireme/base';
import type { JsonPath } from '../json/json-path.ts';
import { quoteGo } from '../json/quote.ts';
import type { GroupVersionKind } from '../object.ts';
import type { TypeTable } from '../type-table.ts';
import { placeAt } from '../typed-path.ts';
import { checkOfType } from './checkers.ts';
import { DecodeContext, DecodeError } from './decode-context.ts';
import type { Decoded, DecodeOptions } from './decoded.ts';

/**
 * Checks a parsed JSON value as if it were decoded into upstream's Go type. Throws `DecodeError` if it does not fit.
 * Takes tens of microseconds for a pod. Unchanged parts are shared with the input, not copied.
 */
export function decodeObject(table: TypeTable, typeId: string, value: JsonValue, options: DecodeOptions = {}): Decoded {
  const context = new DecodeContext(options);
  if (value === null) return { value: {}, strictErrors: [] };
  const own = table.type(typeId)?.decode;
  if (own) return own(value, options);
  const checked = checkOfType(table, typeId)(value, context) as JsonObject;
  const duplicates = (options.duplicates ?? []).filter((path) => placeAt(table, typeId, path));
  for (const path of duplicates) context.report('duplicate', path);
  const errors = [...context.strictErrors];
  if (duplicates.length > 0) errors.sort(([, a], [, b]) => compareInDocument(value, a, b));
  return { value: checked, strictErrors: errors.map(([text]) => text) };
}

/** Negative if the place `a` comes before `b` in the text of the document. */
function compareInDocument(document: JsonValue, a: JsonPath, b: JsonPath): number {
  const at = a.findIndex((step, i) => step !== b[i]);
  if (at < 0) return -1;
  const parent = a.slice(0, at).reduce((value, step) => (value as JsonObject)[step] as JsonValue, document);
  const keys = Object.keys(parent as JsonObject);
  return keys.indexOf(String(a[at])) - keys.indexOf(String(b[at]));
}

/** 'strict decoding error: unknown field "spec.foo", duplicate field "spec.bar"'. */
export function strictDecodingMessage(strictErrors: readonly string[]): string {
  return `strict decoding error: ${strictErrors.join(', ')}`;
}

/** The 400 message for a body of a known kind that cannot be decoded, or not strictly. */
export function cannotBeHandled(gvk: GroupVersionKind, expectedKind: string, reason: string): string {
  return `${gvk.kind} in version ${quoteGo(gvk.version)} cannot be handled as a ${expectedKind}: ${reason}`;
}

/** Stands in an error where upstream would quote a Secret. */
export const secretContents = '<secret contents redacted>';

/** The 400 message for a body of unknown kind. Shows the beginning of the body, as hex if it is not JSON. */
export function unrecognizedObject(expectedKind: string, reason: string, body: Uint8Array): string {
  return `the object provided is unrecognized (must be of type ${expectedKind}): ${reason} (${expectedKind === 'Secret' ? secretContents : summarize(body)})`;
}

function summarize(body: Uint8Array): string {
  const limit = 30;
  if (body.length === 0) return '<empty>';
  const head = body.subarray(0, limit);
  const text =
    body[0] === 123
      ? [...head].map((byte) => String.fromCharCode(byte)).join('')
      : [...head].map((byte) => byte.toString(16).padStart(2, '0')).join('');
  return body.length > limit ? `${text} ...` : text;
}

/**
 * Reads `apiVersion` and `kind`, or '' if they are absent. As upstream, throws `DecodeError` if they are not strings or
 * if the body is not an object.
 */
export function readTypeMeta(value: JsonValue): { readonly apiVersion: string; readonly kind: string } {
  const context = new DecodeContext();
  const fail = (check: () => never): never => {
    try {
      return check();
    } catch (error) {
      throw new DecodeError(`couldn't get version/kind; json parse error: ${(error as Error).message}`);
    }
  };
  if (value === null) return { apiVersion: '', kind: '' };
  if (!isJsonObject(value)) {
    const struct =
      'struct { APIVersion string "json:\\"apiVersion,omitempty\\""; Kind string "json:\\"kind,omitempty\\"" }';
    return fail(() => context.mismatch(value, struct, 'struct'));
  }
  const read = (name: 'apiVersion' | 'kind'): string => {
    const item = value[name];
    if (typeof item === 'string') return item;
    if (item === undefined || item === null) return '';
    context.push(name, ' ');
    return fail(() => context.mismatch(item, 'string', 'string'));
  };
  return { apiVersion: read('apiVersion'), kind: read('kind') };
}
