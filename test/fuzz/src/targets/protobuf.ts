import { deepStrictEqual } from 'node:assert';
import { canonicalQuantity } from '@trireme/api-machinery';
import type { JsonObject } from '@trireme/base';
import {
  builtinTypes,
  createWatchFrameReader,
  DecodeError,
  decodeObject,
  decodeProtobuf,
  encodeProtobuf,
  encodeWatchFrame,
  formatJson,
  ProtobufError,
  parseJson,
} from '@trireme/schema';
import { deployment } from '../objects.ts';
import { type FuzzTarget, piecesOf, unlessRefused } from '../target.ts';

/** Decodes as the API server does. */
function decode(bytes: Uint8Array, knownType?: string): { readonly typeId: string; readonly value: JsonObject } {
  const { typeId, value } = decodeProtobuf(builtinTypes, bytes, knownType);
  return { typeId, value: decodeObject(builtinTypes, typeId, value, { canonicalQuantity }).value };
}

/** An accepted object can be stored as JSON, read again, and served to a client that reads protobuf. */
function checkObject(input: Buffer): boolean {
  const decoded = unlessRefused([ProtobufError, DecodeError], () => decode(input));
  if (!decoded) return false;
  const { typeId, value } = decoded;
  const stored = parseJson(formatJson(value)).value as JsonObject;
  const served = decode(encodeProtobuf(builtinTypes, stored, typeId), typeId).value;
  deepStrictEqual(decode(encodeProtobuf(builtinTypes, served, typeId), typeId).value, served);
  return true;
}

function checkWatch(input: Buffer): boolean {
  const [whole, split] = [[input], piecesOf(input)].map((pieces) => {
    const reader = createWatchFrameReader();
    const frames = unlessRefused([ProtobufError], () => pieces.flatMap((piece) => reader.push(piece)));
    return frames?.map(({ type, object }) => [type, Buffer.from(object)]);
  });
  deepStrictEqual(split, whole);
  return Boolean(whole?.length);
}

const schema = {
  type: 'object',
  properties: { a: { type: 'array', items: { type: 'number', maximum: 1.5, default: 1, enum: [1, { b: null }] } } },
  additionalProperties: true,
  dependencies: { a: ['b'], b: { not: {} } },
};

/** Together they have each type with a codec of its own. */
const objects: readonly JsonObject[] = [
  deployment,
  {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { managedFields: [{ fieldsV1: { 'f:data': {} } }] },
    data: { a: 'aGk=' },
  },
  { apiVersion: 'v1', kind: 'ResourceQuota', spec: { hard: { cpu: '1500m' } } },
  { apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', spec: { renewTime: '2026-01-02T03:04:05.678901Z' } },
  { apiVersion: 'apps/v1', kind: 'ControllerRevision', revision: 3, data: { spec: { a: [1] } } },
  { apiVersion: 'authorization.k8s.io/v1', kind: 'SubjectAccessReview', spec: { extra: { a: ['b'] } } },
  {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    spec: { versions: [{ name: 'v1', schema: { openAPIV3Schema: schema } }] },
  },
];

/** An input is an object in its envelope, or the frames of a watch. */
export const target: FuzzTarget = {
  words: ['k8s\0', '\x09__proto__', 'Pod', 'Service', 'Node', 'List', '1e999', '9007199254740993'],
  seeds() {
    const encoded = objects.map((object) => encodeProtobuf(builtinTypes, object));
    return [...encoded, Buffer.concat(encoded.slice(1, 3).map((object) => encodeWatchFrame('ADDED', object)))];
  },
  check: (input) => checkObject(input) || checkWatch(input),
};
