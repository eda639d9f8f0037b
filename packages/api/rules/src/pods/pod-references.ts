import type { Container, Pod, Volume } from '@trireme/schema/types/core/v1';

/** Resources in the pod's namespace that a pod can refer to. */
export type ReferencedResource =
  | 'serviceaccounts'
  | 'secrets'
  | 'configmaps'
  | 'persistentvolumeclaims'
  | 'resourceclaims';

export interface PodReference {
  readonly resource: ReferencedResource;
  readonly name: string;
}

/** Every object that a pod refers to. The kubelet needs them to run the pod, so the pod's node may read them. */
export function podReferences({ metadata, spec, status }: Pod): readonly PodReference[] {
  const { initContainers = [], containers = [], ephemeralContainers = [], volumes = [] } = spec;
  const found = [
    ...named('serviceaccounts', spec.serviceAccountName),
    ...(spec.imagePullSecrets ?? []).flatMap(({ name }) => named('secrets', name)),
    ...[...initContainers, ...containers, ...(ephemeralContainers as readonly Container[])].flatMap(ofEnvironment),
    ...volumes.flatMap((volume) => ofVolume(volume, metadata?.name ?? '')),
    ...(spec.resourceClaims ?? []).flatMap(({ resourceClaimName }) => named('resourceclaims', resourceClaimName)),
    ...(status?.resourceClaimStatuses ?? []).flatMap(({ resourceClaimName }) =>
      named('resourceclaims', resourceClaimName),
    ),
    ...named('resourceclaims', status?.extendedResourceClaimStatus?.resourceClaimName),
  ];
  return found;
}

function named(resource: ReferencedResource, name: string | undefined): readonly PodReference[] {
  return name ? [{ resource, name }] : [];
}

function ofEnvironment({ env = [], envFrom = [] }: Container): readonly PodReference[] {
  return [
    ...envFrom.flatMap(({ secretRef, configMapRef }) => [
      ...named('secrets', secretRef?.name),
      ...named('configmaps', configMapRef?.name),
    ]),
    ...env.flatMap(({ valueFrom }) => [
      ...named('secrets', valueFrom?.secretKeyRef?.name),
      ...named('configmaps', valueFrom?.configMapKeyRef?.name),
    ]),
  ];
}

function ofVolume(volume: Volume, podName: string): readonly PodReference[] {
  const withSecret = [
    volume.cephfs,
    volume.cinder,
    volume.flexVolume,
    volume.rbd,
    volume.scaleIO,
    volume.iscsi,
    volume.storageos,
  ];
  return [
    ...named('secrets', volume.secret?.secretName),
    ...named('secrets', volume.azureFile?.secretName),
    ...named('secrets', volume.csi?.nodePublishSecretRef?.name),
    ...withSecret.flatMap((source) => named('secrets', source?.secretRef?.name)),
    ...named('configmaps', volume.configMap?.name),
    ...(volume.projected?.sources ?? []).flatMap(({ secret, configMap }) => [
      ...named('secrets', secret?.name),
      ...named('configmaps', configMap?.name),
    ]),
    ...named('persistentvolumeclaims', claimNameOf(volume, podName)),
  ];
}

/** The claim that the volume uses. That of an ephemeral volume has the name of the pod and the volume. */
export function claimNameOf(volume: Volume, podName: string): string | undefined {
  return volume.persistentVolumeClaim?.claimName ?? (volume.ephemeral && `${podName}-${volume.name}`);
}

/** The names of all claims that the pod's volumes use. */
export function claimNamesOf({ metadata, spec }: Pod): readonly string[] {
  return (spec.volumes ?? []).flatMap((volume) => claimNameOf(volume, metadata.name ?? '') ?? []);
}
