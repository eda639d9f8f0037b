import { type Bytes, equalBytes, type JsonObject, type JsonValue } from '@trireme/base';
import { ProtobufError, Reader, ReverseWriter } from '@trireme/base/protobuf';
import { parseGvk } from '../object.ts';
import type { TypeTable } from '../type-table.ts';
import { type MessagePlan, readMessage, writeMessage } from './message-plan.ts';
import { createMessagePlans } from './message-plans.ts';
import { jsonOfBytes } from './special-codecs.ts';

/** The media type of the bytes that `encodeProtobuf` returns. */
export const protobufMediaType = 'application/vnd.kubernetes.protobuf';

/** The first bytes of every enveloped object: "k8s" and a zero. */
export const protobufMagic: Bytes = new Uint8Array([0x6b, 0x38, 0x73, 0x00]);

/** All encodings share one writer, which keeps its buffer. They are synchronous, so they never overlap. */
const writer = new ReverseWriter();

/** An object in a raw extension takes the stack of several messages. */
const envelopeDepth = 4;

const planOf: (table: TypeTable, typeId: string) => MessagePlan = createMessagePlans(
  (table) => (bytes, depth) =>
    isProtobuf(bytes)
      ? decodeEnveloped(table, bytes, undefined, depth + envelopeDepth).value
      : jsonOfBytes(bytes, depth),
);

function isProtobuf(bytes: Bytes): boolean {
  return bytes.length >= 4 && equalBytes(bytes.subarray(0, 4), protobufMagic);
}

/** True for types with a protobuf form. Custom resources and a few types about the server itself have none. */
export function hasProtobuf(table: TypeTable, typeId: string): boolean {
  return planOf(table, typeId).descending.length > 0;
}

/** Encodes a message without its envelope. The value must fit its type. */
export function encodeMessage(table: TypeTable, typeId: string, value: JsonObject): Uint8Array<ArrayBuffer> {
  const plan = planOf(table, typeId);
  writer.reset();
  writeMessage(plan, writer, value);
  return writer.finish();
}

export function decodeMessage(table: TypeTable, typeId: string, bytes: Bytes): JsonObject {
  return readMessage(planOf(table, typeId), new Reader(bytes));
}

function typeIdFor(table: TypeTable, apiVersion: string, kind: string): string {
  const gvk = parseGvk(apiVersion, kind);
  const typeId = gvk && table.typeIdOf(gvk);
  if (typeId === undefined) {
    throw new ProtobufError(`no kind "${kind}" is registered for version "${apiVersion}"`);
  }
  return typeId;
}

/** Upstream writes the empty content encoding and content type, too. */
export const envelopeEnd: Bytes = new Uint8Array([0x1a, 0x00, 0x22, 0x00]);

/**
 * Encodes an object in its envelope: 'k8s\0', then `runtime.Unknown` with the kind and the message. `typeId` is for
 * kinds that belong to every group version (DeleteOptions). By default the object's own kind decides.
 */
export function encodeProtobuf(table: TypeTable, object: JsonObject, typeId?: string): Uint8Array<ArrayBuffer> {
  const apiVersion = String(object.apiVersion ?? '');
  const kind = String(object.kind ?? '');
  const plan = planOf(table, typeId ?? typeIdFor(table, apiVersion, kind));
  writer.reset();
  writer.bytes(envelopeEnd);
  const end = writer.size;
  writeMessage(plan, writer, object);
  writeLength(0x12, end);
  const typeMetaEnd = writer.size;
  writeString(0x12, kind);
  writeString(0x0a, apiVersion);
  writeLength(0x0a, typeMetaEnd);
  writer.bytes(protobufMagic);
  return writer.finish();
}

function writeLength(tag: number, end: number): void {
  writer.varint32(writer.size - end);
  writer.byte(tag);
}

function writeString(tag: number, text: string): void {
  const end = writer.size;
  writer.text(text);
  writeLength(tag, end);
}

export interface ProtobufEnvelope {
  readonly apiVersion: string;
  readonly kind: string;
  /** The message, not copied. */
  readonly raw: Bytes;
}

/** Reads the envelope only. Throws `ProtobufError` if the bytes are not an enveloped object. */
export function readProtobufEnvelope(bytes: Bytes): ProtobufEnvelope {
  if (bytes.length === 0) throw new ProtobufError('empty data');
  if (!isProtobuf(bytes)) {
    throw new ProtobufError('provided data does not appear to be a protobuf message, expected prefix [107 56 115 0]');
  }
  if (bytes.length === 4) throw new ProtobufError('empty body');
  const reader = new Reader(bytes.subarray(4));
  let apiVersion = '';
  let kind = '';
  let raw: Bytes = new Uint8Array(0);
  while (reader.at < reader.end) {
    const tag = reader.tag();
    if (tag === 0x0a) {
      reader.nested(() => {
        while (reader.at < reader.end) {
          const inner = reader.tag();
          if (inner === 0x0a) apiVersion = reader.text();
          else if (inner === 0x12) kind = reader.text();
          else reader.skip(inner & 7);
        }
      });
    } else if (tag === 0x12) raw = reader.bytes();
    else reader.skip(tag & 7);
  }
  return { apiVersion, kind, raw };
}

export interface DecodedProtobuf {
  readonly typeId: string;
  /** Includes `apiVersion` and `kind` if the envelope has them. */
  readonly value: JsonObject;
}

/** Decodes an object in its envelope. `typeId` overrides the envelope's kind, as for DeleteOptions. */
export function decodeProtobuf(table: TypeTable, bytes: Bytes, typeId?: string): DecodedProtobuf {
  return decodeEnveloped(table, bytes, typeId, 0);
}

function decodeEnveloped(table: TypeTable, bytes: Bytes, typeId: string | undefined, depth: number): DecodedProtobuf {
  const { apiVersion, kind, raw } = readProtobufEnvelope(bytes);
  if (typeId === undefined && kind === '') {
    throw new ProtobufError(`Object 'Kind' is missing in 'runtime.TypeMeta{APIVersion:"${apiVersion}", Kind:""}'`);
  }
  const known = typeId ?? typeIdFor(table, apiVersion, kind);
  const header: Record<string, JsonValue> = {};
  if (kind !== '') header.kind = kind;
  if (apiVersion !== '') header.apiVersion = apiVersion;
  const reader = new Reader(raw);
  reader.depth = depth;
  return { typeId: known, value: readMessage(planOf(table, known), reader, header) };
}
