import { isJsonObject, type JsonObject } from '@trireme/base';

export interface NoiseOptions {
  /** Keep `status`. Default false. */
  readonly hasStatus?: boolean | undefined;
}

const bookkeeping = ['managedFields', 'resourceVersion', 'generation', 'uid', 'creationTimestamp', 'selfLink'];
export const lastApplied = 'kubectl.kubernetes.io/last-applied-configuration';
/** They repeat other fields, or count changes. */
const derivedAnnotations = [lastApplied, 'deployment.kubernetes.io/revision'];

/** An object without the fields that change with every write, or that repeat other fields. */
export function withoutNoise(object: object, { hasStatus = false }: NoiseOptions = {}): JsonObject {
  const { metadata } = object as JsonObject;
  const annotations = omit(isJsonObject(metadata) ? metadata.annotations : {}, derivedAnnotations);
  return {
    ...omit(object as JsonObject, hasStatus ? [] : ['status']),
    ...(metadata !== undefined && {
      metadata: {
        ...omit(metadata, [...bookkeeping, 'annotations']),
        ...(Object.keys(annotations).length > 0 && { annotations }),
      },
    }),
  };
}

/** A map without some keys. Anything else counts as an empty map. */
export function omit(map: unknown, keys: readonly string[]): JsonObject {
  return Object.fromEntries(Object.entries(isJsonObject(map) ? map : {}).filter(([key]) => !keys.includes(key)));
}
