import { withAnnotations } from '@trireme/api-machinery';
import type { PersistentVolume, PersistentVolumeClaim } from '@trireme/schema/types/core/v1';
import { bindingAnnotations } from './binding-annotations.ts';

/** True if the volume names the claim. A reservation by a user has no uid, and is for any claim of that name. */
export function isReservedFor({ spec }: PersistentVolume, { metadata }: PersistentVolumeClaim): boolean {
  const { claimRef } = spec;
  if (claimRef?.name !== metadata.name || claimRef.namespace !== metadata.namespace) return false;
  return !claimRef.uid || claimRef.uid === metadata.uid;
}

/**
 * The volume with a reference to the claim, which no other claim can take then. Returns the same object if nothing changes.
 * The binder completes the binding on the side of the claim.
 */
export function reserveVolume(volume: PersistentVolume, claim: PersistentVolumeClaim): PersistentVolume {
  const isReserved = isReservedFor(volume, claim);
  if (isReserved && volume.spec.claimRef?.uid) return volume;
  const { name, namespace, uid, resourceVersion } = claim.metadata;
  const claimRef = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', name, namespace, uid, resourceVersion };
  const reserved = { ...volume, spec: { ...volume.spec, claimRef } };
  return isReserved ? reserved : withAnnotations(reserved, { [bindingAnnotations.boundByController]: 'yes' });
}
