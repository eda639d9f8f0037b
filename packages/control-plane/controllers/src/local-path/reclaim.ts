import { hasFinalizer, withFinalizer, withoutFinalizer } from '@trireme/api-machinery';
import { persistentvolumes } from '@trireme/schema/resources';
import type { PersistentVolume } from '@trireme/schema/types/core/v1';
import { deleteAction, updateAction } from '../actions.ts';
import { type Action, nothing, type Plan } from '../controller.ts';

/** Keeps a volume until its data is deleted. The name is that of upstream's external provisioners. */
export const dataFinalizer = 'external-provisioner.volume.kubernetes.io/finalizer';

/** True if no claim can use the volume any more. */
export function isReleased({ metadata, status }: PersistentVolume): boolean {
  return status?.phase === 'Released' || (metadata.deletionTimestamp !== undefined && status?.phase !== 'Bound');
}

/** Deletes a released volume after its data. With the policy Retain, the data outlives the volume. */
export function reclaim(volume: PersistentVolume, deleteData: (finish: readonly Action[]) => Plan): Plan {
  const isKept = volume.spec.persistentVolumeReclaimPolicy !== 'Delete';
  const isMarked = hasFinalizer(volume, dataFinalizer);
  if (isKept) {
    return isMarked ? { actions: [updateAction(persistentvolumes, withoutFinalizer(volume, dataFinalizer))] } : nothing;
  }
  if (!isReleased(volume)) {
    const canMark = !isMarked && !volume.metadata.deletionTimestamp;
    return canMark ? { actions: [updateAction(persistentvolumes, withFinalizer(volume, dataFinalizer))] } : nothing;
  }
  const finish: readonly Action[] = [
    ...(isMarked ? [updateAction(persistentvolumes, withoutFinalizer(volume, dataFinalizer))] : []),
    ...(volume.metadata.deletionTimestamp ? [] : [deleteAction(persistentvolumes, volume)]),
  ];
  return deleteData(finish);
}
