import { getCondition, isConditionTrue, parseTime } from '@trireme/api-machinery';
import type { Pod } from '@trireme/schema/types/core/v1';

/** Marks the API's copy of a static pod, which a kubelet runs from a file of its node. */
export const mirrorPodAnnotation = 'kubernetes.io/config.mirror';

/**
 * True if the pod's phase is Succeeded or Failed: its containers have ended and none starts again. The object still
 * exists, but the pod uses no resources of its node.
 */
export function isPodTerminal({ status }: Pick<Pod, 'status'>): boolean {
  return status?.phase === 'Succeeded' || status?.phase === 'Failed';
}

/** True if the pod is neither terminal nor being deleted. Controllers count active pods towards their replicas. */
export function isPodActive(pod: Pick<Pod, 'metadata' | 'status'>): boolean {
  return !isPodTerminal(pod) && pod.metadata.deletionTimestamp === undefined;
}

export function isPodReady({ status }: Pick<Pod, 'status'>): boolean {
  return isConditionTrue(status?.conditions, 'Ready');
}

/** When the pod became ready, in milliseconds since the epoch; undefined if it is not ready. */
export function readySinceMs({ status }: Pick<Pod, 'status'>): number | undefined {
  const condition = getCondition(status?.conditions, 'Ready');
  return condition?.status === 'True' ? parseTime(condition.lastTransitionTime) : undefined;
}

/** True if the pod has been ready for at least `minReadySeconds`. */
export function isPodAvailable(pod: Pick<Pod, 'status'>, minReadySeconds: number, nowMs: number): boolean {
  if (!isPodReady(pod)) return false;
  if (minReadySeconds === 0) return true;
  const sinceMs = readySinceMs(pod);
  return sinceMs !== undefined && sinceMs + minReadySeconds * 1000 <= nowMs;
}

export function isMirrorPod({ metadata }: Pick<Pod, 'metadata'>): boolean {
  return metadata.annotations?.[mirrorPodAnnotation] !== undefined;
}
