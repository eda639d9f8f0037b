import { withAnnotations } from '@trireme/api-machinery';
import type { PersistentVolume, PersistentVolumeClaim } from '@trireme/schema/types/core/v1';

/** Annotations of claims and volumes that binders, provisioners and schedulers exchange. Names and meaning are upstream's. */
export const bindingAnnotations = {
  /** On a claim: it was bound once. If its volume is missing now, the claim is lost. */
  bindCompleted: 'pv.kubernetes.io/bind-completed',
  /** On a claim or volume: a controller chose the other side of the binding, so a controller may also undo it. */
  boundByController: 'pv.kubernetes.io/bound-by-controller',
  /** On a claim: the node for which a provisioner creates the volume. Set by the scheduler. */
  selectedNode: 'volume.kubernetes.io/selected-node',
  /** On a claim: the provisioner that must create the volume. */
  storageProvisioner: 'volume.kubernetes.io/storage-provisioner',
  betaStorageProvisioner: 'volume.beta.kubernetes.io/storage-provisioner',
  /** On a volume: the provisioner that created it, and that deletes its data. */
  provisionedBy: 'pv.kubernetes.io/provisioned-by',
} as const;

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

/** Begins the name of each move of `trireme volume move`. */
export const movePrefix = 'volume-move-';

/** A move keeps pods from a volume by putting its name in place of the claim's uid. The volume is then Released, and its claim Lost. */
export function isHeldByMove({ spec }: PersistentVolume): boolean {
  // A move gives up a volume by setting the policy Delete.
  return spec.persistentVolumeReclaimPolicy !== 'Delete' && (spec.claimRef?.uid?.startsWith(movePrefix) ?? false);
}
