import type { NodeSpec, Taint } from '@trireme/schema/types/core/v1';

/** Keeps pods away from a new node until a cloud's controller has described its machine. */
export const uninitializedTaint = 'node.cloudprovider.kubernetes.io/uninitialized';

/** Tells a cloud's controller the addresses that the kubelet uses, with a comma between them. */
export const providedNodeIpAnnotation = 'alpha.kubernetes.io/provided-node-ip';

/** A node whose addresses, zone and existence a cloud's controller reports. */
export interface CloudNode {
  /** Absent: the controller finds the machine by the name of the node. */
  readonly providerId?: string | undefined;
}

/** The spec that the Node must have from its creation on, because a node may not change its own taints. `taints`: the node's own. */
export function cloudNodeSpec(
  cloud: CloudNode | undefined,
  taints: readonly Taint[] = [],
): Pick<NodeSpec, 'providerID' | 'taints'> {
  if (!cloud) return taints.length > 0 ? { taints } : {};
  return {
    ...(cloud.providerId && { providerID: cloud.providerId }),
    taints: [...taints, { key: uninitializedTaint, value: 'true', effect: 'NoSchedule' }],
  };
}
