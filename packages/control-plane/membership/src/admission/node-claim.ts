import { isStatus, statusErrors } from '@trireme/api-machinery';
import { CodedError, splitRanges } from '@trireme/base';
import {
  adoptionOf,
  type CloudNode,
  cloudNodeSpec,
  nodeKeyAnnotation,
  providedNodeIpAnnotation,
} from '@trireme/rules/nodes';
import type { Node, Taint } from '@trireme/schema/types/core/v1';

export { nodeKeyAnnotation };
/** Annotation of a Node: the `caMark` of the CA that signed the machine's certificates. */
export const caAnnotation = 'trireme.dev/authority';

const removedText = 'this machine was removed from the cluster';

/** A short identifier of a machine, from the fingerprint of its key. All client certificates of the machine contain it. */
export function machineMark(nodeKey: string): string {
  return nodeKey.slice(0, 16);
}

/** A machine's request to be the node with this name. */
export interface NodeClaim {
  readonly nodeName: string;
  /** The fingerprint of the machine's key. The machine has proved that it has the key. */
  readonly nodeKey: string;
  /** True if this cluster once issued a certificate for the name to that key. */
  readonly hasCertificate: boolean;
  /** The machine has shown only an expired certificate, so the Node must still name its key. */
  readonly mustOwnName?: boolean | undefined;
  /** The range of the node's pods, or one of each IP family, if the machine chooses them. */
  readonly podCidr?: string | undefined;
  /** For a machine of a cloud, with the addresses of its kubelet. */
  readonly cloud?: (CloudNode & { readonly addresses: readonly string[] }) | undefined;
  readonly taints?: readonly Taint[] | undefined;
  /** The mark of the CA that will sign the certificates. */
  readonly caMark: string;
}

export type ClaimPlan =
  | { readonly type: 'keep' | 'refuse' }
  | { readonly type: 'create' | 'update'; readonly node: Node };

/**
 * A name belongs to the first machine that asks, for as long as the Node exists. A Node without a recorded key comes from an
 * older cluster, or its kubelet created it again after it was deleted. Then only a machine with a certificate for the name may
 * claim it. A Node of another cluster is free once `adopt` has stopped its old pods.
 */
export function planClaim(node: Node | undefined, claim: NodeClaim): ClaimPlan {
  const marks = { [nodeKeyAnnotation]: claim.nodeKey, [caAnnotation]: claim.caMark };
  if (claim.mustOwnName && node?.metadata.annotations?.[nodeKeyAnnotation] !== claim.nodeKey) return { type: 'refuse' };
  if (!node) return { type: 'create', node: newNode(claim, marks) };
  const { annotations = {} } = node.metadata;
  const owner = annotations[nodeKeyAnnotation];
  const isFree = claim.hasCertificate || adoptionOf(node) === 'stopped';
  if (owner === undefined ? !isFree : owner !== claim.nodeKey) return { type: 'refuse' };
  if (Object.entries(marks).every(([name, value]) => annotations[name] === value)) return { type: 'keep' };
  return {
    type: 'update',
    node: { ...node, metadata: { ...node.metadata, annotations: { ...annotations, ...marks } } },
  };
}

function newNode({ nodeName, podCidr, cloud, taints }: NodeClaim, marks: Readonly<Record<string, string>>): Node {
  const annotations = { ...marks, ...(cloud && { [providedNodeIpAnnotation]: cloud.addresses.join() }) };
  return {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name: nodeName, annotations },
    spec: { ...cloudNodeSpec(cloud, taints), ...(podCidr && { podCIDRs: splitRanges(podCidr) }) },
  };
}

/** The API's answer to a machine that was removed. Agents of 0.3 recognize it by its message. */
export const removedStatus = {
  ...statusErrors.unauthorized(removedText).status,
  details: { causes: [{ reason: 'MachineRemoved' }] },
};

export function isRemovedStatus(error: unknown): boolean {
  if (!isStatus(error, 'Unauthorized')) return false;
  const { details, message } = error.status;
  // Servers of 0.3 send no cause, and always this message.
  return details?.causes?.some(({ reason }) => reason === 'MachineRemoved') ?? message === removedText;
}

export function machineRemoved(): CodedError {
  return new CodedError(
    'machine-removed',
    `${removedText}. To add it again, print a new token on a member (./trireme token), and run its line for nodes here. The data of its volumes stays`,
  );
}

export function nameLapsed(nodeName: string): CodedError {
  return new CodedError(
    'name-taken',
    `the certificates of this machine have expired, and it is no longer the node ${nodeName}. Print a new token on a member (./trireme token), and run its line for nodes here`,
  );
}

export function nameTaken(nodeName: string): CodedError {
  return new CodedError(
    'name-taken',
    `the name "${nodeName}" belongs to another machine. Join with another --node-name; if that machine is gone for good, free the name on a member first: ./trireme kubectl delete node ${nodeName}`,
  );
}
