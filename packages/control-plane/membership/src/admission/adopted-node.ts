import { adoptionOf } from '@trireme/rules/nodes';
import { formerPathAnnotation, nodeOfVolume } from '@trireme/rules/volumes';
import type { Node, PersistentVolume, Pod } from '@trireme/schema/types/core/v1';

/** POST of `{ addresses, isStopped }` with the token of an agent returns an `AdoptedNode`, and the cluster's `podCidr`. */
export const adoptionPath = '/trireme/v1/join/adoption';

/** The objects that a machine of another cluster needs for its move. */
export interface AdoptedNode {
  readonly node: Node;
  readonly pods: readonly Pod[];
  readonly volumes: readonly PersistentVolume[];
}

/** Undefined unless exactly one node has one of the addresses and has yet to finish its move. */
export function adoptedNodeAt(
  addresses: readonly string[],
  { nodes, pods, volumes }: Omit<AdoptedNode, 'node'> & { readonly nodes: readonly Node[] },
): AdoptedNode | undefined {
  const [node, second] = nodes.filter(
    (each) =>
      ['waiting', 'stopped'].includes(adoptionOf(each) ?? '') &&
      each.status?.addresses?.some(({ type, address }) => type === 'InternalIP' && addresses.includes(address)),
  );
  if (!node || second) return undefined;
  const { name } = node.metadata;
  return {
    node,
    pods: pods.filter(({ spec }) => spec.nodeName === name),
    volumes: volumes.filter((each) => nodeOfVolume(each) === name && each.metadata.annotations?.[formerPathAnnotation]),
  };
}
