import { localPathProvisioner, replicatedDriver } from '@trireme/rules/volumes';
import type { StorageClass } from '@trireme/schema/types/storage/v1';

/** The default class of new clusters. Its volumes are directories on the nodes of their pods. */
const standardStorageClass: StorageClass = {
  apiVersion: 'storage.k8s.io/v1',
  kind: 'StorageClass',
  metadata: { name: 'standard', annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } },
  provisioner: localPathProvisioner,
  reclaimPolicy: 'Delete',
  volumeBindingMode: 'WaitForFirstConsumer',
  allowVolumeExpansion: true,
};

/** The classes that each cluster gets. */
export const builtInStorageClasses: readonly StorageClass[] = [
  standardStorageClass,
  { ...standardStorageClass, metadata: { name: 'replicated' }, provisioner: replicatedDriver },
];
