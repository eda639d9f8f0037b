import { compareQuantities, parseQuantity, type Quantity, statusErrors } from '@trireme/api-machinery';
import { storageClassName } from '@trireme/rules/volumes';
import { persistentvolumeclaims, storageclasses } from '@trireme/schema/resources';
import type { PersistentVolumeClaim } from '@trireme/schema/types/core/v1';
import type { StorageClass } from '@trireme/schema/types/storage/v1';
import type { ObjectStore } from '../../store/object-store.ts';
import type { AdmissionPlugin } from '../admission.ts';
import { writesOf } from '../admission.ts';

/** Lets claims grow only if they are bound and their storage class supports it. */
export function persistentVolumeClaimResize(store: ObjectStore): AdmissionPlugin {
  return {
    name: 'PersistentVolumeClaimResize',
    handles: writesOf(persistentvolumeclaims, 'UPDATE'),
    async validate({ object, old, name }) {
      const [claim, before] = [object as PersistentVolumeClaim, old as PersistentVolumeClaim];
      if (compareQuantities(sizeOf(claim), sizeOf(before)) <= 0) return;
      const refused = (why: string): Error => statusErrors.forbidden(persistentvolumeclaims, name, why);
      if (before.status?.phase !== 'Bound') throw refused('Only bound persistent volume claims can be expanded');
      const className = storageClassName(claim);
      const found =
        className && className === storageClassName(before)
          ? (store.cached(storageclasses, undefined, className) ??
            (await store.read(storageclasses, undefined, className)))
          : undefined;
      if ((found?.object as StorageClass | undefined)?.allowVolumeExpansion) return;
      const why =
        'only dynamically provisioned pvc can be resized and the storageclass that provisions the pvc must support resize';
      throw refused(why);
    },
  };
}

function sizeOf({ spec }: PersistentVolumeClaim): Quantity {
  return parseQuantity(spec.resources?.requests?.storage ?? '0');
}
