import {
  bindingAnnotations,
  enforceSizeAnnotation,
  localPathProvisioner,
  reserveVolume,
  storageClassName,
  unusedVolumeId,
  volumeIdAnnotation,
} from '@trireme/rules/volumes';
import type { Node, PersistentVolume, PersistentVolumeClaim } from '@trireme/schema/types/core/v1';
import type { StorageClass } from '@trireme/schema/types/storage/v1';
import { eventAction } from '../actions.ts';
import type { Action } from '../controller.ts';

export function provisioningFailure(claim: PersistentVolumeClaim, reason: string): Action {
  const message = `failed to provision volume with StorageClass "${storageClassName(claim)}": ${reason}`;
  return eventAction(claim, 'Warning', 'ProvisioningFailed', message);
}

/** What the claim asks for that no built-in provisioner has. */
export function unsupportedRequest({ spec }: PersistentVolumeClaim, provisioner: string): string | undefined {
  if (spec.selector) return 'claim.Spec.Selector is not supported';
  if (spec.dataSource || spec.dataSourceRef) return `${provisioner} does not support data sources`;
  return spec.volumeAttributesClassName ? `${provisioner} does not support volume attributes classes` : undefined;
}

/** Why a directory cannot be what the claim asks for. */
export function provisioningProblem(
  claim: PersistentVolumeClaim,
  { mountOptions = [] }: StorageClass,
): string | undefined {
  if (claim.spec.volumeMode === 'Block') return `${localPathProvisioner} does not support block volume provisioning`;
  if (mountOptions.length > 0) return `${localPathProvisioner} does not support mount options`;
  return unsupportedRequest(claim, localPathProvisioner);
}

/** A volume for the claim: a directory in `directory` on the node. */
export function localVolume(
  claim: PersistentVolumeClaim,
  { metadata: { name: className }, reclaimPolicy }: StorageClass,
  node: Node,
  directory: string,
): PersistentVolume {
  const name = `pvc-${claim.metadata.uid}`;
  const hostname = node.metadata.labels?.['kubernetes.io/hostname'] ?? node.metadata.name;
  const matchExpressions = [{ key: 'kubernetes.io/hostname', operator: 'In', values: [hostname] }] as const;
  const volume: PersistentVolume = {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: {
      name,
      annotations: {
        [bindingAnnotations.provisionedBy]: localPathProvisioner,
        [enforceSizeAnnotation]: 'true',
        [volumeIdAnnotation]: unusedVolumeId,
      },
    },
    spec: {
      accessModes: claim.spec.accessModes,
      capacity: { storage: claim.spec.resources?.requests?.storage ?? '0' },
      local: { path: `${directory}/${name}` },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
      persistentVolumeReclaimPolicy: reclaimPolicy ?? 'Delete',
      storageClassName: className,
      volumeMode: 'Filesystem',
    },
  };
  return reserveVolume(volume, claim);
}
