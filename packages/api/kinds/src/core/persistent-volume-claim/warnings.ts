import { type FieldPath, fieldPath, tryParseQuantity } from '@trireme/api-machinery';
import { betaClassAnnotation } from '@trireme/rules/volumes';
import type { PersistentVolumeClaim, PersistentVolumeClaimSpec } from '@trireme/schema/types/core/v1';

/** Warns of sizes that are no whole number of bytes. */
export function* claimSpecWarnings({ resources = {} }: PersistentVolumeClaimSpec, path: FieldPath): Iterable<string> {
  for (const name of ['requests', 'limits'] as const) {
    const size = resources[name]?.storage ?? '0';
    if ((tryParseQuantity(size)?.nanos ?? 0n) % 1_000_000_000n === 0n) continue;
    const field = path.child('resources', name).key('storage');
    yield `${field}: fractional byte value "${size}" is invalid, must be an integer`;
  }
}

export function* claimWarnings({ metadata, spec }: PersistentVolumeClaim): Iterable<string> {
  if (metadata.annotations?.[betaClassAnnotation] !== undefined) {
    const field = fieldPath('metadata', 'annotations').key(betaClassAnnotation);
    yield `${field}: deprecated since v1.8; use "storageClassName" attribute instead`;
  }
  yield* claimSpecWarnings(spec, fieldPath('spec'));
}
