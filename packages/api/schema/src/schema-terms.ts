import type { JsonObject } from '@trireme/base';
import type { JSONSchemaProps } from './generated/types/apiextensions/v1.ts';

/** Short forms for the schemas of configuration files. */
export const text: JSONSchemaProps = { type: 'string' };
export const flag: JSONSchemaProps = { type: 'boolean' };
/** Values that are accepted and not read. */
export const anything: JSONSchemaProps = { type: 'object', 'x-kubernetes-preserve-unknown-fields': true };

export function integer(minimum: number, maximum?: number): JSONSchemaProps {
  return { type: 'integer', minimum, ...(maximum !== undefined && { maximum }) };
}

export function choice(...values: readonly string[]): JSONSchemaProps {
  return { type: 'string', enum: values };
}

export function listOf(items: JSONSchemaProps): JSONSchemaProps {
  return { type: 'array', items: items as JsonObject };
}

export function record(
  properties: Readonly<Record<string, JSONSchemaProps>>,
  required: readonly string[] = [],
): JSONSchemaProps {
  return { type: 'object', properties, ...(required.length > 0 && { required }) };
}
