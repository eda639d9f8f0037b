import { setOwn } from '@trireme/base';
import { Enum, type Field, Type } from 'protobufjs';
import { type Int64, toBigInt } from '../mapping/index.ts';

/**
 * Converts a decoded message to protobuf's JSON (https://protobuf.dev/programming-guides/json/) as etcd writes it: with schema
 * names, in schema order, without zero and empty fields.
 */
export function toJson(type: Type, message: object): object {
  const json: Record<string, unknown> = {};
  for (const field of type.fieldsArray) {
    const value = (message as Readonly<Record<string, unknown>>)[field.name];
    if (field.repeated) {
      const items = value as readonly unknown[];
      const values = items.map((item) => valueToJson(field, item));
      if (values.length > 0) setOwn(json, field.protoName, values);
    } else if (!isDefault(value)) setOwn(json, field.protoName, valueToJson(field, value));
  }
  return json;
}

function isDefault(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return !value;
  // Absent bytes are decoded as an empty array.
  if ('length' in value) return value.length === 0;
  return 'low' in value && 'high' in value && value.low === 0 && value.high === 0;
}

function valueToJson({ resolvedType, type }: Field, value: unknown): unknown {
  if (resolvedType instanceof Type) return toJson(resolvedType, value as object);
  if (resolvedType instanceof Enum) return resolvedType.valuesById[value as number] ?? value;
  if (type === 'bytes') return Buffer.from(value as Uint8Array).toString('base64');
  return type === 'int64' || type === 'uint64' ? String(toBigInt(value as Int64)) : value;
}
