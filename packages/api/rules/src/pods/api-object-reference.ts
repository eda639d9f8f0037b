import type { Pod, Volume } from '@trireme/schema/types/core/v1';
import { podReferences } from './pod-references.ts';

/**
 * The type of API objects that the pod refers to: 'secrets'. Undefined if it refers to none, as static pods and their mirrors
 * must.
 */
export function apiObjectReference(pod: Pod): string | undefined {
  const named = podReferences(pod);
  const first = ['serviceaccounts', 'secrets', 'configmaps'].find((one) =>
    named.some(({ resource }) => resource === one),
  );
  if (first) return first;
  if (pod.spec.resourceClaims?.length) return 'resourceclaims';
  return pod.spec.volumes?.map(needOf).find((need) => need !== undefined);
}

function needOf(volume: Volume): string | undefined {
  if (volume.csi) return 'csidrivers (via CSI volumes)';
  if (volume.glusterfs) return 'endpoints (via glusterFS volumes)';
  if (volume.persistentVolumeClaim) return 'persistentvolumeclaims';
  if (volume.ephemeral) return 'persistentvolumeclaims (via ephemeral volumes)';
  if (volume.azureFile) return 'secrets (via azureFile volumes)';
  for (const source of volume.projected?.sources ?? []) {
    if (source.serviceAccountToken) return 'serviceaccounts (via projected volumes)';
    if (source.clusterTrustBundle) return 'clustertrustbundles';
    if (source.podCertificate) return 'podcertificates';
  }
  return undefined;
}
