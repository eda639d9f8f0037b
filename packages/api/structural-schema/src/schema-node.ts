import { equalJson, getOwn, isJsonObject, type JsonValue } from '@trireme/base';
import { compilePattern, type Failure, type Pattern } from '@trireme/cel';
import type { JSONSchemaProps } from '@trireme/schema/types/apiextensions/v1';
import { someSchema } from './definition/subschemas.ts';
import { formatCheck, isKnownFormat } from './formats/formats.ts';
import { type CompiledRule, compileRules } from './rules/compile-rules.ts';

/** The `anyOf` with which a schema may repeat the types of x-kubernetes-int-or-string. */
export const intOrString = [{ type: 'integer' }, { type: 'string' }];

/**
 * A place in the schema of a custom resource. The nodes below it are made on first use, so a large schema costs nothing
 * until an object uses it.
 */
export class SchemaNode {
  readonly schema: JSONSchemaProps;
  /** True for an API object: the root, or a field with x-kubernetes-embedded-resource. */
  readonly isResource: boolean;
  readonly keepsUnknown: boolean;
  readonly nullable: boolean;
  /** Undefined if the schema sets no default. */
  readonly fallback: JsonValue | undefined;
  /** True if the schema has `additionalProperties`, also if they have no schema. */
  readonly isMap: boolean;
  /** Empty if the schema allows all types. */
  readonly types: readonly string[];
  /** '' if there is none, or none that upstream knows for the type. */
  readonly format: string;
  readonly hasBranches: boolean;
  /** True if `anyOf` only repeats the types of x-kubernetes-int-or-string, as generated schemas do. */
  readonly repeatsIntOrString: boolean;
  private readonly properties = new Map<string, SchemaNode | undefined>();
  private itemNode: SchemaNode | undefined;
  private valueNode: SchemaNode | undefined;
  private withDefaults: readonly SchemaProperty[] | undefined;
  private branchNodes: Branches | undefined;
  private compiledPattern: Pattern | Failure | undefined;
  private compiledRules: { readonly rules: readonly CompiledRule[] | undefined } | undefined;
  private containsRules: boolean | undefined;
  private containsResources: boolean | undefined;

  constructor(schema: JSONSchemaProps, isRoot = false) {
    this.schema = schema;
    this.isResource = isRoot || schema['x-kubernetes-embedded-resource'] === true;
    this.keepsUnknown = schema['x-kubernetes-preserve-unknown-fields'] === true;
    this.nullable = schema.nullable === true;
    this.fallback = schema.default ?? undefined;
    this.isMap = schema.additionalProperties !== undefined;
    const { type = '', format = '', anyOf, oneOf, allOf, not } = schema;
    this.types = schema['x-kubernetes-int-or-string'] ? ['integer', 'string'] : type === '' ? [] : [type];
    this.format = format !== '' && isKnownFormat(this.types.length === 1 ? type : '', format) ? format : '';
    this.repeatsIntOrString = this.types.length === 2 && equalJson(anyOf, intOrString);
    this.hasBranches = anyOf !== undefined || oneOf !== undefined || allOf !== undefined || not !== undefined;
  }

  /** The node of a declared property. */
  property(name: string): SchemaNode | undefined {
    if (this.properties.has(name)) return this.properties.get(name);
    const { properties } = this.schema;
    const schema = getOwn(properties, name);
    const node = schema && new SchemaNode(schema);
    // Names come from objects too, so only declared ones are kept.
    if (node) this.properties.set(name, node);
    return node;
  }

  /** The node of the values of a map. Undefined if they have no schema. */
  get values(): SchemaNode | undefined {
    const { additionalProperties } = this.schema;
    if (!isJsonObject(additionalProperties)) return undefined;
    this.valueNode ??= new SchemaNode(additionalProperties as JSONSchemaProps);
    return this.valueNode;
  }

  get items(): SchemaNode | undefined {
    const { items } = this.schema;
    if (!isJsonObject(items)) return undefined;
    this.itemNode ??= new SchemaNode(items as JSONSchemaProps);
    return this.itemNode;
  }

  /** The node of a field: of a declared property, else of the values of a map. */
  field(name: string): SchemaNode | undefined {
    return this.property(name) ?? this.values;
  }

  /** The alternatives and additions of anyOf, oneOf, allOf and not, each as a schema of its own. */
  get branches(): Branches {
    const { anyOf = [], oneOf = [], allOf = [], not } = this.schema;
    const nodesOf = (schemas: readonly JSONSchemaProps[]): readonly SchemaNode[] =>
      schemas.map((schema) => new SchemaNode(schema));
    this.branchNodes ??= {
      anyOf: nodesOf(anyOf),
      oneOf: nodesOf(oneOf),
      allOf: nodesOf(allOf),
      not: not && new SchemaNode(not),
    };
    return this.branchNodes;
  }

  get pattern(): Pattern | Failure | undefined {
    const { pattern } = this.schema;
    if (!pattern) return undefined;
    this.compiledPattern ??= compilePattern(pattern);
    return this.compiledPattern;
  }

  /** The check of the format, if it is one of strings. */
  get formatCheck(): ((text: string) => boolean) | undefined {
    return this.format === '' ? undefined : formatCheck(this.format);
  }

  /** The x-kubernetes-validations of this schema. Undefined if expressions cannot see its data. */
  get rules(): readonly CompiledRule[] | undefined {
    if (!this.schema['x-kubernetes-validations']?.length) return [];
    this.compiledRules ??= { rules: compileRules(this.schema, this) };
    return this.compiledRules.rules;
  }

  /** True if this schema or one within it has rules. */
  get hasRulesWithin(): boolean {
    this.containsRules ??= someSchema(this.schema, (schema) => (schema['x-kubernetes-validations']?.length ?? 0) > 0);
    return this.containsRules;
  }

  /** True if this schema or one within it has x-kubernetes-embedded-resource. */
  get hasResourcesWithin(): boolean {
    this.containsResources ??= someSchema(this.schema, (schema) => !!schema['x-kubernetes-embedded-resource']);
    return this.containsResources;
  }

  get propertiesWithDefault(): readonly SchemaProperty[] {
    this.withDefaults ??= Object.keys(this.schema.properties ?? {}).flatMap((name) => {
      const node = this.property(name);
      return node?.fallback === undefined ? [] : [{ name, node, fallback: node.fallback }];
    });
    return this.withDefaults;
  }
}

export interface Branches {
  readonly anyOf: readonly SchemaNode[];
  readonly oneOf: readonly SchemaNode[];
  readonly allOf: readonly SchemaNode[];
  readonly not: SchemaNode | undefined;
}

export interface SchemaProperty {
  readonly name: string;
  readonly node: SchemaNode;
  readonly fallback: JsonValue;
}
