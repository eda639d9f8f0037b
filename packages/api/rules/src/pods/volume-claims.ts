import type { Pod, Volume } from '@trireme/schema/types/core/v1';

/** The claim that the volume uses. That of an ephemeral volume has the name of the pod and the volume. */
export function claimNameOf(volume: Volume, podName: string): string | undefined {
  return volume.persistentVolumeClaim?.claimName ?? (volume.ephemeral && `${podName}-${volume.name}`);
}

/** The names of all claims that the pod's volumes use. */
export function claimNamesOf({ metadata, spec }: Pod): readonly string[] {
  return (spec.volumes ?? []).flatMap((volume) => claimNameOf(volume, metadata.name ?? '') ?? []);
}
