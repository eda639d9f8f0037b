import { isPodActive, isPodAvailable, isPodReady } from '@trireme/rules/pods';
import type { Pod } from '@trireme/schema/types/core/v1';

/**
 * For `requeueAfterMs`: when to look again at ready pods that are not available yet. No event reports that they have become
 * available. Undefined if there are none.
 */
export function availabilityRequeueMs(
  pods: readonly Pod[],
  minReadySeconds: number,
  nowMs: number,
): number | undefined {
  // Ready pods are available at once.
  if (minReadySeconds === 0) return undefined;
  const isWaiting = (pod: Pod): boolean =>
    isPodActive(pod) && isPodReady(pod) && !isPodAvailable(pod, minReadySeconds, nowMs);
  return pods.some(isWaiting) ? minReadySeconds * 1000 : undefined;
}
