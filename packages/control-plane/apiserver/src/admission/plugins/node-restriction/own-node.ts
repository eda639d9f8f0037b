import { semanticEqual } from '@trireme/api-machinery';
import { forbiddenLabelChanges } from '@trireme/rules/nodes';
import type { Node } from '@trireme/schema/types/core/v1';

/** Why a node may not write its Node like this, or undefined if it may. `old` is absent for a creation. */
export function ownNodeProblem(object: Node, old: Node | undefined, node: string): string | undefined {
  const self = `node ${JSON.stringify(node)}`;
  const labels = forbiddenLabelChanges(object.metadata.labels, old?.metadata.labels);
  if (!old) {
    // The node could read the object that a configuration source refers to.
    if (object.spec?.configSource) return `${self} is not allowed to create pods with a non-nil configSource`;
    return labels.length > 0 ? `${self} is not allowed to set the following labels: ${labels.join(', ')}` : undefined;
  }
  const source = object.spec?.configSource;
  if (source && !semanticEqual(source, old.spec?.configSource)) {
    return `${self} is not allowed to update configSource to a new non-nil configSource`;
  }
  // Taints and labels determine which workloads run on a node, so the node must not choose them.
  if (!semanticEqual(object.spec?.taints ?? [], old.spec?.taints ?? []))
    return `${self} is not allowed to modify taints`;
  if (!semanticEqual(object.metadata.ownerReferences ?? [], old.metadata.ownerReferences ?? [])) {
    return `${self} is not allowed to modify ownerReferences`;
  }
  return labels.length > 0 ? `is not allowed to modify labels: ${labels.join(', ')}` : undefined;
}
