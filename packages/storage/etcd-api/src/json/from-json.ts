import { setOwn } from '@trireme/base';
import { Enum, type Field, Type } from 'protobufjs';
import { fromBigInt, RpcError } from '../mapping/index.ts';

/** Like `JSON.parse`, but integers beyond 2^53 stay text. */
export function parseJson(text: string): unknown {
  const exact = (_key: string, value: unknown, context?: { readonly source?: string }): unknown =>
    typeof value === 'number' && Number.isInteger(value) && !Number.isSafeInteger(value) ? context?.source : value;
  try {
    return JSON.parse(text, exact);
  } catch (cause) {
    throw invalid(`The body is no JSON: ${(cause as Error).message}`, cause);
  }
}

/**
 * Converts protobuf's JSON into a message for the codec. Fields may have their schema names or camel case. Unknown fields are
 * ignored, as in etcd.
 */
export function fromJson(type: Type, json: unknown): object {
  if (typeof json !== 'object' || json === null || Array.isArray(json))
    throw invalid(`${type.name} is a JSON object, and not ${shown(json)}`);
  const given = json as Readonly<Record<string, unknown>>;
  const message: Record<string, unknown> = {};
  for (const field of type.fieldsArray) {
    const value = given[field.protoName] ?? given[field.jsonName];
    if (value === undefined || value === null) continue;
    const other = field.partOf?.fieldsArray.find(({ name }) => Object.hasOwn(message, name));
    if (other) throw invalid(`${type.name} takes ${other.protoName} or ${field.protoName}, and not both`);
    setOwn(message, field.name, field.repeated ? listFromJson(field, value) : valueFromJson(field, value));
  }
  return message;
}

function listFromJson(field: Field, json: unknown): readonly unknown[] {
  if (!Array.isArray(json)) throw unfit(field, 'a list', json);
  return json.map((item) => valueFromJson(field, item));
}

function valueFromJson(field: Field, json: unknown): unknown {
  const { resolvedType, type } = field;
  if (resolvedType instanceof Type) return fromJson(resolvedType, json);
  if (resolvedType instanceof Enum) return enumFromJson(field, resolvedType, json);
  if (type === 'bytes') return bytesFromJson(field, json);
  if (type === 'int64' || type === 'uint64') return integerFromJson(field, json);
  if (type === 'bool' ? typeof json === 'boolean' : typeof json === 'string') return json;
  throw unfit(field, type === 'bool' ? 'true or false' : 'a string', json);
}

/** Unlike etcd, which uses the first value for an unknown name and so accepts misspelled comparisons. */
function enumFromJson(field: Field, { values }: Enum, json: unknown): number {
  const value = typeof json === 'string' && Object.hasOwn(values, json) ? values[json] : json;
  if (typeof value === 'number' && Number.isInteger(value)) return value;
  throw unfit(field, `one of ${Object.keys(values).join(', ')}`, json);
}

/** Accepts both alphabets of base64, with or without padding. */
function bytesFromJson(field: Field, json: unknown): Uint8Array {
  const digits = typeof json === 'string' && /^[\w+/-]*(?=={0,2}$)/.exec(json)?.[0];
  if (typeof digits !== 'string' || digits.length % 4 === 1) throw unfit(field, 'base64', json);
  return Buffer.from(digits, 'base64');
}

function integerFromJson(field: Field, json: unknown): ReturnType<typeof fromBigInt> {
  const isInteger = typeof json === 'string' ? /^-?\d{1,20}$/.test(json) : Number.isSafeInteger(json);
  const value = isInteger ? BigInt(json as string | number) : undefined;
  const fitting = field.type === 'uint64' ? BigInt.asUintN : BigInt.asIntN;
  if (value === undefined || fitting(64, value) !== value) throw unfit(field, `of type ${field.type}`, json);
  return fromBigInt(value);
}

function unfit(field: Field, expected: string, json: unknown): RpcError {
  return invalid(`${field.parent?.name}.${field.protoName} is ${expected}, and not ${shown(json)}`);
}

function shown(json: unknown): string {
  return JSON.stringify(json).slice(0, 40);
}

function invalid(message: string, cause?: unknown): RpcError {
  return new RpcError('invalid-argument', message, { cause });
}
