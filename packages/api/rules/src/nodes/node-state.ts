import { isConditionTrue } from '@trireme/api-machinery';
import type { Node } from '@trireme/schema/types/core/v1';

/** False also if the node's kubelet has never reported, or has stopped reporting. */
export function isNodeReady({ status }: Pick<Node, 'status'>): boolean {
  return isConditionTrue(status?.conditions, 'Ready');
}

/** The start of a Ready condition's message, as upstream's kubelet writes it. */
export const networkNotReady = 'container runtime network not ready';

/** The node would be Ready if its runtime had a network for pods. The kubelet lists the runtime's own problems first. */
export function awaitsNetworkPlugin(node: Node | undefined): boolean {
  const ready = node?.status?.conditions?.find(({ type }) => type === 'Ready');
  return ready?.status === 'False' && ready.message?.startsWith(networkNotReady) === true;
}

/** On a Node: 'off' if it leaves NetworkPolicies to a network plugin. */
export const networkPoliciesAnnotation = 'trireme.dev/network-policies';

/** True if the node's containers are simulated: no program runs in them. */
export function isNodeSimulated({ status }: Pick<Node, 'status'>): boolean {
  return status?.nodeInfo?.containerRuntimeVersion?.startsWith('simulated://') ?? false;
}

export const simulatedUsageNote =
  'the usage of simulated nodes and their pods is made up, because no program runs there';

/** Annotation of a Node: the fingerprint of the public key of the machine that owns the node's name. */
export const nodeKeyAnnotation = 'trireme.dev/node-key';
