import type { Node } from '@trireme/schema/types/core/v1';

/**
 * On a Node that came from another cluster, until `adopt --finalize`. 'waiting': the old cluster's kubelet may still run its pods.
 * 'stopped': they have ended, and the machine may join. 'moved': Trireme runs them. 'returned': `adopt --undo` has stopped them.
 */
export const adoptionAnnotation = 'trireme.dev/adoption';

export function adoptionOf(node: Node | undefined): string | undefined {
  return node?.metadata.annotations?.[adoptionAnnotation];
}
