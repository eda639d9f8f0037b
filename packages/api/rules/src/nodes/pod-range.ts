import type { Node } from '@trireme/schema/types/core/v1';

/** On a Node that waits for a block of pod addresses: the cluster's ranges that are full, with commas between them. */
export const fullPodRangesAnnotation = 'trireme.dev/full-pod-ranges';

export const fullPodRangesRemedy =
  'Delete a Node that is gone for good, or add a range on one server: ./trireme setup --extra-pod-cidr RANGE --change-setting extra-pod-cidr';

export const describeFullPodRanges = (ranges: string): string =>
  `the cluster's range of pods (${ranges}) has no room for another node`;

/** Why the node has no block of pod addresses; undefined if it has one, or may still get one. */
export function podRangeProblem(node: Node | undefined): string | undefined {
  const ranges = node?.metadata.annotations?.[fullPodRangesAnnotation];
  return ranges && !node.spec?.podCIDR ? describeFullPodRanges(ranges) : undefined;
}
