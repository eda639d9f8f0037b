import {
  applyJsonPatch,
  applyMergePatch,
  applyStrategicMergePatch,
  canonicalQuantity,
  fieldErrors,
  goPrint,
  type PatchSchema,
  patchSchema,
  statusErrors,
} from '@trireme/api-machinery';
import type { JsonObject, JsonValue } from '@trireme/base';
import {
  type ApiObject,
  apiVersionOf,
  DecodeError,
  decodeObject,
  formatJson,
  secretContents,
  shareSpec,
  strictDecodingMessage,
  type TypeTable,
} from '@trireme/schema';
import { bodyOf, contentTypeOf, withTypeMeta } from '../request/body.ts';
import type { RequestContext } from '../request/context.ts';
import { isSecretKind } from '../request/secret-kind.ts';
import type { WriteOptions } from '../request/write-options.ts';
import { readApply } from './apply-patch.ts';
import { type JsonPatchType, jsonPatchTypes, type PatchBody, readPatchBody } from './patch-body.ts';
import type { PatchTarget, ReadPatch } from './patch-target.ts';

const patchTypes = [...jsonPatchTypes, 'application/apply-patch+yaml'] as const;

/** Reads the body of a PATCH request according to its content type. */
export async function readPatch(
  context: RequestContext,
  target: PatchTarget,
  options: WriteOptions,
): Promise<ReadPatch> {
  const contentType = contentTypeOf(context.request);
  const accepted = target.kind.isCustom
    ? patchTypes.filter((type) => type !== 'application/strategic-merge-patch+json')
    : patchTypes;
  const type = accepted.find((known) => known === contentType);
  if (!type) throw statusErrors.unsupportedMediaType(accepted);
  const bytes = await bodyOf(context.request);
  if (type === 'application/apply-patch+yaml') return readApply(target, options, bytes, context.warnings);
  const patch = readPatchBody(bytes, type, options.validation);
  const change = changeOf(type, patch.value, target);
  return {
    isApply: false,
    change: (current) => decodePatched(change(current as unknown as JsonObject), patch, target, options, context),
  };
}

/** A patched object, and its text in upstream's error if it does not fit its type. */
interface Patched {
  readonly value: JsonValue;
  readonly shown: () => string;
  /**
   * True for strategic merge patches: upstream merges objects in memory, and encodes and decodes the result of the
   * others.
   */
  readonly inMemory: boolean;
}

function changeOf(type: JsonPatchType, patch: JsonValue, { types, typeId }: PatchTarget): (old: JsonObject) => Patched {
  if (type === 'application/strategic-merge-patch+json') {
    const schema = strategicSchema(types, typeId);
    return (old) => ({
      value: applyStrategicMergePatch(old, patch, schema),
      shown: () => goPrint(patch),
      inMemory: true,
    });
  }
  const apply = type === 'application/json-patch+json' ? applyJsonPatch : applyMergePatch;
  return (old) => {
    const value = apply(old, patch);
    return { value, shown: () => formatJson(value), inMemory: false };
  };
}

const schemas = new WeakMap<TypeTable, Map<string, PatchSchema>>();

function strategicSchema(types: TypeTable, typeId: string): PatchSchema {
  const known = schemas.get(types) ?? new Map<string, PatchSchema>();
  schemas.set(types, known);
  const schema = known.get(typeId) ?? patchSchema(types, typeId);
  known.set(typeId, schema);
  return schema;
}

/** Decodes the patched object. Throws 422 if it does not fit its type, since the patch is at fault. */
function decodePatched(
  { value, shown, inMemory }: Patched,
  patch: PatchBody,
  { kind, types, typeId }: PatchTarget,
  { validation }: WriteOptions,
  { warnings }: RequestContext,
): ApiObject {
  const refuse = (message: string): never => {
    const quoted = isSecretKind(kind) ? secretContents : shown();
    throw statusErrors.invalid({ group: '', kind: '' }, '', [fieldErrors.invalid('patch', quoted, message)]);
  };
  try {
    const decoded = decodeObject(types, typeId, shareSpec(value), { canonicalQuantity, inMemory });
    const strict = [...patch.strictErrors, ...[...decoded.strictErrors].sort()];
    if (strict.length > 0 && validation === 'Strict') refuse(strictDecodingMessage(strict));
    if (validation === 'Warn') warnings.push(...strict);
    const { kind: patchedKind = kind.ref.kind, apiVersion = apiVersionOf(kind.ref) } = decoded.value;
    if (!inMemory && (patchedKind !== kind.ref.kind || apiVersion !== apiVersionOf(kind.ref))) {
      refuse(`no kind "${patchedKind}" is registered for version "${apiVersion}"`);
    }
    return withTypeMeta(decoded.value, kind.ref) as unknown as ApiObject;
  } catch (error) {
    if (error instanceof DecodeError) return refuse(error.message);
    throw error;
  }
}
