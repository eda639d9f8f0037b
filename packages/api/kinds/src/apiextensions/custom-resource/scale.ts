import { type FieldError, fieldErrors } from '@trireme/api-machinery';
import { getOwn, isJsonObject, type JsonValue } from '@trireme/base';
import { type ApiObject, formatJson, isNumber } from '@trireme/schema';
import type { CustomResourceSubresourceScale } from '@trireme/schema/types/apiextensions/v1';
import type { ScaleBinding } from '../../kind.ts';

/** The value at a path such as '.spec.replicas'. Undefined if there is none, or if a part of the path is no object. */
function valueAt(object: ApiObject, path: string): JsonValue | undefined {
  return stepsOf(path).reduce<JsonValue | undefined>(
    (value, step) => (isJsonObject(value) ? getOwn(value, step) : undefined),
    object as unknown as JsonValue,
  );
}

function stepsOf(path: string): readonly string[] {
  return path.replace(/^\./, '').split('.');
}

/** Binds /scale to the fields that a custom resource has for it. */
export function customScale(scale: CustomResourceSubresourceScale): ScaleBinding<ApiObject> {
  const numberAt = (object: ApiObject, path: string): number => {
    const value = valueAt(object, path);
    return typeof value === 'number' ? value : 0;
  };
  return {
    specReplicas: (object) => numberAt(object, scale.specReplicasPath),
    statusReplicas: (object) => numberAt(object, scale.statusReplicasPath),
    selector(object) {
      const value = scale.labelSelectorPath ? valueAt(object, scale.labelSelectorPath) : undefined;
      return typeof value === 'string' ? value : '';
    },
    withReplicas: (object, replicas) =>
      withValue(object as unknown as JsonValue, stepsOf(scale.specReplicasPath), replicas) as unknown as ApiObject,
  };
}

function withValue(value: JsonValue | undefined, [step, ...rest]: readonly string[], next: JsonValue): JsonValue {
  if (step === undefined) return next;
  const object = isJsonObject(value) ? value : {};
  return { ...object, [step]: withValue(object[step], rest, next) };
}

const maxInt32 = 2 ** 31 - 1;

/** The fields that /scale reads must have the types that it needs, whatever the schema allows. */
export function* scaleErrors(
  object: ApiObject,
  scale: CustomResourceSubresourceScale,
  parts: readonly ('spec' | 'status')[],
): Iterable<FieldError> {
  if (parts.includes('spec')) yield* replicasErrors(object, scale.specReplicasPath);
  if (!parts.includes('status')) return;
  yield* replicasErrors(object, scale.statusReplicasPath);
  const { labelSelectorPath } = scale;
  const selector = labelSelectorPath ? valueAt(object, labelSelectorPath) : undefined;
  if (!labelSelectorPath || selector === undefined || typeof selector === 'string') return;
  yield fieldErrors.invalid(labelSelectorPath, '', wrongType(labelSelectorPath, selector, 'string'));
}

function* replicasErrors(object: ApiObject, path: string): Iterable<FieldError> {
  const replicas = valueAt(object, path);
  if (replicas === undefined) return;
  if (!isNumber(replicas) || !Number.isInteger(Number(replicas))) {
    yield fieldErrors.invalid(path, 0, wrongType(path, replicas, 'int64'));
  } else if (replicas < 0) yield fieldErrors.invalid(path, replicas, 'should be a non-negative integer');
  else if (replicas > maxInt32) {
    yield fieldErrors.invalid(path, replicas, `should be less than or equal to ${maxInt32}`);
  }
}

function wrongType(path: string, value: JsonValue, expected: string): string {
  const shown = value === null ? '<nil>' : typeof value === 'object' ? formatJson(value) : String(value);
  return `.${stepsOf(path).join('.')} accessor error: ${shown} is of the type ${goTypeOf(value)}, expected ${expected}`;
}

function goTypeOf(value: JsonValue): string {
  if (value === null) return '<nil>';
  if (Array.isArray(value)) return '[]interface {}';
  if (typeof value === 'object') return 'map[string]interface {}';
  if (isNumber(value)) return Number.isInteger(Number(value)) ? 'int64' : 'float64';
  return typeof value === 'boolean' ? 'bool' : 'string';
}
