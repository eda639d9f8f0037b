import { parseTime } from '@trireme/api-machinery';
import { restoreFromAnnotation, sizeEnforcedCondition } from '@trireme/rules/volumes';
import type { PersistentVolume, PersistentVolumeClaim, Pod } from '@trireme/schema/types/core/v1';
import type { VolumeFacts } from './decide-volume.ts';

/** The pod that wants a volume, and the claim between them. */
export interface VolumeUser {
  readonly claim: PersistentVolumeClaim;
  readonly pod: Pod;
}

const freshMs = 600_000;

/** The claim continues a deleted one, so its new volume starts with a copy of that. */
export function isUndeleted({ claim }: VolumeUser): boolean {
  return claim.metadata.annotations?.[restoreFromAnnotation] !== undefined;
}

/** Reads the use of a volume from other objects. An earlier release records no identity, and can run again after a rollback. */
export function historyOf(
  volume: PersistentVolume,
  user: VolumeUser | undefined,
  nowMs: number,
): VolumeFacts['history'] {
  const createdMs = ({ metadata }: Pick<Pod, 'metadata'>): number => parseTime(metadata.creationTimestamp) ?? 0;
  const isFresh = Math.abs(nowMs - createdMs(user?.claim ?? volume)) < freshMs;
  if (!user) return isFresh ? 'fresh' : 'unknown';
  const { claim, pod } = user;
  if (isUndeleted(user)) return 'used';
  // A kubelet reports this condition when it mounts the volume.
  if (claim.status?.conditions?.some(({ type }) => type === sizeEnforcedCondition)) return 'used';
  const { containerStatuses = [], initContainerStatuses = [] } = pod.status ?? {};
  const hasRun = [...containerStatuses, ...initContainerStatuses].some(
    ({ containerID, restartCount, lastState }) => containerID || restartCount > 0 || lastState?.terminated,
  );
  if (hasRun) return 'used';
  // The provisioner creates a volume for a pod that exists. A younger pod is not the first.
  return isFresh && createdMs(pod) <= createdMs(volume) ? 'fresh' : 'unknown';
}
