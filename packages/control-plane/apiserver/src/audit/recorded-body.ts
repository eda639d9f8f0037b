import { type Bytes, concatBytes, isJsonObject, type JsonObject, type JsonValue } from '@trireme/base';
import type { Body } from '@trireme/ports';
import { decodeProtobuf, parseJson, type TypeTable } from '@trireme/schema';
import { parseYaml } from '@trireme/schema/yaml';

/** Keeps a copy of a body while another part reads it. */
export interface RecordedBody {
  /** The same content. The handler must read this body instead of the original. */
  readonly body: Body;
  /** The bytes that the handler has read. Undefined if they exceed the limit. */
  bytes(): Bytes | undefined;
}

export function recordBody(body: Body, limitBytes: number): RecordedBody {
  if (body instanceof Uint8Array) return { body, bytes: () => (body.length <= limitBytes ? body : undefined) };
  let parts: Bytes[] = [];
  let sizeBytes = 0;
  async function* recorded(source: AsyncIterable<Bytes>): AsyncIterable<Bytes> {
    for await (const part of source) {
      sizeBytes += part.length;
      if (sizeBytes <= limitBytes) parts.push(part);
      else parts = [];
      yield part;
    }
  }
  return { body: recorded(body), bytes: () => (sizeBytes <= limitBytes ? concatBytes(parts) : undefined) };
}

/** The object in a body of any of the API's media types. Undefined if there is none. */
export function objectIn(types: TypeTable, bytes: Bytes, contentType = ''): JsonValue | undefined {
  if (bytes.length === 0) return undefined;
  try {
    if (contentType.includes('protobuf')) return decodeProtobuf(types, bytes).value;
    if (contentType.includes('yaml')) return parseYaml(bytes).value;
    return parseJson(bytes).value;
  } catch {
    return undefined;
  }
}

/**
 * Removes the token of a TokenRequest or TokenReview, with which a reader of the log could act as its user. The content of
 * Secrets stays: a policy that records their bodies asks for it.
 */
export function withoutTokens(object: JsonValue): JsonValue {
  if (!isJsonObject(object)) return object;
  const parts = ['spec', 'status'].flatMap((name) => {
    const part = object[name];
    return isJsonObject(part) ? [[name, withoutField(part, 'token')] as const] : [];
  });
  return { ...object, ...Object.fromEntries(parts) };
}

/** Also in lists and tables. */
export function withoutManagedFields(object: JsonValue): JsonValue {
  if (!isJsonObject(object)) return object;
  const { metadata, items, rows } = object;
  const inRow = (row: JsonValue): JsonValue =>
    isJsonObject(row) && row.object !== undefined ? { ...row, object: withoutManagedFields(row.object) } : row;
  return {
    ...object,
    ...(isJsonObject(metadata) && { metadata: withoutField(metadata, 'managedFields') }),
    ...(Array.isArray(items) && { items: items.map(withoutManagedFields) }),
    ...(Array.isArray(rows) && { rows: rows.map(inRow) }),
  };
}

function withoutField(object: JsonObject, name: string): JsonObject {
  return Object.fromEntries(Object.entries(object).filter(([key]) => key !== name));
}
