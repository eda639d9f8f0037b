import type { Pod } from '@trireme/schema/types/core/v1';

/** Marks the API's copy of a static pod, which a kubelet runs from a file of its node. */
export const mirrorPodAnnotation = 'kubernetes.io/config.mirror';

export function isMirrorPod({ metadata }: Pick<Pod, 'metadata'>): boolean {
  return metadata.annotations?.[mirrorPodAnnotation] !== undefined;
}
