import { type FieldPath, fieldErrors } from '@trireme/api-machinery';
import type { JSONSchemaProps } from '@trireme/schema/types/apiextensions/v1';
import { defaultErrors, schemaErrors, someSchema, structuralErrors } from '@trireme/structural-schema';
import type { Findings } from '../../field-rules.ts';

/**
 * The fields at the root of a schema that keep their meaning if the schema of the status is used alone, as /status does. In
 * upstream's order and spelling.
 */
const rootFields = [
  'Description',
  'Type',
  'Format',
  'Title',
  'Maximum',
  'ExclusiveMaximum',
  'Minimum',
  'ExclusiveMinimum',
  'MaxLength',
  'MinLength',
  'Pattern',
  'MaxItems',
  'MinItems',
  'UniqueItems',
  'MultipleOf',
  'Required',
  'Items',
  'Properties',
  'ExternalDocs',
  'Example',
  'XPreserveUnknownFields',
  'XValidations',
];

/** 'x-kubernetes-preserve-unknown-fields' -> 'XPreserveUnknownFields', as the field is called in Go. */
function goName(field: string): string {
  return field.replace('x-kubernetes', 'x').replaceAll(/(?:^|-)(\w)/g, (_, letter: string) => letter.toUpperCase());
}

export interface SchemaOptions {
  /** True if the version has /status. */
  readonly hasStatus: boolean;
  /** True if an update leaves the schema as it is, so that it was checked before. */
  readonly isUnchanged: boolean;
}

/** All rules for the schema of a version. */
export function* validateSchema(
  schema: JSONSchemaProps,
  at: FieldPath,
  { hasStatus, isUnchanged }: SchemaOptions,
): Findings {
  if (hasStatus) yield* validateRoot(schema, at);
  if (isUnchanged) return;
  if (schema.nullable) yield fieldErrors.forbidden(`${at}.nullable`, 'nullable cannot be true at the root');
  if (someSchema(schema, ({ $schema }) => !!$schema))
    yield fieldErrors.invalid(at, '', "OpenAPIV3Schema 'schema' is not supported");
  const structural = structuralErrors(schema, at);
  if (structural) yield* structural;
  const defaults = structural?.length === 0 ? defaultErrors(schema, at) : [];
  yield* defaults;
  yield* schemaErrors(schema, at, { compilesRules: structural?.length === 0 && defaults.length === 0 });
}

function* validateRoot(schema: JSONSchemaProps, at: FieldPath): Findings {
  if (schema.type && schema.type !== 'object') {
    const detail =
      'only "object" is allowed as the type at the root of the schema if the status subresource is enabled';
    yield fieldErrors.invalid(at.child('type'), schema.type, detail);
    return;
  }
  const isOther = Object.entries(schema).some(
    ([name, value]) => value !== undefined && value !== false && !rootFields.includes(goName(name)),
  );
  if (!isOther) return;
  const allowed = `[${rootFields.join(' ')}]`;
  const detail = `only ${allowed} fields are allowed at the root of the schema if the status subresource is enabled`;
  yield fieldErrors.invalid(at, schema, detail);
}
