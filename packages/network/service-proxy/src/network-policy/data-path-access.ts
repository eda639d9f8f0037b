import type { Labels } from '@trireme/api-machinery';
import { cidrAddressAt, formatIp } from '@trireme/base';
import type { Node, Pod } from '@trireme/schema/types/core/v1';
import type { NetworkPolicy } from '@trireme/schema/types/networking/v1';
import { pathBetween, peersOf, type RoutedNode, routedNodes } from '../between-nodes/node-paths.ts';
import type { Family } from '../rule-set.ts';
import type { AddressedPod } from './addressed-pod.ts';
import { peerSelector } from './allowed-traffic.ts';
import { admitsPort, hasAddress, isolationOf } from './connection-verdict.ts';

/** For the ingress rules of policies, the HTTP data path of each node is a pod with this namespace and these labels. */
export const dataPathIdentity = {
  namespace: 'kube-system',
  labels: { 'app.kubernetes.io/name': 'trireme-ingress' },
} as const;

/** The addresses from which the data path of a node reaches pods. */
export interface DataPathSources {
  /** Those of the node. Which of them a pod sees depends on the path between the nodes. */
  readonly ofNode: readonly string[];
  /** The first address of the node's pod range. No pod gets it and no other traffic has it, so it proves the identity. */
  readonly own: string;
}

const ownAddress = ({ podCidr }: RoutedNode): string => cidrAddressAt(podCidr, 0);

/** Undefined until the node has an address and a pod range of the family. */
export function dataPathSources(nodes: Iterable<Node>, self: string, family: Family): DataPathSources | undefined {
  const all = routedNodes(nodes, family);
  const me = all.find(({ name }) => name === self);
  if (!me) return undefined;
  const hasTunnel = peersOf(me, all).some((peer) => ['vxlan', 'wireguard'].includes(pathBetween(me, peer)));
  return { ofNode: [formatIp(me.address), ...(hasTunnel ? [cidrAddressAt(me.podCidr, 1)] : [])], own: ownAddress(me) };
}

/** The data path of a node, as a peer in the rules of other nodes. */
export function dataPathPod(node: Node, family: Family): AddressedPod | undefined {
  const [routed] = routedNodes([node], family);
  return (
    routed && { ...dataPathIdentity, address: ownAddress(routed), namedPorts: [], isLocal: false, isSourceOnly: true }
  );
}

export interface DataPathAccessInput {
  readonly pod: Pod;
  /** A port of the pod. */
  readonly port: number;
  /** Absent: TCP. */
  readonly protocol?: 'UDP' | undefined;
  /** Those of the pod's namespace. */
  readonly policies: readonly NetworkPolicy[];
  /** The labels of the namespace of `dataPathIdentity`. */
  readonly namespaceLabels: Labels | undefined;
  readonly sources: DataPathSources | undefined;
}

/**
 * From which address policies let the data path connect to a pod. The kernel filters no packet from a node to its own pods, so
 * each data path asks this for all endpoints, and all nodes give the same answer.
 */
export function dataPathAccess(input: DataPathAccessInput): 'node-address' | 'own-address' | 'denied' {
  const { pod, port, protocol = 'TCP', policies, namespaceLabels, sources } = input;
  const isolation = isolationOf(pod, 'ingress', policies);
  if (isolation.policies.length === 0) return 'node-address';
  const rules = isolation.rules.filter((rule) => admitsPort(rule, pod, port, protocol));
  if (rules.some(({ peers }) => peers.length === 0)) return 'node-address';
  if (!sources) return 'denied';
  const peers = rules.flatMap((rule) => rule.peers);
  const admits = (address: string): boolean => peers.some((peer) => hasAddress(peer, address));
  if (sources.ofNode.every(admits)) return 'node-address';
  const isSelected = peers
    .filter(({ ipBlock }) => !ipBlock)
    .map((peer) => peerSelector(peer, pod.metadata.namespace ?? ''))
    .some(
      (peer) => peer.hasNamespace(dataPathIdentity.namespace, namespaceLabels) && peer.hasPod(dataPathIdentity.labels),
    );
  return isSelected || admits(sources.own) ? 'own-address' : 'denied';
}
