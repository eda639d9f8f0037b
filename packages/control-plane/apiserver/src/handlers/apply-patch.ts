import {
  applyConfiguration,
  canonicalQuantity,
  checkConfiguration,
  configurationName,
  gvkText,
  statusErrors,
  timeText,
} from '@trireme/api-machinery';
import { type Bytes, isJsonObject, type JsonObject, runWithPauses } from '@trireme/base';
import { type ApiObject, DecodeError, decodeObject, jsonKind, shareSpec } from '@trireme/schema';
import { type ParsedYaml, parseYaml, YamlSyntaxError } from '@trireme/schema/yaml';
import { trackingOf } from '../registry/field-tracker.ts';
import type { WriteOptions } from '../request/write-options.ts';
import type { PatchTarget, ReadPatch } from './patch-target.ts';

/** Reads a server-side apply. Throws upstream's errors. */
export function readApply(target: PatchTarget, options: WriteOptions, bytes: Bytes, warnings: string[]): ReadPatch {
  const { types, kind, subresource, nowMs } = target;
  const { fieldManager, force, validation } = options;
  const tracking = { ...trackingOf(types, kind, subresource, timeText(nowMs)), manager: fieldManager, force };
  const parsed = parse(bytes);
  const config = configurationOf(parsed);
  checkConfiguration(config, kind.ref, tracking.shape);
  if (validation === 'Warn') warnings.push(...parsed.repeatedKeys);
  const finish = (merged: ApiObject): ApiObject => {
    const applied = typed(merged, config, target);
    if (validation === 'Strict') refuseRepeated(parsed);
    return applied;
  };
  const apply = async (live?: ApiObject): Promise<ApiObject> =>
    finish(await runWithPauses(applyConfiguration(live, config, tracking), target.pause));
  return { isApply: true, change: apply, fresh: () => apply() };
}

function parse(bytes: Bytes): ParsedYaml {
  try {
    return parseYaml(bytes);
  } catch (error) {
    if (error instanceof YamlSyntaxError) throw statusErrors.badRequest(`error decoding YAML: ${error.message}`);
    throw error;
  }
}

function configurationOf({ value }: ParsedYaml): ApiObject {
  if (value !== null && !isJsonObject(value)) {
    const reason = `json: cannot unmarshal ${jsonKind(value)} into Go value of type map[string]interface {}`;
    throw statusErrors.badRequest(`error decoding YAML: error unmarshaling JSON: while decoding JSON: ${reason}`);
  }
  return shareSpec({ ...value, metadata: value?.metadata ?? {} }) as unknown as ApiObject;
}

function refuseRepeated({ repeatedKeys }: ParsedYaml): void {
  if (repeatedKeys.length === 0) return;
  const errors = ['yaml: unmarshal errors:', ...repeatedKeys].join('\n  ');
  throw statusErrors.badRequest(`error strict decoding YAML: error converting YAML to JSON: ${errors}`);
}

/** Decodes the applied object. Values of the right type may still be invalid, such as a quantity of '64mb'. */
function typed(applied: ApiObject, config: ApiObject, { types, typeId }: PatchTarget): ApiObject {
  try {
    const value = shareSpec(applied as unknown as JsonObject);
    return decodeObject(types, typeId, value, { canonicalQuantity, inMemory: true }).value as unknown as ApiObject;
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    const what = `unable to convert unstructured object to ${gvkText(config)}: ${error.message}`;
    throw statusErrors.unclassified(
      `failed to convert new object (${configurationName(config)}) to proper version: ${what}`,
    );
  }
}
