import { isJsonObject, setOwn } from '@trireme/base';
import type { JSONSchemaProps } from '@trireme/schema/types/apiextensions/v1';
import { type CelType, celTypes } from './cel-type.ts';
import { escapeName } from './escape-name.ts';

/** Limits of a request, from which the size of a value without limits follows. */
const maxRequestBytes = 3 * 1024 * 1024;
/** Without the quotes. */
const maxTextBytes = maxRequestBytes - 2;

/** The type, and the size of its smallest value as JSON. */
interface SizedType {
  readonly type: CelType;
  readonly minBytes: number;
}

export interface SchemaTypeOptions {
  /** True for the schema of a whole resource: its kind, apiVersion and name are always visible. */
  readonly isResource?: boolean;
  /** Starts the names of object types in messages. */
  readonly name?: string;
}

/**
 * The type of the data that a structural schema describes, with its limits. Undefined if expressions cannot see the
 * data, because the schema says too little about it.
 */
export function typeOfSchema(schema: JSONSchemaProps, options: SchemaTypeOptions = {}): CelType | undefined {
  return sizedType(schema, options.name ?? 'selfType', options.isResource ?? false)?.type;
}

/** The size of the smallest value of a schema as JSON, in bytes. */
export function minBytesOfSchema(schema: JSONSchemaProps, options: SchemaTypeOptions = {}): number {
  return sizedType(schema, 'selfType', options.isResource ?? false)?.minBytes ?? 0;
}

function sizedType(schema: JSONSchemaProps, name: string, isResource: boolean): SizedType | undefined {
  const sized = schema['x-kubernetes-int-or-string']
    ? { type: { kind: 'dyn', reads: 'int-or-string', maxSize: maxTextBytes } as const, minBytes: 1 }
    : typeByName(schema, name, isResource);
  return schema.nullable && sized ? { ...sized, type: { ...sized.type, nullable: true } as CelType } : sized;
}

function typeByName(schema: JSONSchemaProps, name: string, isResource: boolean): SizedType | undefined {
  switch (schema.type) {
    case 'array':
      return listType(schema, name);
    case 'object':
      return isJsonObject(schema.additionalProperties) ? mapType(schema, name) : objectType(schema, name, isResource);
    case 'string':
      return textType(schema);
    case 'boolean':
      return { type: celTypes.bool, minBytes: 4 };
    case 'number':
      return { type: celTypes.double, minBytes: 1 };
    case 'integer':
      return { type: celTypes.int, minBytes: 1 };
    default:
      return undefined;
  }
}

function innerType(schema: JSONSchemaProps, name: string): SizedType | undefined {
  return sizedType(schema, name, schema['x-kubernetes-embedded-resource'] ?? false);
}

function listType(schema: JSONSchemaProps, name: string): SizedType | undefined {
  const item = isJsonObject(schema.items) ? innerType(schema.items as JSONSchemaProps, `${name}.@idx`) : undefined;
  if (!item) return undefined;
  const maxSize = limitOf(schema.maxItems) ?? Math.floor(maxTextBytes / (item.minBytes + 1));
  const listKind = schema['x-kubernetes-list-type'];
  const keys = listKind === 'set' ? 'set' : (schema['x-kubernetes-list-map-keys'] ?? []);
  const isKeyed = listKind === 'set' || listKind === 'map';
  return { type: { kind: 'list', element: item.type, maxSize, ...(isKeyed && { keys }) }, minBytes: 2 };
}

function mapType(schema: JSONSchemaProps, name: string): SizedType | undefined {
  const value = innerType(schema.additionalProperties as JSONSchemaProps, `${name}.@elem`);
  if (!value) return undefined;
  // An entry has at least two quotes, a colon and a comma besides its key and value.
  const maxSize = limitOf(schema.maxProperties) ?? Math.floor(maxTextBytes / (value.minBytes + 6));
  return { type: celTypes.map(celTypes.string, value.type, maxSize), minBytes: 2 };
}

function objectType(schema: JSONSchemaProps, name: string, isResource: boolean): SizedType {
  const properties = isResource ? withResourceFields(schema.properties) : (schema.properties ?? {});
  const fields: Record<string, CelType> = {};
  let minBytes = 2;
  for (const [property, propertySchema] of Object.entries(properties)) {
    const escaped = escapeName(property);
    const field = innerType(propertySchema, `${name}.${escaped ?? property}`);
    if (!field) continue;
    if (escaped !== undefined) setOwn(fields, escaped, field.type);
    const isSent = schema.required?.includes(property) && propertySchema.default === undefined;
    if (isSent) minBytes += property.length + field.minBytes + 4;
  }
  return { type: celTypes.object(name, fields), minBytes };
}

const text: JSONSchemaProps = { type: 'string' };

/** Of metadata, expressions see only the name, unless the schema describes all these fields itself. */
function withResourceFields(properties: JSONSchemaProps['properties'] = {}): Readonly<Record<string, JSONSchemaProps>> {
  const { apiVersion, kind, metadata } = properties;
  const texts = [apiVersion, kind, metadata?.properties?.name, metadata?.properties?.generateName];
  if (texts.every((field) => field?.type === 'string')) return properties;
  const name: JSONSchemaProps = { type: 'object', properties: { name: text, generateName: text } };
  return { ...properties, apiVersion: text, kind: text, metadata: name };
}

function textType(schema: JSONSchemaProps): SizedType {
  switch (schema.format) {
    case 'byte':
      return { type: { kind: 'bytes', maxSize: limitOf(schema.maxLength) ?? maxTextBytes }, minBytes: 2 };
    case 'duration':
      return { type: { kind: 'duration', maxSize: 32 }, minBytes: 3 };
    case 'date':
      return { type: { kind: 'timestamp', maxSize: 12 }, minBytes: 12 };
    case 'date-time':
      return { type: { kind: 'timestamp', maxSize: 32 }, minBytes: 21 };
    default:
      return { type: { kind: 'string', maxSize: maxTextSize(schema) }, minBytes: 2 };
  }
}

/** In bytes: maxLength counts characters, which have up to 4 bytes. */
function maxTextSize(schema: JSONSchemaProps): number {
  const limit = limitOf(schema.maxLength);
  if (limit !== undefined) return limit * 4;
  if (!schema.enum?.length) return maxTextBytes;
  return Math.max(0, ...schema.enum.map((value) => (typeof value === 'string' ? value.length : 0)));
}

function limitOf(value: number | undefined): number | undefined {
  return value === undefined ? undefined : Math.max(0, Number(value));
}
