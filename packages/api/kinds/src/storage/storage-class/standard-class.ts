import { localPathProvisioner } from '@trireme/rules/volumes';
import type { StorageClass } from '@trireme/schema/types/storage/v1';

/** The default class of new clusters. Its volumes are directories on the nodes of their pods. */
export const standardStorageClass: StorageClass = {
  apiVersion: 'storage.k8s.io/v1',
  kind: 'StorageClass',
  metadata: { name: 'standard', annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } },
  provisioner: localPathProvisioner,
  reclaimPolicy: 'Delete',
  volumeBindingMode: 'WaitForFirstConsumer',
  allowVolumeExpansion: true,
};
