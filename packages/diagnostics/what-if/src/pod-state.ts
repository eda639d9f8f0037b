import { getCondition } from '@trireme/api-machinery';
import { isPodReady } from '@trireme/rules/pods';
import type { Node, Pod } from '@trireme/schema/types/core/v1';

/**
 * - 'pending': it has no node.
 * - 'unready': it has a node, but does not start, crashes or is not ready.
 * - 'lost': its node does not answer.
 */
export type PodState = 'ready' | 'pending' | 'unready' | 'terminating' | 'lost' | 'failed' | 'succeeded';

/** The state does not change while a pod goes through the steps of a retry loop. */
export function podStateOf(pod: Pod, node: Node | undefined): PodState {
  if (pod.status?.phase === 'Succeeded') return 'succeeded';
  if (pod.status?.phase === 'Failed') return 'failed';
  if (!pod.spec.nodeName) return 'pending';
  if (!node || isSilent(node)) return 'lost';
  if (pod.metadata.deletionTimestamp) return 'terminating';
  return isPodReady(pod) ? 'ready' : 'unready';
}

/** True if no kubelet reports on the node. */
export function isSilent({ status }: Node): boolean {
  return (getCondition(status?.conditions, 'Ready')?.status ?? 'Unknown') === 'Unknown';
}
