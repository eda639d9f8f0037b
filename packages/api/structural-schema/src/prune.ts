import { type FieldPath, fieldErrorMessage, fieldErrors, fieldPath } from '@trireme/api-machinery';
import { isJsonObject, type JsonObject, type JsonValue, setOwn } from '@trireme/base';
import { builtinTypes, DecodeError, decodeObject, formatJsonPath } from '@trireme/schema';
import type { SchemaNode } from './schema-node.ts';

const metadataType = 'apimachinery.pkg.apis.meta.v1.ObjectMeta';

interface DecodedMetadata {
  readonly value: JsonObject;
  /** Paths within the metadata. */
  readonly unknown: readonly string[];
}

export interface Pruned {
  /** The input itself if nothing had to go. */
  readonly value: JsonValue;
  /** The paths of removed fields, sorted, those of metadata apart. */
  readonly unknown: readonly string[];
}

export interface PruneOptions {
  /** True for stored objects: drops metadata of a wrong type instead of throwing `DecodeError`. */
  readonly repair?: boolean;
}

/**
 * Removes the fields that a schema does not know, and null where it is neither allowed nor replaced by a default.
 * Metadata, also that of resources inside, is decoded as that of built-in kinds.
 */
export function prune(value: JsonValue, node: SchemaNode, { repair = false }: PruneOptions = {}): Pruned {
  const pruner = new Pruner(repair);
  return { value: pruner.content(value, node, false), unknown: pruner.unknown };
}

const typeFields: ReadonlySet<string> = new Set(['apiVersion', 'kind']);

class Pruner {
  private readonly repair: boolean;
  private readonly path: (string | number)[] = [];
  private readonly fields: string[] = [];
  private readonly metadataFields: string[] = [];

  constructor(repair: boolean) {
    this.repair = repair;
  }

  get unknown(): readonly string[] {
    return [...this.fields.sort(), ...this.metadataFields.sort()];
  }

  private object(value: JsonObject, node: SchemaNode | undefined, keeps: boolean): JsonObject {
    let copy: Record<string, JsonValue | undefined> | undefined;
    const keepsUnknown = keeps || node?.keepsUnknown === true;
    for (const name in value) {
      const item = value[name];
      if (item === undefined) continue;
      this.path.push(name);
      const next = this.field(name, item, node, keepsUnknown);
      this.path.pop();
      if (next === item) continue;
      copy ??= { ...value };
      if (next === undefined) delete copy[name];
      else setOwn(copy, name, next);
    }
    return copy ?? value;
  }

  /** Undefined if the field has to go. */
  private field(
    name: string,
    item: JsonValue,
    node: SchemaNode | undefined,
    keepsUnknown: boolean,
  ): JsonValue | undefined {
    if (node?.isResource && name === 'metadata') return this.metadata(item);
    if (node?.isResource && typeFields.has(name)) return this.typeField(item);
    const child = node?.field(name);
    if (!child && !node?.isMap) {
      if (keepsUnknown) return item;
      this.fields.push(formatJsonPath(this.path));
      return undefined;
    }
    if (item === null && child && !child.nullable && child.fallback === undefined) return undefined;
    return this.content(item, child, false);
  }

  /** `keeps`: the schema keeps unknown fields, or the list around this value does. */
  content(value: JsonValue, node: SchemaNode | undefined, keeps: boolean): JsonValue {
    if (typeof value !== 'object' || value === null) return value;
    return isJsonObject(value) ? this.object(value, node, keeps) : this.list(value, node, keeps);
  }

  private list(value: readonly JsonValue[], node: SchemaNode | undefined, keeps: boolean): readonly JsonValue[] {
    const keepsUnknown = keeps || node?.keepsUnknown === true;
    if (keepsUnknown && !node?.items) return value;
    let copy: JsonValue[] | undefined;
    for (let i = 0; i < value.length; i++) {
      const item = value[i] as JsonValue;
      this.path.push(i);
      const next = this.content(item, node?.items, keepsUnknown);
      this.path.pop();
      if (next === item) continue;
      copy ??= [...value];
      copy[i] = next;
    }
    return copy ?? value;
  }

  private typeField(item: JsonValue): JsonValue | undefined {
    if (typeof item === 'string') return item;
    if (this.repair) return undefined;
    throw new DecodeError(fieldErrorMessage(fieldErrors.invalid(this.place, item, 'must be a string')));
  }

  private metadata(item: JsonValue): JsonValue {
    if (this.repair) return repairMetadata(item);
    try {
      const { value, unknown } = decodeMetadata(item);
      const place = formatJsonPath(this.path);
      this.metadataFields.push(...unknown.map((path) => `${place}.${path}`));
      return value;
    } catch (error) {
      // An error in the object's own metadata is that of Go's decoder alone.
      if (!(error instanceof DecodeError) || this.path.length === 1) throw error;
      throw new DecodeError(fieldErrorMessage(fieldErrors.invalid(this.place, item, error.message)));
    }
  }

  private get place(): FieldPath {
    return fieldPath(formatJsonPath(this.path));
  }
}

/** Decodes the metadata of a custom resource as that of a built-in kind. Throws `DecodeError` if it does not fit. */
function decodeMetadata(metadata: JsonValue): DecodedMetadata {
  const { value, strictErrors } = decodeObject(builtinTypes, metadataType, metadata);
  return { value, unknown: strictErrors.map((text) => text.slice('unknown field "'.length, -1)) };
}

/** As `decodeMetadata`, for stored objects: drops fields that do not fit. */
function repairMetadata(metadata: JsonValue): JsonObject {
  try {
    return decodeMetadata(metadata).value;
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    if (!isJsonObject(metadata)) return {};
    return Object.fromEntries(Object.entries(metadata).filter(([name, value]) => fits({ [name]: value })));
  }
}

function fits(metadata: JsonObject): boolean {
  try {
    return Object.keys(decodeMetadata(metadata).value).length > 0;
  } catch (error) {
    if (error instanceof DecodeError) return false;
    throw error;
  }
}
