import { isRepairManager } from '@trireme/api-machinery';
import { isJsonObject } from '@trireme/base';
import type { ApiObject } from '@trireme/schema';

/** A reference to a Secret or a ConfigMap in the same namespace. */
export interface KeyUse {
  readonly kind: 'Secret' | 'ConfigMap';
  readonly name: string;
  /** Empty: all keys. */
  readonly keys: readonly string[];
  readonly isOptional: boolean;
}

const referenceField = /^(?:(secret)|configMap)(?:Ref|KeyRef)?$/;

/** Searches the whole value, because pod templates are at other places in each kind. */
export function* keyUses(value: unknown): Generator<KeyUse> {
  if (typeof value !== 'object' || value === null) return;
  for (const [field, inner] of Object.entries(value)) {
    const reference = referenceField.exec(field);
    if (reference && isJsonObject(inner)) {
      const name = inner.secretName ?? inner.name;
      const keys = [inner, inner.items]
        .flat()
        .flatMap((item) => (isJsonObject(item) && typeof item.key === 'string' ? item.key : []));
      const kind = reference[1] ? 'Secret' : 'ConfigMap';
      if (typeof name === 'string') yield { kind, name, keys, isOptional: inner.optional === true };
    } else yield* keyUses(inner);
  }
}

/** The names of a Secret's keys, which its managedFields list without the values. Undefined if they may lack some. */
export function managedKeys({ metadata: { managedFields = [] } }: ApiObject): readonly string[] | undefined {
  if (managedFields.length === 0 || managedFields.some(isRepairManager)) return undefined;
  return managedFields
    .flatMap(({ fieldsV1 }) => (isJsonObject(fieldsV1) ? [fieldsV1['f:data'], fieldsV1['f:stringData']] : []))
    .flatMap((fields) => (isJsonObject(fields) ? Object.keys(fields) : []))
    .filter((field) => field.startsWith('f:'))
    .map((field) => field.slice('f:'.length));
}
