import { semanticEqual } from '@trireme/api-machinery';
import type { InformerFactory } from '@trireme/client';
import { isPodTerminal, mayBeResizing } from '@trireme/rules/pods';
import { replicaOfferAnnotation } from '@trireme/rules/volumes';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import { nodes, pods } from '@trireme/schema/resources';
import type { Node, Pod } from '@trireme/schema/types/core/v1';
import type { ClusterChange } from '../framework/cluster-change.ts';
import { podKey } from '../framework/pod-index.ts';
import { type Profile, profileOf } from '../framework/profile.ts';
import { findNode } from '../framework/snapshot.ts';
import type { SchedulingQueue } from '../scheduling-queue.ts';
import type { ClusterState } from './cluster-state.ts';

export interface Followed {
  readonly informers: InformerFactory;
  readonly profiles: readonly Profile[];
  readonly state: ClusterState;
  readonly queue: SchedulingQueue;
  readonly now: () => number;
  /** Called after a change that may have made a pod due. */
  readonly onQueue: () => void;
}

/**
 * Keeps the scheduler's state and queue current, and tells the queue of changes that may help. Returns a function that
 * stops it.
 */
export function followCluster(followed: Followed, reads: readonly ResourceRef<ApiObject>[]): () => void {
  const { informers, profiles, state, queue, now, onQueue } = followed;
  const isOurs = (pod: Pod): boolean =>
    !pod.spec.nodeName &&
    !isPodTerminal(pod) &&
    !pod.metadata.deletionTimestamp &&
    profileOf(pod, profiles) !== undefined;
  const tell = (change: ClusterChange): void => {
    queue.changed(change, now());
    onQueue();
  };

  const onWaitingPod = (pod: Pod, old: Pod | undefined): void => {
    if (old) queue.update(pod, old, now());
    else {
      queue.add(pod, now());
      queue.changed({ type: 'new-pod', pod }, now());
    }
    // The scheduler's own nomination counts before the API shows it.
    if (old?.status?.nominatedNodeName !== pod.status?.nominatedNodeName) {
      state.nominate(pod, pod.status?.nominatedNodeName);
    }
    onQueue();
  };
  const onPlacedPod = (pod: Pod, old: Pod | undefined): void => {
    state.setPod(pod);
    if (!old?.spec.nodeName) tell({ type: 'pod', pod });
    else if (!semanticEqual(factsOfPod(pod), factsOfPod(old))) tell({ type: 'pod', pod, old });
  };
  const onPodGone = (pod: Pod): void => {
    queue.remove(pod);
    const placed = state.snapshot.pods.get(podKey(pod));
    const nodeName = placed?.spec.nodeName ?? pod.status?.nominatedNodeName;
    state.removePod(pod);
    if (nodeName) tell({ type: 'pod-gone', pod: placed ?? pod, node: findNode(state.snapshot, nodeName) });
  };
  const onPod = (pod: Pod, old?: Pod): void => {
    if (isOurs(pod)) {
      onWaitingPod(pod, old);
      return;
    }
    queue.remove(pod);
    if (isPodTerminal(pod)) onPodGone(pod);
    else if (pod.spec.nodeName) onPlacedPod(pod, old);
    else state.nominate(pod, undefined);
  };

  const onNode = (node: Node, old?: Node): void => {
    state.setNode(node);
    // Most changes of a node are heartbeats, which do not matter.
    if (!old || !semanticEqual(factsOfNode(node), factsOfNode(old))) tell({ type: 'node', node, old });
  };
  const onNodeGone = (node: Node): void => {
    state.removeNode(node.metadata.name);
    tell({ type: 'node-gone', node });
  };
  const onObject = (ref: ResourceRef<ApiObject>, object: ApiObject | undefined, old?: ApiObject): void => {
    state.objectsChanged();
    tell({ type: 'object', ref, object, old });
  };

  const stops = [
    informers.informer(nodes).subscribe({ added: (node) => onNode(node), updated: onNode, deleted: onNodeGone }),
    informers.informer(pods).subscribe({ added: (pod) => onPod(pod), updated: onPod, deleted: onPodGone }),
    ...reads.map((ref) =>
      informers.informer(ref).subscribe({
        added: (object) => onObject(ref, object),
        updated: (object, old) => onObject(ref, object, old),
        deleted: (object) => onObject(ref, undefined, object),
      }),
    ),
  ];
  return () => {
    for (const stop of stops) stop();
  };
}

/** The state of a resize decides which requests count. */
const factsOfPod = (pod: Pod) => [
  pod.metadata.labels,
  pod.spec,
  mayBeResizing(pod),
  pod.status?.conditions?.flatMap(({ type, reason }) => (type.startsWith('PodResize') ? [type, reason] : [])) ?? [],
];
const factsOfNode = ({ metadata, spec, status }: Node) => [
  metadata.labels,
  metadata.annotations?.[replicaOfferAnnotation],
  spec,
  status?.allocatable,
];
