import { claimNamesOf } from '@trireme/rules/pods';
import type { PersistentVolumeClaim, Pod } from '@trireme/schema/types/core/v1';

export function usesClaim(pod: Pod, { metadata }: PersistentVolumeClaim): boolean {
  return metadata.namespace === pod.metadata.namespace && claimNamesOf(pod).includes(metadata.name ?? '');
}
