import { scaledValue } from '@trireme/api-machinery';
import type { DaemonSet } from '@trireme/schema/types/apps/v1';
import type { Node, Pod } from '@trireme/schema/types/core/v1';
import { hashLabel, nodeNameOf, type Placement, placementOf } from './daemon-pod.ts';

/** The state that all decisions about a set's pods read. */
export interface DaemonFacts {
  readonly set: DaemonSet;
  /** For each node of the cluster. */
  readonly placements: ReadonlyMap<string, Placement>;
  /** By node name, including nodes that no longer exist. */
  readonly podsByNode: ReadonlyMap<string, readonly Pod[]>;
  /** Of the set's present template. */
  readonly hash: string;
  /** The number of nodes that may have a new pod beside their old one during a rolling update. */
  readonly maxSurge: number;
  /** The number of nodes that may be without an available pod during a rolling update. */
  readonly maxUnavailable: number;
  readonly nowMs: number;
}

export function daemonFacts(
  set: DaemonSet,
  nodes: readonly Node[],
  pods: readonly Pod[],
  hash: string,
  nowMs: number,
): DaemonFacts {
  const placementOn = placementOf(set);
  const placements = new Map(nodes.map((node) => [node.metadata.name, placementOn(node)]));
  const podsByNode = Map.groupBy(pods.filter(nodeNameOf), (pod) => nodeNameOf(pod) ?? '');
  const desired = [...placements.values()].filter((placement) => placement === 'run').length;
  return { set, placements, podsByNode, hash, ...updateLimits(set, desired), nowMs };
}

export function isUpdated(pod: Pod, { hash }: DaemonFacts): boolean {
  return pod.metadata.labels?.[hashLabel] === hash;
}

function updateLimits(
  { spec: { updateStrategy } }: DaemonSet,
  desired: number,
): Pick<DaemonFacts, 'maxSurge' | 'maxUnavailable'> {
  if (updateStrategy?.type === 'OnDelete') return { maxSurge: 0, maxUnavailable: 0 };
  const { maxSurge: surge = 0, maxUnavailable: unavailable = 1 } = updateStrategy?.rollingUpdate ?? {};
  const maxSurge = scaledValue(surge, desired, 'up');
  const maxUnavailable = scaledValue(unavailable, desired, 'up');
  // With neither a surge nor a missing pod, no pod could be replaced.
  return { maxSurge, maxUnavailable: maxSurge === 0 ? Math.max(maxUnavailable, 1) : maxUnavailable };
}
