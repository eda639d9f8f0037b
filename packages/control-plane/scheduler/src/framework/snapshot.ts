import { everything } from '@trireme/api-machinery';
import type { Node, Pod } from '@trireme/schema/types/core/v1';
import { createIndexes, type Indexes } from './indexes.ts';
import { addPod, type NodeInfo, nodeInfoOf, removePod, replacePod, withPresentLabels, withState } from './node-info.ts';
import { noPodIndex, type PodIndex, podKey } from './pod-index.ts';
import type { ObjectReader } from './reserved-objects.ts';

/**
 * The cluster as the scheduler sees it. Immutable, so a plugin can try a change (`withoutPod` for a preemption) and drop the
 * result. A pod counts as placed as soon as the scheduler has chosen its node, before the API shows it.
 */
export interface Snapshot {
  /** Sorted by name. */
  readonly nodes: readonly NodeInfo[];
  /** The placed pods that have not ended. */
  readonly pods: PodIndex;
  /** By node: the pods for which room is being made there. */
  readonly nominated: ReadonlyMap<string, readonly Pod[]>;
  /** Objects of the resources that plugins declare in `reads`: claims, volumes, disruption budgets. */
  readonly objects: ObjectReader;
  readonly indexes: Indexes;
}

const noObjects: ObjectReader = { get: () => undefined, list: () => [] };

export function createSnapshot(objects: ObjectReader = noObjects): Snapshot {
  return { nodes: [], pods: noPodIndex, nominated: new Map(), objects, indexes: createIndexes() };
}

export function findNode({ nodes }: Snapshot, name: string): NodeInfo | undefined {
  const info = nodes[positionOf(nodes, name)];
  return info?.name === name ? info : undefined;
}

/** With the node as it is now; its pods stay. */
export function withNode(snapshot: Snapshot, node: Node): Snapshot {
  const { name } = node.metadata;
  const known = findNode(snapshot, name);
  return putNode(snapshot, known ? withState(known, node) : nodeInfoOf(node, snapshot.pods.onNode(name)));
}

/** Without the node. Its pods stay in `pods`, and count again if the node returns. */
export function withoutNode(snapshot: Snapshot, name: string): Snapshot {
  return { ...snapshot, nodes: snapshot.nodes.filter((info) => info.name !== name) };
}

/** With a pod that has a node. It replaces the pod's former state. */
export function withPod(snapshot: Snapshot, pod: Pod): Snapshot {
  const known = snapshot.pods.get(podKey(pod));
  const stays = known !== undefined && known.spec.nodeName === pod.spec.nodeName;
  const rest = stays ? withoutNomination(snapshot, pod) : withoutPod(snapshot, pod);
  const info = findNode(rest, pod.spec.nodeName ?? '');
  const added = { ...rest, pods: rest.pods.with(pod) };
  return info ? putNode(added, stays ? replacePod(info, known, pod) : addPod(info, pod)) : added;
}

/** Without the pod and its nomination. */
export function withoutPod(snapshot: Snapshot, pod: Pod): Snapshot {
  const left = withoutNomination(snapshot, pod);
  const known = left.pods.get(podKey(pod));
  if (!known) return left;
  const info = findNode(left, known.spec.nodeName ?? '');
  const rest = { ...left, pods: left.pods.without(known) };
  return info ? putNode(rest, withPresentLabels(removePod(info, known))) : rest;
}

/** Reserves room for a waiting pod on the node, or nowhere. */
export function withNomination(snapshot: Snapshot, pod: Pod, nodeName: string | undefined): Snapshot {
  const rest = withoutNomination(snapshot, pod);
  if (!nodeName) return rest;
  const others = rest.nominated.get(nodeName) ?? [];
  return { ...rest, nominated: new Map([...rest.nominated, [nodeName, [...others, pod]]]) };
}

function withoutNomination(snapshot: Snapshot, pod: Pod): Snapshot {
  const key = podKey(pod);
  const isSelf = (each: Pod): boolean => podKey(each) === key;
  const found = [...snapshot.nominated].find(([, pods]) => pods.some(isSelf));
  if (!found) return snapshot;
  const [name, pods] = found;
  const nominated = new Map(snapshot.nominated);
  if (pods.length > 1)
    nominated.set(
      name,
      pods.filter((each) => !isSelf(each)),
    );
  else nominated.delete(name);
  return { ...snapshot, nominated };
}

function putNode(snapshot: Snapshot, info: NodeInfo): Snapshot {
  const at = positionOf(snapshot.nodes, info.name);
  if (snapshot.nodes[at]?.name !== info.name) return { ...snapshot, nodes: snapshot.nodes.toSpliced(at, 0, info) };
  // `slice` copies memory, while `with` visits each element.
  const nodes = snapshot.nodes.slice();
  nodes[at] = info;
  return { ...snapshot, nodes };
}

/** Where the node is in the sorted list, or would be. */
function positionOf(nodes: readonly NodeInfo[], name: string): number {
  let [low, high] = [0, nodes.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((nodes[middle]?.name ?? '') < name) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** The placed pods of the namespace whose labels match. Looks at all pods, so it is for rare cases. */
export function matchingPods(
  { nodes }: Snapshot,
  namespace: string | undefined,
  selector = everything,
): readonly Pod[] {
  return nodes.flatMap(({ pods }) =>
    pods.filter(({ metadata }) => metadata.namespace === namespace && selector.matches(metadata.labels)),
  );
}
