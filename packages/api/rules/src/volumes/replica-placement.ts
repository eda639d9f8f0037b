import { matchesNodeSelector, nodeMatchesPod, quantityValue, untoleratedTaint } from '@trireme/api-machinery';
import { compareText, ipFamilyOf, isJsonObject, mebibyte, parseIp } from '@trireme/base';
import type { Node, PersistentVolume, Pod } from '@trireme/schema/types/core/v1';
import { isNodeReady, isNodeSimulated } from '../nodes/node-state.ts';
import { claimNamesOf } from '../pods/pod-references.ts';
import { isPodTerminal } from '../pods/pod-state.ts';
import { storageOf } from './find-volume.ts';
import { replicaSizes } from './replica-settings.ts';
import { replicasOf } from './replicas.ts';

/** On a node, as JSON: its `ReplicaOffer`, or a text that says why it can hold no copies. Its agent sets it. */
export const replicaOfferAnnotation = 'trireme.dev/replication';

export interface ReplicaOffer {
  readonly address: string;
  /** The address is that of the node's WireGuard device. */
  readonly isEncrypted: boolean;
  /** Rounded down. Sparse files count with their whole size. */
  readonly freeBytes: number;
  /** Why the node cannot create further copies, such as a missing volume group. */
  readonly problem?: string | undefined;
}

/** A text says why the node can hold no copies, with the remedy. */
export function replicaOfferOf(node: Node): ReplicaOffer | string {
  try {
    const offer: unknown = JSON.parse(node.metadata.annotations?.[replicaOfferAnnotation] ?? '');
    if (typeof offer === 'string') return offer;
    const { address, isEncrypted, freeBytes, problem } = isJsonObject(offer) ? offer : {};
    if (typeof address === 'string' && parseIp(address) && typeof freeBytes === 'number')
      return {
        address,
        isEncrypted: isEncrypted === true,
        freeBytes,
        problem: typeof problem === 'string' ? problem : undefined,
      };
  } catch {
    // A damaged offer counts as none.
  }
  return isNodeSimulated(node) ? 'a simulated node has no disk' : 'the node needs the agent of Trireme 0.4 or newer';
}

/** Why the node cannot create a copy of this size. */
export function replicaRefusal(node: Node, sizeBytes: number): string | undefined {
  const offer = replicaOfferOf(node);
  if (typeof offer === 'string') return offer;
  return offer.problem ?? (offer.freeBytes >= sizeBytes ? undefined : 'not enough free space');
}

/** The size of each copy of a volume with this capacity. */
export function replicaSizeBytes(capacity: Readonly<Record<string, string>> | undefined): number {
  return Math.max(replicaSizes.minBytes, Math.ceil(quantityValue(storageOf(capacity)) / mebibyte) * mebibyte);
}

export interface PlacementFacts {
  readonly nodes: readonly Node[];
  /** All replicated volumes. */
  readonly volumes: readonly PersistentVolume[];
  /** The pods in the namespace of the volume's claim. */
  readonly pods: readonly Pod[];
}

export interface Placement {
  /** The best first. */
  readonly candidates: readonly string[];
  /** For each of the other nodes, why it cannot take the copy. */
  readonly refusals: ReadonlyMap<string, string>;
}

/** Where the second copy of a volume can be, if the first is on the node `beside`. */
export function placeReplica(volume: PersistentVolume, beside: string, facts: PlacementFacts): Placement {
  const { claimRef } = volume.spec;
  const users = facts.pods.filter((pod) => !isPodTerminal(pod) && claimNamesOf(pod).includes(claimRef?.name ?? ''));
  const others = facts.volumes.filter(({ metadata }) => metadata.name !== volume.metadata.name);
  const claims = users.flatMap(claimNamesOf);
  const siblings = others.filter(
    ({ spec }) => spec.claimRef?.namespace === claimRef?.namespace && claims.includes(spec.claimRef?.name ?? ''),
  );
  const [siblingCopies, allCopies] = [copiesByNode(siblings), copiesByNode(others)];
  const first = facts.nodes.find(({ metadata }) => metadata.name === beside);
  const refusals = new Map<string, string>();
  const ranked = facts.nodes.flatMap((node) => {
    const { name } = node.metadata;
    if (name === beside) return [];
    const refusal = refusalOf(volume, node, first);
    if (refusal !== undefined) {
      refusals.set(name, refusal);
      return [];
    }
    const costs = [
      // A copy where the pod cannot run still saves the data.
      users.filter((pod) => !mayRunOn(pod, node)).length,
      // A pod can fail over only to a node that has all of its volumes.
      -(siblingCopies.get(name)?.length ?? 0),
      Number(zoneOf(node) === zoneOf(first)),
      allCopies.get(name)?.length ?? 0,
    ];
    return [{ name, costs }];
  });
  ranked.sort(
    (a, b) => a.costs.map((cost, i) => cost - (b.costs[i] ?? 0)).find(Boolean) ?? compareText(a.name, b.name),
  );
  return { candidates: ranked.map(({ name }) => name), refusals };
}

/** Why no node is a candidate, as a part of a sentence. */
export function placementProblem({ refusals }: Placement): string {
  const texts = [...refusals].slice(0, 5).map(([node, refusal]) => `${node}: ${refusal}`);
  return `no node can take a second copy (${texts.join('; ') || 'the cluster has no other node'})`;
}

function refusalOf(volume: PersistentVolume, node: Node, first: Node | undefined): string | undefined {
  const [offer, firstOffer] = [replicaOfferOf(node), first && replicaOfferOf(first)];
  const required = volume.spec.nodeAffinity?.required;
  if (typeof offer === 'string') return offer;
  if (!isNodeReady(node)) return 'not ready';
  if (node.spec?.unschedulable) return 'cordoned';
  if (required && !matchesNodeSelector(required, node)) return 'outside the allowedTopologies of the class';
  if (typeof firstOffer !== 'object') return 'the node of the first copy offers no replication';
  if (offer.isEncrypted !== firstOffer.isEncrypted) return 'only one of the two nodes uses WireGuard';
  if (ipFamilyOf(offer.address) !== ipFamilyOf(firstOffer.address)) return 'its address is of another IP family';
  const { copies = [], retired = [] } = replicasOf(volume) ?? {};
  // The new copy takes the place of the node's former one.
  const hasFormer = [...copies, ...retired].some((copy) => copy.node === node.metadata.name && copy.order !== 'create');
  return replicaRefusal(node, hasFormer ? 0 : replicaSizeBytes(volume.spec.capacity));
}

function mayRunOn(pod: Pod, node: Node): boolean {
  return nodeMatchesPod(pod, node) && !untoleratedTaint(pod, node.spec?.taints, ['NoSchedule', 'NoExecute']);
}

function copiesByNode(volumes: readonly PersistentVolume[]) {
  return Map.groupBy(
    volumes.flatMap((volume) => replicasOf(volume)?.copies ?? []),
    ({ node }) => node,
  );
}

function zoneOf(node: Node | undefined): string | undefined {
  return node?.metadata.labels?.['topology.kubernetes.io/zone'];
}
