import {
  compareQuantities,
  equalAsType,
  fieldErrors,
  fieldImmutableMessage,
  fieldPath,
  validateImmutable,
} from '@trireme/api-machinery';
import { betaClassAnnotation, storageOf } from '@trireme/rules/volumes';
import { builtinTypes } from '@trireme/schema';
import type { PersistentVolumeClaim, PersistentVolumeClaimSpec } from '@trireme/schema/types/core/v1';
import type { Findings } from '../../field-rules.ts';
import { changedFields } from '../pod/changed-fields.ts';

/** Checks an update of a claim. Only its size and its volume attributes class can change, once it is bound. */
export function* validateClaimUpdate(claim: PersistentVolumeClaim, old: PersistentVolumeClaim): Findings {
  const [spec, oldSpec] = [claim.spec, old.spec];
  const named = namesAnnotatedClass(claim, old);
  const annotation = claim.metadata.annotations?.[betaClassAnnotation] ?? '';
  if (!named && annotation !== (old.metadata.annotations?.[betaClassAnnotation] ?? '')) {
    yield fieldErrors.invalid(
      fieldPath('metadata', 'annotations', betaClassAnnotation),
      annotation,
      fieldImmutableMessage,
    );
  }
  const rest = withChangeableOf(claim, old, named || namesFirstClass(claim, old));
  if (!equalAsType(builtinTypes, 'api.core.v1.PersistentVolumeClaimSpec', rest, oldSpec)) {
    const message =
      'spec is immutable after creation except resources.requests and volumeAttributesClassName for bound claims';
    yield fieldErrors.forbidden('spec', `${message}\n${changedFields(rest, oldSpec)}`);
  }
  yield* validateShrinking(claim, old);
  yield* validateImmutable(spec.volumeMode, oldSpec.volumeMode, 'volumeMode');
  yield* validateAttributesClass(spec, old);
}

/** True if the update moves the name of the storage class from the older annotation to the field. */
function namesAnnotatedClass({ metadata, spec }: PersistentVolumeClaim, old: PersistentVolumeClaim): boolean {
  const annotated = old.metadata.annotations?.[betaClassAnnotation];
  if (annotated === undefined || old.spec.storageClassName !== undefined) return false;
  return (
    spec.storageClassName === annotated && (metadata.annotations?.[betaClassAnnotation] ?? annotated) === annotated
  );
}

/** True if the claim had no storage class and gets its first. */
function namesFirstClass({ spec }: PersistentVolumeClaim, old: PersistentVolumeClaim): boolean {
  if (spec.storageClassName === undefined || old.spec.storageClassName !== undefined) return false;
  return (old.metadata.annotations?.[betaClassAnnotation] ?? spec.storageClassName) === spec.storageClassName;
}

/** The new spec with the old values of all fields that may change. Remaining differences are errors. */
function withChangeableOf(
  { spec, status }: PersistentVolumeClaim,
  { spec: old }: PersistentVolumeClaim,
  classMayChange: boolean,
): PersistentVolumeClaimSpec {
  const isBound = status?.phase === 'Bound';
  const { requests } = spec.resources ?? {};
  return {
    ...spec,
    ...(!old.volumeName && { volumeName: undefined }),
    ...(classMayChange && { storageClassName: old.storageClassName }),
    ...(isBound && { volumeAttributesClassName: old.volumeAttributesClassName }),
    ...(isBound &&
      requests && {
        resources: { ...spec.resources, requests: { ...requests, storage: old.resources?.requests?.storage ?? '0' } },
      }),
  };
}

/** A claim can shrink only while an expansion fails, and never to the size of its volume. */
function* validateShrinking(claim: PersistentVolumeClaim, old: PersistentVolumeClaim): Findings {
  const size = storageOf(claim.spec.resources?.requests);
  if (compareQuantities(size, storageOf(old.spec.resources?.requests)) >= 0) return;
  if (compareQuantities(size, storageOf(old.status?.capacity)) > 0) return;
  yield fieldErrors.forbidden('spec.resources.requests.storage', 'field can not be less than status.capacity');
}

function* validateAttributesClass(spec: PersistentVolumeClaimSpec, old: PersistentVolumeClaim): Findings {
  const name = spec.volumeAttributesClassName;
  if (name === old.spec.volumeAttributesClassName || old.status?.currentVolumeAttributesClassName === undefined) return;
  if (name) return;
  const wanted = name === undefined ? 'nil' : 'empty string';
  yield fieldErrors.forbidden(
    'spec.volumeAttributesClassName',
    `update to ${wanted} is forbidden when status.currentVolumeAttributesClassName is not nil`,
  );
}
