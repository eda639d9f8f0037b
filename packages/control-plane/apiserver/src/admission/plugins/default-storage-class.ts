import { isDefaultStorageClass, storageClassName } from '@trireme/rules/volumes';
import { persistentvolumeclaims, storageclasses } from '@trireme/schema/resources';
import type { PersistentVolumeClaim } from '@trireme/schema/types/core/v1';
import type { ObjectStore } from '../../store/object-store.ts';
import type { AdmissionPlugin } from '../admission.ts';
import { writesOf } from '../admission.ts';
import { newestDefault } from '../newest-default.ts';

/** Gives new claims without a storage class the default class, if there is one. */
export function defaultStorageClass(store: ObjectStore): AdmissionPlugin {
  return {
    name: 'DefaultStorageClass',
    handles: writesOf(persistentvolumeclaims, 'CREATE'),
    async mutate({ object }) {
      const claim = object as PersistentVolumeClaim;
      if (storageClassName(claim) !== undefined) return object;
      const name = newestDefault(store, storageclasses, isDefaultStorageClass);
      return name === undefined ? object : { ...claim, spec: { ...claim.spec, storageClassName: name } };
    },
  };
}
