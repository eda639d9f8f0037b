import { apiObjectReference, isMirrorPod, mirrorPodAnnotation } from '@trireme/rules/pods';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { OwnerReference } from '@trireme/schema/types/meta/v1';

/**
 * Why a node may not create this pod, or undefined if it may. A node may create only its own mirror pods. They must not
 * refer to other objects, since a node may read the objects that its pods refer to.
 */
export function mirrorPodProblem(pod: Pod, node: string, nodeUid: string | undefined): string | undefined {
  const self = `node ${JSON.stringify(node)}`;
  if (!isMirrorPod(pod)) {
    return `pod does not have "${mirrorPodAnnotation}" annotation, ${self} can only create mirror pods`;
  }
  if (pod.spec.nodeName !== node) return `${self} can only create pods with spec.nodeName set to itself`;
  const owners = pod.metadata.ownerReferences ?? [];
  if (owners.length > 1) return `${self} can only create pods with a single owner reference set to itself`;
  const [owner] = owners;
  if (!owner) return `${self} can only create pods with an owner reference set to itself`;
  const reference = apiObjectReference(pod);
  return (
    ownerProblem(owner, node, nodeUid) ??
    (reference === undefined ? undefined : `${self} can not create pods that reference ${reference}`)
  );
}

function ownerProblem(owner: OwnerReference, node: string, nodeUid: string | undefined): string | undefined {
  const self = `node ${JSON.stringify(node)}`;
  if (owner.apiVersion !== 'v1' || owner.kind !== 'Node' || owner.name !== node) {
    return `${self} can only create pods with an owner reference set to itself`;
  }
  if (!owner.controller) return `${self} can only create pods with a controller owner reference set to itself`;
  if (owner.blockOwnerDeletion) return `${self} must not set blockOwnerDeletion on an owner reference`;
  if (owner.uid !== nodeUid) return `node ${node} UID mismatch: expected ${owner.uid} got ${nodeUid ?? ''}`;
  return undefined;
}
